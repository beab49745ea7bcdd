/** The data in an image's `VOLUME` survive a deploy. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { startHostsRegistry } from "../../../lib/registry.ts";
import { eventually } from "../../../lib/wait.ts";
import { loadPostgresImage } from "../entrusted/postgres-image.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const APP = { command: ["sleep", "1d"], stop_signal: "SIGKILL", restart: "always" };
const ON_WORKER = { placement: { constraints: ["node.role==worker"] } };
const DOCKERFILE = `FROM ${BUSYBOX_IMAGE}\nVOLUME /uploads\n`;

/** Gives the hosts an image with `VOLUME /uploads`. */
export async function makeImage(hosts: readonly Host[], image: string): Promise<void> {
  for (const host of hosts) {
    const id = await host.engine("create", BUSYBOX_IMAGE);
    await host.engine("commit", "--change", "VOLUME /uploads", id, image);
    await host.engine("rm", id);
  }
}

/** A project with the service `app`. */
function appIn(stage: Stage, stack: string, app: object) {
  const service = `${stack}_app`;
  const file = (more: object = {}) =>
    stage.project(stack, { services: { app: { ...APP, ...app, ...more } } });
  return {
    service,
    file,
    up: (more: object = {}, ...flags: readonly string[]) =>
      ok(stage.skepIn(file(more), "up", ...flags)),
    diff: (more: object = {}) => stage.skepIn(file(more), "diff", "--exit-code"),
    write: (name: string) => stage.exec(service, `touch /uploads/${name}`),
    files: () => stage.exec(service, "ls /uploads | xargs"),
    id: async () => (await stage.container(service)).id,
  };
}

async function drainHomeOf(stage: Stage, service: string): Promise<void> {
  const { host } = await stage.container(service);
  await stage.manager.dockerOk("node", "update", "--availability", "drain", host.name);
  await eventually(`${service} leaves ${host.name}`, 2 * SOON_MS, async () => {
    return (await stage.container(service)).host !== host;
  });
  await stage.manager.dockerOk("node", "update", "--availability", "active", host.name);
}

/** Prunes the service's node while the service has no container there. */
async function pruneAtZero(stage: Stage, service: string): Promise<void> {
  const { host } = await stage.container(service);
  await stage.manager.dockerOk("service", "scale", "-d", `${service}=0`);
  await eventually(`${service} has no container`, SOON_MS, async () => {
    return (await host.engine("ps", "-aq", "--filter", `name=${service}`)).trim() === "";
  });
  const loose = (await host.engine("volume", "create")).trim();
  assert.match(await host.dockerOk("volume", "prune", "--force"), new RegExp(loose));
  await stage.manager.dockerOk("service", "scale", "-d", `${service}=1`);
  await stage.container(service);
}

const changed = (value: number) => ({ environment: { VALUE: String(value) } });

