/** After any order of a migration's steps, a service runs on its newest data. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

/** The Swarm's virtual addresses need IPVS, which the kernel may lack. */
const BY_NAME = { endpoint_mode: "dnsrr" };
const RESTS = { image: WEB_IMAGE, command: ["sleep", "infinity"], init: true };
const DB = { ...RESTS, volumes: ["data:/data", "/anonymous"], deploy: BY_NAME };
const SWARM = { swarm: true };

const migrate = (stage: Stage, ...args: string[]) => stage.skep("migrate", ...args, "--yes");

/** Deploys the stack `s` in the Swarm, with its first tasks on host-2. Returns its file. */
async function deployed(stage: Stage, compose: object, service = "s_db"): Promise<string> {
  const file = join(stage.project("s", { version: "3.8", ...compose }), "compose.yaml");
  await onlyIn(stage, 2);
  await stage.manager.engine("stack", "deploy", "-c", file, "s");
  await stage.container(service, stage.host(2));
  await onlyIn(stage, undefined);
  return file;
}

/** Pauses the Swarm's other nodes. */
async function onlyIn({ manager, hosts }: Stage, number: number | undefined): Promise<void> {
  for (const [at, { name }] of hosts.nodes.entries()) {
    const availability = number === undefined || number === at + 1 ? "active" : "pause";
    await manager.engine("node", "update", "--availability", availability, name);
  }
}

async function scale(stage: Stage, cluster: "engine" | "dockerOk", replicas: number) {
  await stage.manager[cluster]("service", "scale", "--detach", `s_db=${replicas}`);
  await eventually(`s_db runs ${replicas} tasks`, SOON_MS, async () => {
    return (await stage.containers("s_db")).length === replicas;
  });
}

/** Each call checks that the task on this host has all earlier lines in each path, and adds one. */
function diary(stage: Stage, ...paths: readonly string[]): (host: number) => Promise<void> {
  const lines: string[] = [];
  return async (host) => {
    await stage.container("s_db", stage.host(host));
    lines.push(`line ${lines.length}`);
    for (const path of paths) {
      const add = `echo ${lines.at(-1)} >>${path}/log; cat ${path}/log`;
      assert.equal(await stage.exec("s_db", add), lines.join("\n"), path);
    }
  };
}

