/** No edit of a Compose file separates a task from its data. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { WELL_BUT_FOR_BACKUPS } from "../../../lib/headline.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

export const IDLE = { image: BUSYBOX_IMAGE, command: ["sleep", "1d"], stop_signal: "SIGKILL" };
const PGDATA = "/var/lib/postgresql/data";
const LEFT = /runs on new data while its earlier data are elsewhere/;

export async function isRed(stage: Stage, cause: RegExp): Promise<void> {
  await eventually("the status names the earlier data", SOON_MS, async () => {
    const { code, stdout } = await stage.skep("status");
    assert.match(stdout, LEFT);
    assert.match(stdout.replace(/\s+/g, " "), cause);
    return code === 5;
  });
}

export async function isGreen(stage: Stage): Promise<void> {
  await eventually("all is well", 2 * SOON_MS, async () =>
    WELL_BUT_FOR_BACKUPS.test(await ok(stage.skep("status"))),
  );
}

/** Runs `skep up` on a terminal, and types the answer. */
function upOnTerminal({ manager }: Stage, folder: string, answer: string) {
  const up = `env -u CI -C ${folder} ${process.execPath} ${SKEP} -H ${manager.host} up`;
  const type = `until grep -qs 'y/N' ${folder}/${answer}; do sleep 0.2; done; echo ${answer}`;
  return manager.run("sh", "-c", `(${type}) | script -qefc '${up}' ${folder}/${answer}`);
}