export const IMAGE_VOLUMES: Sequences = {
  D5: {
    title: "a file in an image's VOLUME outlasts a deploy, a drain, the stock CLI and a removal",
    async play(stage) {
      const app = appIn(stage, "d5", { build: "." });
      writeFileSync(join(app.file(), "Dockerfile"), DOCKERFILE);
      const first = await app.up();
      assert.match(first, /VOLUME \/uploads .* waits for its node .* stop-first.*=discard/s);
      await app.write("a");
      assert.doesNotMatch(await app.up(changed(1)), /VOLUME/);
      assert.equal(await app.files(), "a");
      await ok(app.diff(changed(1)));
      await drainHomeOf(stage, app.service);
      const update = ["service", "update", "-q", "--update-monitor", "1s", app.service];
      assert.doesNotMatch(await ok(stage.manager.docker(...update, "--force")), /VOLUME/);
      assert.equal(await app.files(), "a");
      await ok(stage.skep("stack", "rm", "d5"));
      await app.up();
      assert.equal(await app.files(), "a");
    },
  },
  D6: {
    title: "a database beside the file's mount outlasts a deploy, and is in the backup",
    hosts: {},
    async play(stage) {
      await loadPostgresImage(stage.hosts.nodes, {
        programs: [],
        folders: { "/var/lib/pg": 1000 },
        changes: [
          "ENV PATH=/usr/lib/postgresql/15/bin:/bin PGDATA=/var/lib/pg/18 PGUSER=postgres",
          ...["USER 1000", "STOPSIGNAL SIGINT", 'CMD ["serve"]', "VOLUME /var/lib/pg"],
        ],
      });
      const repository = join(stage.hosts.folder, "d6-backups");
      mkdirSync(repository);
      const labels = {
        "skep.backup": "manual",
        "skep.backup.repository": "url",
        "skep.backup.password": "password",
      };
      const up = (more: object) => {
        const db = { image: "pg", volumes: ["data:/var/lib/pg/data"], labels, ...more };
        const secrets = { url: { file: "url" }, password: { file: "password" } };
        const folder = stage.project("d6", { services: { db }, volumes: { data: {} }, secrets });
        writeFileSync(join(folder, "url"), repository);
        writeFileSync(join(folder, "password"), "a password");
        return ok(stage.skepIn(folder, "up"));
      };
      const [, volume = ""] = /VOLUME \/var\/lib\/pg .* volume (\w+)/s.exec(await up({})) ?? [];
      await stage.sql("d6_db", "insert into written values ('one')");
      await up(changed(1));
      assert.equal(await stage.sql("d6_db", "select id from written"), "one");
      await ok(stage.skep("volume", "backup", volume));
      await stage.sql("d6_db", "delete from written");
      await ok(stage.skep("volume", "restore", volume));
      assert.equal(await stage.sql("d6_db", "select id from written"), "one");
    },
  },
  adopted: {
    title: "a service of 0.3.0 keeps its container and its anonymous volumes",
    hosts: { release: "0.3.0" },
    async play(stage) {
      await makeImage([stage.manager], "uploads");
      const app = appIn(stage, "old", { image: "uploads", deploy: ON_WORKER });
      await ok(stage.releasedSkep("0.3.0", app.file(), "up"));
      await app.write("a");
      const id = await app.id();
      await stage.upgradeAll();
      await app.up();
      await ok(app.diff());
      await ok(stage.skep("stack", "rollback", "old"));
      assert.equal(await app.id(), id);
      await ok(stage.skep("stack", "rm", "old"));
      await app.up(changed(1));
      assert.equal(await app.files(), "a");
      await drainHomeOf(stage, app.service);
      assert.equal(await app.files(), "a");
    },
  },
  stock: {
    title: "what a task of the stock CLI has written outlasts skep up, a prune and a drain",
    async play(stage) {
      await makeImage([stage.manager], "uploads");
      const app = appIn(stage, "stock", { image: "uploads", volumes: ["/unnamed"] });
      const deploy = (more: object) => {
        const file = join(app.file(more), "compose.yaml");
        return ok(stage.manager.docker("stack", "deploy", "--detach=false", "-c", file, "stock"));
      };
      await deploy({});
      await app.write("a");
      await stage.exec(app.service, "touch /unnamed/b");
      await app.up();
      await ok(app.diff());
      await pruneAtZero(stage, app.service);
      await drainHomeOf(stage, app.service);
      await pruneAtZero(stage, app.service);
      assert.doesNotMatch(await deploy(changed(1)), /VOLUME/);
      assert.equal(
        await stage.exec(app.service, "ls /uploads /unnamed | xargs"),
        "/unnamed: b /uploads: a",
      );
    },
  },
  "stop-while-cut-off": {
    title: "a stop while the node is cut off or down keeps the anonymous volumes for the start",
    async play(stage) {
      const [manager, home] = [stage.manager, stage.host(2)];
      await makeImage([manager, home], "cut-uploads");
      const deploy = { placement: { constraints: [`node.hostname==${home.name}`] } };
      const app = { ...APP, image: "cut-uploads", deploy };
      const names = ["early", "late", "by-up", "needed"];
      const labels = { "skep.after": "needed:started" };
      const cache = { ...app, deploy: { ...deploy, labels } };
      const services = { ...Object.fromEntries(names.map((name) => [name, app])), cache };
      const folder = stage.project("cut", { services });
      const file = join(folder, "compose.yaml");
      await ok(manager.docker("stack", "deploy", "--detach", "-c", file, "cut"));
      for (const name of Object.keys(services)) await stage.container(`cut_${name}`);
      const discardCache = () => stage.skep("start", "--discard-anon-volumes", "cut_cache");

      home.cut();
      // The leader would adopt the volumes if it heard of these writes.
      for (const name of Object.keys(services))
        await stage.exec(`cut_${name}`, `touch /uploads/${name}`);
      await ok(stage.skep("stop", "--detach", "cut_early"));
      await eventually(`${home.name} is down`, 2 * SOON_MS, async () => {
        const state = ["node", "inspect", "--format", "{{.Status.State}}", home.name];
        return (await manager.dockerOk(...state)) === "down";
      });
      assert.match(await refused(stage.skep("stop", "cut")), /may still run/);
      await ok(stage.skep("stop", "--detach", "cut"));
      assert.match(
        await refused(stage.skep("start", "--detach", "cut")),
        /Try again when its node answers/,
      );
      assert.match(
        await refused(stage.skepIn(folder, "up", "--detach")),
        /has not said which volume/,
      );
      assert.match(await refused(discardCache()), /skep start --discard-anon-volumes cut_needed/);

      await home.stop();
      home.heal();
      await home.start();
      await stage.ready();
      await ok(stage.skep("stop", "cut"));
      await ok(stage.skep("start", "cut_early", "cut_late"));
      await ok(stage.skepIn(folder, "up"));
      for (const name of names) assert.equal(await stage.exec(`cut_${name}`, "ls /uploads"), name);
    },
  },
  "failed-dependency": {
    title: "a start revives a dependency that has failed, on its anonymous volume",
    async play(stage) {
      await makeImage(stage.hosts.nodes, "revived-uploads");
      const db = {
        ...APP,
        image: "revived-uploads",
        deploy: { restart_policy: { condition: "none" } },
      };
      const labels = { "skep.after": "db:started" };
      const web = { ...APP, image: BUSYBOX_IMAGE, deploy: { labels } };
      const file = join(stage.project("revived", { services: { db, web } }), "compose.yaml");
      await ok(stage.manager.docker("stack", "deploy", "--detach", "-c", file, "revived"));
      await stage.exec("revived_db", "touch /uploads/row");
      await stage.container("revived_web");
      const { host, id } = await stage.container("revived_db");
      await host.engine("kill", id);
      await eventually("db has failed for good", SOON_MS, async () => {
        const format = ["--format", "{{.DesiredState}} {{.CurrentState}}"];
        const state = await stage.manager.dockerOk("service", "ps", ...format, "revived_db");
        return state.startsWith("Shutdown Failed");
      });
      await ok(stage.skep("start", "revived_web"));
      assert.equal(await stage.exec("revived_db", "ls /uploads"), "row");
    },
  },
  renewed: {
    title: "an image of a registry keeps its data in the first replica, until they are renewed",
    async play(stage) {
      const image = `${(await startHostsRegistry(stage.hosts)).address}/uploads:1`;
      await makeImage([stage.host(2)], image);
      await stage.host(2).engine("push", image);
      await stage.host(2).engine("rmi", image);
      const app = appIn(stage, "renewed", { image });
      assert.match(await app.up({}, "--with-registry-auth"), /VOLUME \/uploads keeps/);
      await app.write("a");
      const id = await app.id();
      const scaled = await app.up({ deploy: { replicas: 3 } }, "--yes");
      assert.match(scaled, /but the first.* \/uploads are lost/s);
      await app.up();
      assert.equal(await app.id(), id);
      await app.up({}, "-V");
      assert.equal(await app.files(), "");
      await app.write("b");
      await app.up(changed(1));
      assert.equal(await app.files(), "b");
      await app.up({ labels: { "skep.image-volumes": "discard" } });
      assert.equal(await app.files(), "");
    },
  },
  elsewhere: {
    title: "an image that only a worker has keeps its data too",
    async play(stage) {
      await makeImage(stage.hosts.nodes.slice(1), "of-workers");
      const app = appIn(stage, "elsewhere", { image: "of-workers", deploy: ON_WORKER });
      assert.match(await app.up(), /VOLUME \/uploads keeps/);
      await app.write("a");
      await app.up(changed(1));
      assert.equal(await app.files(), "a");
    },
  },
};