export const MIGRATION: Sequences = {
  D12: {
    title: "the Swarm starts a service without a task at its volumes' home",
    hosts: SWARM,
    async play(stage) {
      const restarts = { restart_policy: { delay: "1h" } };
      const db = { ...DB, deploy: { ...BY_NAME, ...restarts } };
      await deployed(stage, { services: { db }, volumes: { data: {} } });
      const write = diary(stage, "/data", "/anonymous");
      await write(2);
      await ok(stage.skep("migrate", "import"));
      await ok(migrate(stage, "move"));
      await ok(stage.skep("volume", "move", "s_data", "host-3"));
      await write(3);
      const { host, id } = await stage.container("s_db");
      await host.engine("kill", id);
      await stage.host(2).engine("volume", "create", "s_data");
      await ok(migrate(stage, "back"));
      await write(3);
      assert.match(await refused(stage.skep("volume", "move", "s_data", "host-1")), /Docker Swarm/);

      await ok(migrate(stage, "move"));
      await ok(stage.skep("volume", "move", "s_data", "host-1"));
      await write(1);
      await scale(stage, "dockerOk", 0);
      assert.match(
        await refused(migrate(stage, "back")),
        /Replicas \(1 in the Swarm, 0 in Skep\).* starts s_db on host-1/,
      );
      await stage.manager.engine("node", "update", "--availability", "pause", "host-1");
      assert.match(await refused(migrate(stage, "back", "--force")), /host-1, whose availability/);
      await onlyIn(stage, undefined);
      await ok(migrate(stage, "back", "--force"));
      await write(1);

      assert.match(await refused(migrate(stage, "move")), /another spec in Skep.*Replicas/);
      await ok(stage.skep("migrate", "import"));
      await ok(migrate(stage, "move"));
      await write(1);
    },
  },
  "two-doubts": {
    title: "the refusal of a move names what --force would overrule in each group",
    hosts: SWARM,
    async play(stage) {
      const { manager } = stage;
      const names = ["one", "two"];
      for (const name of names) {
        const create = ["service", "create", "-d", "--no-resolve-image", "--init", "--name", name];
        await manager.engine(...create, WEB_IMAGE, ...RESTS.command);
        await stage.container(name);
      }
      await ok(stage.skep("migrate", "import"));
      for (const name of names)
        await manager.dockerOk("service", "update", "-d", "--env-add", "A=1", name);
      const said = await refused(migrate(stage, "move"));
      for (const name of names)
        assert.match(said, new RegExp(`${name} stays where it is: ${name} has another spec`));
      await ok(migrate(stage, "move", "--force"));
      for (const name of names) assert.equal(await stage.exec(name, "echo $A"), "1");
    },
  },
  D13: {
    title: "a deploy of the unchanged file keeps the homes, and the way back needs no --force",
    hosts: SWARM,
    async play(stage) {
      for (const host of stage.hosts.nodes) await host.runOk("mkdir", "-p", "/srv/notes");
      writeFileSync(join(stage.hosts.folder, "password"), "hunter2");
      const db = { ...DB, volumes: [...DB.volumes, "/srv/notes:/notes"], secrets: ["password"] };
      const web = {
        image: WEB_IMAGE,
        depends_on: ["db"],
        ports: ["8080"],
        deploy: { replicas: 2 },
      };
      const probe = { ...RESTS, networks: ["outside"] };
      const file = await deployed(stage, {
        services: { db, web, probe },
        volumes: { data: {} },
        secrets: { password: { file: "../password" } },
        networks: { outside: { external: true, name: "host" } },
      });
      const write = diary(stage, "/data", "/anonymous", "/notes");
      await write(2);
      await ok(stage.skep("migrate", "import"));
      for (const deploy of [
        () => stage.manager.docker("stack", "deploy", "--detach=false", "-c", file, "s"),
        () => stage.skepIn(join(file, ".."), "up"),
      ]) {
        await ok(migrate(stage, "move"));
        await ok(deploy());
        await write(2);
        assert.match(await ok(stage.skep("volume", "ls")), /\/srv\/notes +host-2 +ready +s_db/);
        await ok(migrate(stage, "back"));
        await write(2);
        assert.doesNotMatch(await ok(stage.skep("migrate", "import")), /the Swarm's spec again/);
      }
      await ok(migrate(stage, "move", "s_db"));
      await ok(stage.skep("secret", "set", "s_password", file));
      await eventually("the way back names the secret", SOON_MS, async () => {
        const { stderr } = await stage.skep("migrate", "back", "s_db");
        return stderr.includes("the data of its secrets");
      });
    },
  },
  redeployed: {
    title: "a stack that was removed from Skep and deployed again goes back with its newest data",
    hosts: SWARM,
    async play(stage) {
      // Without a policy in the file, `skep up` gives a new service another one than the Swarm does.
      const deploy = { ...BY_NAME, restart_policy: { condition: "any" } };
      const db = { ...DB, volumes: ["data:/data"], deploy };
      const file = await deployed(stage, { services: { db }, volumes: { data: {} } });
      const write = diary(stage, "/data");
      await write(2);
      await ok(stage.skep("migrate", "import"));
      await ok(migrate(stage, "move"));
      await ok(stage.skep("stack", "rm", "s"));
      await ok(stage.skepIn(join(file, ".."), "up"));
      await ok(stage.skep("volume", "move", "s_data", "host-3"));
      await write(3);
      assert.match(await ok(stage.skep("migrate", "status")), /s_db +in Skep/);
      await stage.manager.dockerOk("service", "update", "-d", "--label-add", "note=x", "s_db");
      assert.match(await refused(migrate(stage, "back")), /s_db changed in Skep.*Labels/);
      await stage.manager.dockerOk("service", "update", "-d", "--label-rm", "note", "s_db");
      await ok(migrate(stage, "back"));
      await write(3);
      await ok(stage.skep("migrate", "import"));
      await ok(migrate(stage, "move"));
      await write(3);
    },
  },
  "swarm-changes": {
    title: "neither side takes over on a volume that the Swarm has started empty",
    hosts: SWARM,
    async play(stage) {
      const { manager } = stage;
      const db = { ...DB, volumes: ["data:/data"] };
      await deployed(stage, { services: { db }, volumes: { data: {} } });
      const write = diary(stage, "/data");
      await write(2);
      // The move gives the volume of a service without tasks its home.
      await scale(stage, "engine", 0);
      await ok(stage.skep("migrate", "import"));
      assert.match(await ok(migrate(stage, "move")), /s_data is on host-2/);
      await scale(stage, "dockerOk", 1);
      await write(2);

      await onlyIn(stage, 3);
      await manager.engine("service", "scale", "s_db=1");
      await onlyIn(stage, undefined);
      assert.match(await refused(migrate(stage, "back")), /the Swarm runs s_db.1 again on host-3/);
      await ok(migrate(stage, "back", "--force"));
      await write(2);

      await onlyIn(stage, 3);
      await manager.engine("service", "update", "--force", "s_db");
      await onlyIn(stage, undefined);
      await stage.container("s_db", stage.host(3));
      await ok(stage.skep("migrate", "import"));
      assert.match(await refused(migrate(stage, "move")), /Skep last had its data on host-2/);
      await manager.engine(
        "service",
        "update",
        "--constraint-add",
        "node.hostname==host-2",
        "s_db",
      );
      await ok(stage.skep("migrate", "import"));
      await ok(migrate(stage, "move"));
      await write(2);

      const free = ["--constraint-rm", "node.hostname==host-2", "--detach"];
      await scale(stage, "dockerOk", 0);
      await manager.dockerOk("service", "update", ...free, "s_db");
      // The Swarm still has ended containers with the volume on host-2.
      await stage.host(3).engine("container", "prune", "--force");
      await stage.host(3).engine("volume", "rm", "s_data");
      await ok(stage.skep("volume", "move", "s_data", "host-3"));
      assert.match(await refused(migrate(stage, "back", "--force")), /Swarm's constraint/);
      await eventually("the volume is removed", SOON_MS, () =>
        stage.host(3).engine("volume", "rm", "s_data"),
      );
      assert.match(await refused(migrate(stage, "back", "--force")), /is gone from host-3/);
      await stage.host(3).engine("volume", "create", "s_data");
      // It is refused as gone, until the node has told of the new volume.
      await eventually("the new volume is known", SOON_MS, async () => {
        const refusal = await refused(migrate(stage, "back", "--force"));
        return refusal.includes("not the one that had the data");
      });
      await eventually("the old copy is current again", SOON_MS, () =>
        ok(stage.skep("volume", "use", "s_data", "host-2")),
      );
      await ok(migrate(stage, "back", "--force"));
      await write(2);
    },
  },
};