export const EDITS: Sequences = {
  planned: {
    title: "a diff shows the refusal of a renamed volume only once that holds data",
    async play(stage) {
      const file = (name: string) =>
        stage.project("planned", {
          services: { db: { ...IDLE, restart: "always", volumes: [`${name}:/data`] } },
          volumes: { [name]: {} },
        });
      await ok(stage.skepIn(file("dtaa"), "up"));
      await ok(stage.skepIn(file("data"), "diff"));
      await stage.exec("planned_db", "echo row >/data/row");
      assert.match(await refused(stage.skepIn(file("data"), "diff")), /volume leave planned_dtaa/);
    },
  },
  E1: {
    title: "a renamed PostgreSQL never runs beside the old one, and keeps each committed row",
    postgres: true,
    async play(stage) {
      const server = { image: "pg", restart: "always", volumes: [`data:${PGDATA}`] };
      const file = (name: string) =>
        stage.project("rename", { services: { [name]: server }, volumes: { data: {} } });
      const insert = (service: string, from: number) =>
        stage.sql(service, `insert into written select generate_series(${from}, ${from + 99})`);
      await ok(stage.skepIn(file("db"), "up"));
      await insert("rename_db", 1);
      const folder = file("postgres");
      for (const flags of [[], ["--yes"]]) {
        const said = await refused(stage.skepIn(folder, "up", ...flags));
        assert.match(said, /rename_db.*still writes the volume rename_data.*--prune/);
      }
      assert.deepEqual(await stage.containers("rename_postgres"), []);

      const { host, id } = await stage.container("rename_db");
      const since = String(Math.floor(Date.now() / 1000));
      await ok(stage.skepIn(folder, "up", "--prune"));
      const next = await stage.container("rename_postgres", host);
      const range = ["--since", since, "--until", "0s", "--filter", "type=container"];
      const events = await host.engine("events", ...range, "--format", "{{.Action}} {{.Actor.ID}}");
      assert.match(events, new RegExp(`die ${id}.*\\nstart ${next.id}`, "s"));
      await insert("rename_postgres", 101);
      await ok(stage.skep("service", "restart", "rename_postgres"));
      assert.equal(await stage.sql("rename_postgres", "select count(*) from written"), "200");
      await isGreen(stage);

      const twin = [
        "--mount",
        `source=rename_data,target=${PGDATA}`,
        "--restart-condition",
        "none",
      ];
      const create = ["service", "create", "-d", "--no-resolve-image", "--name", "twin"];
      const said = await refused(stage.manager.docker(...create, ...twin, "pg"));
      assert.match(said, /rename_postgres writes the volume rename_data too/);
    },
  },

  E3: {
    title: "another checkout after `skep down` does not start empty",
    async play(stage) {
      const compose = {
        name: "checkouts",
        services: { db: { ...IDLE, volumes: ["./data:/data"] } },
      };
      const [ann, bob] = ["ann", "bob"].map((name) => stage.project(name, compose));
      await ok(stage.skepIn(ann, "up"));
      await stage.exec("checkouts_db", "touch /data/row");
      await ok(stage.skepIn(ann, "down", "--yes"));
      const where = new RegExp(`folder ${ann}/data`);
      assert.match(await refused(stage.skepIn(bob, "up")), where);
      assert.equal(await stage.manager.dockerOk("service", "ls", "-q"), "");
      await ok(stage.skepIn(ann, "up"));
      assert.equal(await stage.exec("checkouts_db", "ls /data"), "row");
      await isGreen(stage);
    },
  },

  E4: {
    title: "a volume that Compose has left on a worker is named, with the command that uses it",
    async play(stage) {
      const worker = stage.host(3);
      await worker.engine(
        "run",
        "--rm",
        "-v",
        "composed_data:/d",
        BUSYBOX_IMAGE,
        "touch",
        "/d/row",
      );
      const services = { db: { ...IDLE, volumes: ["data:/data"] } };
      const folder = stage.project("composed", { services, volumes: { data: {} } });
      const use = /skep volume use composed_data host-3/;
      for (const command of [["diff"], ["plan", "--", process.execPath, SKEP, "up"]])
        assert.match(await refused(stage.skepIn(folder, ...command)), use);
      assert.match(await refused(stage.skepIn(folder, "up")), use);
      await ok(stage.skep("volume", "use", "composed_data", "host-3"));
      await ok(stage.skepIn(folder, "up"));
      await stage.container("composed_db", worker);
      assert.equal(await stage.exec("composed_db", "ls /data"), "row");
      await isGreen(stage);
    },
  },

  "unlisted-volume": {
    title: "a volume on a node whose skepd restarts during the deploy is named afterwards",
    async play(stage) {
      const worker = stage.host(3);
      const node = (state: string) =>
        ok(stage.skep("node", "update", "--availability", state, "host-3"));
      await node("pause");
      await worker.stop();
      await worker.engine("run", "--rm", "-v", "unlisted:/d", BUSYBOX_IMAGE, "touch", "/d/row");
      const create = ["service", "create", "-d", "--no-resolve-image", "--name", "unlisted"];
      const task = ["--stop-signal", "SIGKILL", "--mount", "source=unlisted,target=/data"];
      await stage.manager.dockerOk(...create, ...task, BUSYBOX_IMAGE, "sleep", "1d");
      assert.equal(await stage.exec("unlisted", "ls /data"), "");
      await worker.start();
      await isRed(stage, /skep volume use unlisted host-3/);
      await node("active");
      await ok(stage.skep("volume", "use", "unlisted", "host-3"));
      await stage.container("unlisted", worker);
      assert.equal(await stage.exec("unlisted", "ls /data"), "row");
      await isGreen(stage);
    },
  },

  E5: {
    title: "a mount that moves off an image's VOLUME, or gets another source, is guarded",
    async play(stage) {
      for (const host of stage.hosts.nodes) {
        const id = await host.engine("create", BUSYBOX_IMAGE);
        await host.engine("commit", "--change", "VOLUME /var/lib/pg/data", id, "with-volume");
        await host.engine("rm", id);
      }
      const file = (mount: string) =>
        stage.project("moved", {
          services: { db: { ...IDLE, image: "with-volume", volumes: [mount] } },
          volumes: { data: {}, other: {} },
        });
      const rows = () =>
        stage.exec("moved_db", "find /var/lib/pg/data -type f | xargs -r basename");
      await ok(stage.skepIn(file("data:/var/lib/pg/data"), "up"));
      await stage.exec("moved_db", "touch /var/lib/pg/data/row");
      const said = await refused(stage.skepIn(file("data:/var/lib/pg"), "up"));
      assert.match(said, /no longer has its earlier data\. They stay in the volume moved_data/);
      assert.doesNotMatch(said, /keeps its data/);
      assert.equal(await rows(), "row");
      await isGreen(stage);

      const folder = file(`\${DATA:-data}:/var/lib/pg/data`);
      writeFileSync(join(folder, ".env"), "DATA=other\n");
      assert.match(
        await refused(upOnTerminal(stage, folder, "n")),
        /moved_data.*nothing was changed/s,
      );
      assert.equal(await rows(), "row");
      await ok(upOnTerminal(stage, folder, "y"));
      assert.equal(await rows(), "");
      await isGreen(stage);
      await stage.exec("moved_db", "touch /var/lib/pg/data/newer");
      writeFileSync(join(folder, ".env"), "");
      assert.match(await refused(stage.skepIn(folder, "up")), /volume leave moved_other/);
      await ok(stage.skep("volume", "leave", "moved_other"));
      await ok(stage.skepIn(folder, "up"));
      assert.equal(await rows(), "row");
      await isGreen(stage);
    },
  },

  E2: {
    title:
      "of two replicas that 0.6.0 has split, the one with the data waits, and is the last to go",
    hosts: { release: "0.6.0" },
    async play(stage) {
      const placement = { constraints: ["node.role==worker"] };
      const file = (replicas: number) => {
        const web = { ...IDLE, volumes: ["uploads:/uploads"], deploy: { replicas, placement } };
        return stage.project("two", { services: { web }, volumes: { uploads: {} } });
      };
      await ok(stage.releasedSkep("0.6.0", file(1), "up"));
      await stage.exec("two_web", "touch /uploads/photo");
      const { host: home } = await stage.container("two_web");
      const split = new RegExp(`volume two_uploads is on ${home.name}`);
      assert.match(await ok(stage.releasedSkep("0.6.0", file(2), "up")), split);
      await stage.upgradeAll();
      await isRed(stage, split);
      home.powerOff();
      await eventually("the first replica waits", 2 * SOON_MS, async () =>
        (await ok(stage.skep("why", "two_web"))).includes("waits for volume two_uploads"),
      );
      assert.equal((await stage.containers("two_web")).length, 1);
      await ok(stage.skepIn(file(1), "up", "--detach"));
      await home.powerOn();
      await stage.container("two_web", home);
      assert.equal(await stage.exec("two_web", "ls /uploads"), "photo");
      await isGreen(stage);
    },
  },

  "edit-after-upgrade": {
    title: "data that 0.6.0 has left stay a problem, until the user accepts or leaves them",
    hosts: { release: "0.6.0" },
    async play(stage) {
      const file = (volume: string) =>
        stage.project("earlier", {
          services: { db: { ...IDLE, volumes: [`${volume}:/data`] } },
          volumes: { [volume]: {} },
        });
      const oldUp = (volume: string) => stage.releasedSkep("0.6.0", file(volume), "up");
      for (const volume of ["data", "other"]) {
        await ok(oldUp(volume));
        await stage.exec("earlier_db", "touch /data/row");
      }
      await stage.upgradeAll();
      await isRed(stage, /volume earlier_data.*skep service accept-data earlier_db/);
      await ok(stage.skep("service", "accept-data", "earlier_db"));
      const up = () => stage.skepIn(file("third"), "up");
      assert.match(await refused(up()), /skep volume leave earlier_other/);
      await ok(stage.skep("volume", "leave", "earlier_other"));
      await stage.upgradeAll();
      await ok(up());
      await isGreen(stage);
    },
  },
};
