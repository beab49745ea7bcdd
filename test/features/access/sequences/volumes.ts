/** A team gets the volumes that it was given, and no others. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../lib/wait.ts";
import { createSecrets, startStorage } from "../../volume-backups/storage.ts";
import {
  ok,
  type Sequence,
  type Sequences,
  SOON_MS,
  type Stage,
} from "../../volumes/sequences/stage.ts";
import { Person } from "../person.ts";
import {
  adminsApp,
  app,
  colleague,
  prints,
  refuses,
  serving,
  TEAM_IMAGE,
  team,
  up,
} from "./people.ts";

const DATA = { volumes: ["data:/data"] };
const external = (name: string): object => ({ theirs: { external: true, name } });

/** Root deletes the volume of a stopped service at its engine. */
async function lose(stage: Stage, joan: Person, service: string, volume: string): Promise<void> {
  const { host } = await stage.container(service);
  await joan.ok("skep stop");
  const ended = await host.engine("ps", "-aq", "--filter", `volume=${volume}`);
  if (ended !== "") await host.engine("rm", "-f", ...ended.split("\n"));
  await host.engine("volume", "rm", volume);
  await joan.ok("skep start -d");
  await eventually("the task waits for its volume", SOON_MS, async () =>
    (await joan.sh("skep status")).output.includes(`skep volume forget ${volume}`),
  );
}

const READER: Sequence = {
  title: "a grant to read a volume lets no image fill it",
  async play(stage) {
    const joan = await team(stage, "joan", "reader", "--volume", "empty:ro");
    await stage.manager.engine("volume", "create", "empty");
    const place = `--constraint node.hostname==${stage.manager.name} --stop-signal SIGKILL`;
    const mounts = "--mount src=empty,dst=/www,ro";
    await joan.ok(
      `docker service create -d --name reader_web ${place} ${mounts} ${TEAM_IMAGE} sleep 1d`,
    );
    const script = "ls /www; touch /www/file 2>&1 | grep -o Read-only";
    await prints(joan, `docker exec reader_web.1 sh -c '${script}'`, "Read-only");
  },
};

