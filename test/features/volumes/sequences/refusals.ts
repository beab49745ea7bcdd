/** `skep` and the docker CLI are refused the same changes, and the way ahead that they are told works. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { IDLE, isGreen } from "./edits.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const PGDATA = "/var/lib/postgresql/data";

/** Each writes the stack's file, and deploys it without a terminal. */
const CLIENTS = {
  skep: (stage: Stage, stack: string, file: object, ...flags: string[]) =>
    stage.skepIn(stage.project(stack, file), "up", ...flags),
  docker: (stage: Stage, stack: string, file: object, ...flags: string[]) => {
    const path = join(stage.project(stack, file), "compose.yaml");
    const options = ["--detach", "--resolve-image=never", "-c", path];
    return stage.manager.docker("stack", "deploy", ...options, ...flags, stack);
  },
};

/** Runs the command of the text that begins with these words. */
function follow(stage: Stage, text: string, start: string): Promise<string> {
  const [, rest] = new RegExp(`\`skep (${start} [^\`]+)\``).exec(text) ?? [];
  assert.ok(rest, `no skep ${start} in: ${text}`);
  return ok(stage.skep(...rest.split(" ")));
}

async function finds(stage: Stage, service: string, files: string): Promise<void> {
  await eventually(`${service} finds "${files}"`, SOON_MS, async () => {
    return (await stage.exec(service, "ls /data")) === files;
  });
}

export const REFUSALS: Sequences = {
  "left-on-purpose": {
    title: "a renamed volume is refused, until the file keeps its name or its data are left",
    async play(stage) {
      for (const [client, deploy] of Object.entries(CLIENTS)) {
        const [stack, db] = [`renamed-${client}`, `renamed-${client}_db`];
        const up = (key: string, volume = {}) =>
          deploy(stage, stack, {
            services: { db: { ...IDLE, volumes: [`${key}:/data`] } },
            volumes: { [key]: volume },
          });
        await ok(up("data"));
        await stage.exec(db, "touch /data/row");
        const before = await stage.container(db);
        const [, name] = /"name: (\S+)"/.exec(await refused(up("rows"))) ?? [];
        assert.equal((await stage.container(db)).id, before.id);
        await ok(up("rows", { name }));
        await finds(stage, db, "row");

        await follow(stage, await refused(up("fresh")), "volume leave");
        await ok(up("fresh"));
        await finds(stage, db, "");
        await stage.exec(db, "touch /data/newer");
        assert.match(await refused(up("third")), new RegExp(`volume leave ${stack}_fresh`));
        await isGreen(stage);
      }
    },
  },

  "volume-before-skep": {
    title: "a volume that only a worker knows is refused, until it is given its home",
    async play(stage) {
      const worker = stage.host(3);
      for (const [client, deploy] of Object.entries(CLIENTS)) {
        const stack = `before-${client}`;
        const fill = ["-v", `${stack}_data:/d`, BUSYBOX_IMAGE, "touch", "/d/row"];
        await worker.engine("run", "--rm", ...fill);
        const file = {
          services: { db: { ...IDLE, volumes: ["data:/data"] } },
          volumes: { data: {} },
        };
        await follow(stage, await refused(deploy(stage, stack, file)), "volume use");
        await ok(deploy(stage, stack, file));
        await stage.container(`${stack}_db`, worker);
        await finds(stage, `${stack}_db`, "row");
      }
      await isGreen(stage);
    },
  },

  "renamed-database": {
    title: "a renamed PostgreSQL with a writing sidecar never runs beside the old one",
    postgres: true,
    async play(stage) {
      const volumes = [`data:${PGDATA}`];
      const file = (key: string) => ({
        services: { [key]: { image: "pg", volumes }, sidecar: { ...IDLE, volumes } },
        volumes: { data: {} },
      });
      const rows = (service: string) => stage.sql(service, "select count(*) from written");
      await ok(CLIENTS.skep(stage, "asked", file("db")));
      for (const flags of [[], ["--yes"]])
        assert.match(await refused(CLIENTS.skep(stage, "asked", file("pg"), ...flags)), /--prune/);
      await ok(CLIENTS.skep(stage, "asked", file("pg"), "--prune"));
      await rows("asked_pg");

      await ok(CLIENTS.docker(stage, "docker", file("db")));
      await stage.sql("docker_db", "insert into written values (1)");
      const refusal = await refused(CLIENTS.docker(stage, "docker", file("pg")));
      assert.match(refusal, /--prune.*skep service rm docker_db/);
      assert.deepEqual(await stage.containers("docker_pg"), []);
      await stage.sql("docker_db", "insert into written values (2)");
      await ok(CLIENTS.docker(stage, "docker", file("pg"), "--prune"));
      assert.equal(await rows("docker_pg"), "2");
      assert.deepEqual(await stage.containers("docker_db"), []);
      await isGreen(stage);
    },
  },

  "named-volume-of-another-stack": {
    title: "a file whose volume has a name is refused under another stack's name",
    async play(stage) {
      for (const [client, deploy] of Object.entries(CLIENTS)) {
        const file = {
          services: { db: { ...IDLE, volumes: ["data:/data"] } },
          volumes: { data: { name: `fixed-${client}` } },
        };
        await ok(deploy(stage, `one-${client}`, file));
        await stage.exec(`one-${client}_db`, "touch /data/row");
        const refusal = await refused(deploy(stage, `two-${client}`, file));
        assert.match(refusal, new RegExp(`deploy under the stack name one-${client}`));
        await follow(stage, refusal, "service rm");
        await ok(deploy(stage, `two-${client}`, file));
        await finds(stage, `two-${client}_db`, "row");
      }
      await isGreen(stage);
    },
  },

  "shared-on-purpose": {
    title: "one file may give a volume to two services with one image and command",
    async play(stage) {
      const writer = { ...IDLE, volumes: ["data:/data"] };
      const worker = { ...writer, environment: ["ROLE=worker"] };
      const file = { services: { web: writer, worker }, volumes: { data: {} } };
      for (const [client, deploy] of Object.entries(CLIENTS)) {
        await ok(deploy(stage, `both-${client}`, file));
        await stage.exec(`both-${client}_web`, "touch /data/row");
        await ok(deploy(stage, `both-${client}`, file));
        await finds(stage, `both-${client}_worker`, "row");
      }
    },
  },
};