export const VOLUMES: Sequences = {
  T1: {
    title: "a volume with Skep's label puts no team's code into a service with a host's folder",
    async play(stage) {
      const joan = await team(stage, "joan", "t1");
      const folder = join(stage.hosts.folder, "t1-host");
      mkdirSync(folder);
      const agent = (...more: string[]) => adminsApp({ volumes: [`${folder}:/host`, ...more] });
      const root = new Person(stage.hosts, "root-t1");
      const deploy = "docker stack deploy -d -c compose.yaml t1";
      await root.write("compose.yaml", { services: { agent: agent(), web: app() } }).ok(deploy);
      const { id } = await stage.container("t1_agent");
      for (const origin of ["image", "file"]) {
        joan.write("compose.yaml", {
          services: { agent: agent("bin:/usr/bin"), web: app({ volumes: ["bin:/usr/bin"] }) },
          volumes: { bin: { labels: { "skep.lasting": origin } } },
        });
        for (const command of ["skep up -p t1", deploy])
          await refuses(joan, command, /skep\.lasting|--path/);
      }
      const mount = "source=t1_bin,target=/usr/bin,volume-label=skep.lasting=image";
      const update = `docker service update -d --mount-add ${mount} t1_agent`;
      await refuses(joan, update, /skep\.lasting|--path/);
      await refuses(joan, "docker exec t1_agent.1 true", /--path/);

      const services = { agent: agent(), web: app({ environment: { NEW: "1" } }) };
      await joan.write("compose.yaml", { services }).ok(deploy);
      await prints(joan, "docker exec t1_web.1 sh -c 'echo $NEW'", "1");
      assert.equal((await stage.container("t1_agent")).id, id);
      assert.doesNotMatch(await root.ok("docker service inspect t1_agent"), /t1_bin/);
    },
  },

  T3: {
    title: "an admin's log shipper takes nothing from a team, and a grant for a volume works",
    async play(stage) {
      const joan = await team(stage, "joan", "t3");
      const file = (more: object) => ({ services: { web: app(more) }, volumes: { data: {} } });
      await up(joan, "t3", file(DATA));
      const root = new Person(stage.hosts, "root-t3");
      await up(root, "t3ops", {
        services: { shipper: adminsApp({ volumes: ["theirs:/logs:ro", "data:/data"] }) },
        volumes: { data: {}, ...external("t3_data") },
      });
      await joan.ok("docker exec t3_web.1 sh -c 'echo line > /data/log'");
      assert.equal(await stage.exec("t3ops_shipper", "cat /logs/log"), "line");
      await up(joan, "t3", file({ ...DATA, environment: { NEW: "1" } }));
      await prints(joan, "docker exec t3_web.1 sh -c 'echo $NEW'", "1");

      await stage.exec("t3ops_shipper", "echo shared > /data/file");
      const sharing = {
        services: { web: app({ volumes: ["data:/data", "theirs:/shared"] }) },
        volumes: { data: {}, ...external("t3ops_data") },
      };
      joan.write("compose.yaml", { name: "t3", ...sharing });
      await refuses(joan, "skep up", /--volume t3ops_data/);
      await root.ok(`skep access update ${joan.name} --volume t3ops_data`);
      await joan.ok("skep up");
      await prints(joan, "docker exec t3_web.1 cat /shared/file", "shared");
      await joan.ok("docker exec t3_web.1 sh -c 'echo hers > /shared/file'");
      assert.equal(await stage.exec("t3ops_shipper", "cat /data/file"), "hers");
    },
  },

  reader: READER,
  "reader-podman": { ...READER, hosts: { engine: "podman" } },

  T4: {
    title: "an admin's stack does not get a team's volume by a name that both can spell",
    async play(stage) {
      const joan = await team(stage, "joan", "store");
      const web = app({ volumes: ["staging_data:/data"] });
      await up(joan, "store", { services: { web }, volumes: { staging_data: {} } });
      const root = new Person(stage.hosts, "root-t4");
      const file = (key: string) => ({
        services: { db: adminsApp({ volumes: [`${key}:/data`] }) },
        volumes: { [key]: {} },
      });
      root.write("compose.yaml", file("data"));
      for (const command of ["skep up -p", "docker stack deploy -d -c compose.yaml"]) {
        await refuses(root, `${command} store_staging`, /store_staging_data.* store\b/);
      }
      assert.equal(await root.ok("docker service ls -q -f name=store_staging"), "");

      await up(root, "store_staging", file("rows"));
      await stage.exec("store_staging_db", "touch /data/secret");
      assert.equal(await joan.ok("docker exec store_web.1 ls /data"), "");
      const mount = "docker service update -d --mount-add source=store_staging_rows,target=/rows";
      await refuses(joan, `${mount} store_web`, /--volume store_staging_rows/);
    },
  },

  T8: {
    title: "backups, a lost volume and a colleague need no admin, and no grant that is root",
    async play(stage) {
      const storage = await startStorage(stage.hosts);
      try {
        await createSecrets(stage.manager, storage);
        const secrets = ["--repository", "url", "--password", "password", "--credentials", "keys"];
        await ok(stage.skep("backup", "schedule", "manual", ...secrets, "--teams"));
        const joan = await team(stage, "joan", "t8");
        await ok(stage.skep("access", "grant", "t8", "--host", "t8.corp.example"));
        const labels = { "skep.backup": "manual", "skep.http": "t8.corp.example:80" };
        const db = app({ ...DATA, ...serving("t8"), deploy: { labels } });
        await up(joan, "t8", { services: { db }, volumes: { data: {} } });
        const kim = await colleague(stage, "kim", "t8");
        await kim.ok("docker exec t8_db.1 sh -c 'echo saved > /data/file'");
        await joan.ok("skep volume backup t8_data");

        await lose(stage, joan, "t8_db", "t8_data");
        await joan.ok("skep volume restore t8_data");
        await prints(kim, "docker exec t8_db.1 cat /data/file", "saved");
        await lose(stage, joan, "t8_db", "t8_data");
        await joan.ok("skep volume forget t8_data");
        await prints(kim, "docker exec t8_db.1 sh -c 'ls /data; echo empty'", "empty");

        const max = await team(stage, "max", "t8b");
        await refuses(max, "skep volume snapshots t8_data", /no stack of/);
        await refuses(max, "skep volume forget t8_data", /no stack of/);
        await max.ok("echo /etc | docker secret create t8b_url -");
        const own = ["repository", "password"].map((role) => `-l skep.backup.${role}=t8b_url`);
        const create = `docker service create -d --name t8b_db --mount source=t8b_data,target=/data`;
        const line = `${create} -l skep.backup=manual ${own.join(" ")} team/app:1`;
        assert.match(await refuses(max, line, /--backup own/), /\broot\b/);
      } finally {
        storage.stop();
      }
    },
  },
};
