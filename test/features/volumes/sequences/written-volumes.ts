/** An image's `VOLUME` keeps its data with every client, and never serves the files of an old image. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { addressFlags, SKEPD, wipe } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { CHANGES, loadPostgresImage } from "../entrusted/postgres-image.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const QUICK = ["--restart-delay", "100ms", "--update-monitor", "1s", "--rollback-monitor", "1s"];
const SLEEPS = { command: ["sleep", "1d"], stop_signal: "SIGKILL", restart: "always" };
const ON_WORKER = ["--constraint", "node.role==worker"];
/** Like Redis, it writes its data only when it is stopped. */
const SAVES = ["sh", "-c", "trap 'echo saved >>/public/dump; exit' TERM; sleep 1d & wait"];

/** Gives the hosts an image with `VOLUME /public`, in which it has a page unless that is empty. */
async function makeSite(
  hosts: readonly Host[],
  image: string,
  page: string,
  more = "",
): Promise<void> {
  const script = `mkdir /public; [ -z "${page}" ] || echo ${page} >/public/index; ${more}`;
  await Promise.all(
    hosts.map(async (host) => {
      const id = await host.engine("run", "-d", BUSYBOX_IMAGE, "sh", "-c", script);
      await host.engine("wait", id);
      await host.engine("commit", "--change", "VOLUME /public", id, image);
      await host.engine("rm", id);
    }),
  );
}

function loadDatabase(stage: Stage): Promise<void> {
  const changes = [...CHANGES, "VOLUME /var/lib/postgresql/data"];
  return loadPostgresImage(stage.hosts.nodes, { programs: [], changes });
}

/** Runs the step, and waits until the service has another container. */
async function replacing(stage: Stage, service: string, step: () => Promise<unknown>) {
  const { id } = await stage.container(service);
  await step();
  await eventually(`${service} has a new container`, 3 * SOON_MS, async () => {
    return (await stage.container(service)).id !== id;
  });
}

async function crash(stage: Stage, service: string): Promise<void> {
  const { host, id } = await stage.container(service);
  await replacing(stage, service, () => host.engine("kill", id));
}

async function volumeCount(stage: Stage): Promise<number> {
  const lists = await Promise.all(stage.hosts.nodes.map((one) => one.engine("volume", "ls", "-q")));
  return lists.join("\n").split("\n").filter(Boolean).length;
}

function mountsOf(stage: Stage, service: string): Promise<string> {
  const format = "{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}{{.Target}} {{end}}";
  return stage.manager.dockerOk("service", "inspect", "--format", format, service);
}

export const WRITTEN_VOLUMES: Sequences = {
  "unreported-data": {
    title: "a restored backup of 0.6.0 starts no service without its folder or its image's VOLUME",
    hosts: { release: "0.6.0" },
    async play(stage) {
      const { manager, hosts } = stage;
      const [backup, worker] = [join(hosts.folder, "cluster.backup"), stage.host(2)];
      await makeSite(hosts.nodes, "site", "");
      await Promise.all(hosts.nodes.map((host) => host.runOk("mkdir", "-p", "/srv/rows")));
      const bind = ["--mount", "type=bind,source=/srv/rows,target=/public", BUSYBOX_IMAGE];
      const services = [
        ["folder", manager, bind],
        ["image", manager, ["site"]],
        ["late", worker, ["site"]],
        ["plain", manager, [BUSYBOX_IMAGE]],
      ] as const;
      for (const [name, host, words] of services) {
        const pin = `node.hostname==${host.name}`;
        const flags = ["-d", "--no-resolve-image", "--init", "--name", name, "--constraint", pin];
        await manager.dockerOk("service", "create", ...flags, ...words, "sleep", "1d");
        if (name !== "plain") await stage.exec(name, `echo ${name} >/public/row`);
        else await stage.container(name);
        await manager.dockerOk("service", "update", "-d", "--constraint-rm", pin, name);
      }
      const { id } = await stage.container("image", manager);
      const volume = await manager.engine("inspect", "-f", "{{(index .Mounts 0).Name}}", id);
      await ok(stage.releasedSkep("0.6.0", "/", "backup", "create", backup));

      manager.powerOff();
      wipe(manager);
      await Promise.all([worker.stop(), stage.host(3).stop()]);
      for (const host of hosts.nodes) host.program = SKEPD;
      await Promise.all([manager.powerOn(), stage.host(3).start()]);
      await ok(stage.skep("backup", "restore", backup, ...addressFlags(manager)));
      await stage.container("plain");
      const waits = (name: string, why: RegExp) =>
        eventually(`${name} says why it waits`, 2 * SOON_MS, async () =>
          why.exec(await manager.dockerOk("service", "ps", "--no-trunc", name))?.at(-1),
        );
      const use = await waits("folder", /`skep (volume use [^`]+)`/);
      const mount = await waits("image", /`skep (service update [^`]+)`/);
      await waits("late", /node of its last task/);
      assert.deepEqual(
        [await stage.containers("folder"), await stage.containers("image")],
        [[], []],
      );

      await ok(stage.skep(...use.split(" ")));
      const update = [...mount.replace("NAME", volume).split(" "), "-d"];
      const [, first] = /`skep (volume use [^`]+)`/.exec(await refused(stage.skep(...update)));
      await ok(stage.skep(...first.split(" ")));
      await ok(stage.skep(...update));
      await worker.start();
      await eventually("late has a task again", SOON_MS, async () =>
        / late +replicated +1\/1 /.test(await manager.dockerOk("service", "ls")),
      );
      for (const name of ["folder", "image", "late"])
        assert.equal(await stage.exec(name, "cat /public/row"), name);
    },
  },
  "created-database": {
    title: "a database of service create and of docker stack deploy keeps its rows",
    hosts: {},
    async play(stage) {
      const { manager } = stage;
      await loadDatabase(stage);
      const docker = (...args: string[]) => ok(manager.docker(...args));
      const password = join(stage.project("secret", {}), "password");
      writeFileSync(password, "one");
      await ok(stage.skep("secret", "create", "password", password));
      const options = ["--name", "db", "--secret", "password", ...QUICK, ...ON_WORKER];
      const create = () => ok(stage.skep("service", "create", ...options, "pg"));
      const deploy = { restart_policy: { delay: "100ms" }, update_config: { monitor: "1s" } };
      const file = join(
        stage.project("shop", { services: { db: { image: "pg", deploy } } }),
        "compose.yaml",
      );
      const deployStack = () => docker("stack", "deploy", "--detach=false", "-c", file, "shop");
      await Promise.all([create(), deployStack()]);
      const both = (step: (service: string) => Promise<unknown>) =>
        Promise.all(["db", "shop_db"].map(step));
      const hasRow = async (service: string) =>
        assert.equal(await stage.sql(service, "select id from written"), service);
      await both((service) => stage.sql(service, `insert into written values ('${service}')`));
      const { id } = await stage.container("shop_db");
      assert.doesNotMatch(await deployStack(), /VOLUME/);
      assert.equal((await stage.container("shop_db")).id, id);

      await both((service) => crash(stage, service).then(() => hasRow(service)));
      writeFileSync(password, "two");
      await replacing(stage, "db", () => ok(stage.skep("secret", "set", "password", password)));
      await hasRow("db");
      await Promise.all(stage.hosts.nodes.map((host) => host.engine("tag", "pg", "pg:2")));
      await docker("service", "update", "-q", "--image", "pg:2", "--env-add", "A=1", "shop_db");
      await docker("service", "rollback", "-q", "shop_db");
      await hasRow("shop_db");

      await ok(stage.skep("service", "rm", "db"));
      await docker("stack", "rm", "--detach=false", "shop");
      await Promise.all([create(), deployStack()]);
      await both(hasRow);
      const { host } = await stage.container("db");
      await host.reboot();
      await stage.ready();
      await both(hasRow);
    },
  },
  "last-writes": {
    title: "what a task writes just before it crashes, or as it stops, reaches the next task",
    async play(stage) {
      await makeSite(stage.hosts.nodes, "empty", "");
      const create = (name: string, ...command: string[]) =>
        ok(stage.manager.docker("service", "create", "-d", "--name", name, ...QUICK, ...command));
      const once = "[ -e /public/first ] && exec sleep 1d; touch /public/first; exit 1";
      await create("brief", "--stop-signal", "KILL", "empty", "sh", "-c", once);
      await create("updated", "empty", ...SAVES);
      await create("removed", "empty", ...SAVES);
      await eventually("brief runs on its first task's file", SOON_MS, async () => {
        return (await stage.exec("brief", "sleep 1; ls /public")) === "first";
      });
      await stage.container("updated");
      await ok(stage.manager.docker("service", "update", "-q", "--env-add", "A=1", "updated"));
      assert.equal(await stage.exec("updated", "cat /public/dump"), "saved");
      await ok(stage.manager.docker("service", "rm", "removed"));
      await create("removed", "empty", ...SAVES);
      await eventually("removed has the dump", SOON_MS, () =>
        stage.exec("removed", "cat /public/dump"),
      );
    },
  },
  "new-files": {
    title: "a new image's files are served, unless data are beside them: then it takes a label",
    async play(stage) {
      for (const page of ["1", "2", "3"]) await makeSite(stage.hosts.nodes, `site:${page}`, page);
      await makeSite(stage.hosts.nodes, "site:again", "2");
      const before = await volumeCount(stage);
      const update_config = { order: "start-first", monitor: "1s" };
      const up = (image: string, labels = {}) => {
        const web = { ...SLEEPS, image, deploy: { update_config, labels } };
        return stage.skepIn(stage.project("site", { services: { web } }), "up");
      };
      const page = () => stage.exec("site_web", "cat /public/* | xargs");
      await ok(up("site:1"));
      await ok(stage.skep("stack", "rm", "site"));
      await ok(up("site:3"));
      assert.equal(await page(), "3");
      assert.doesNotMatch(await ok(up("site:2")), /stop-first|VOLUME/);
      assert.deepEqual([await page(), await mountsOf(stage, "site_web")], ["2", ""]);
      await eventually("the first volume is deleted", SOON_MS, async () => {
        return !/site_web/.test(await ok(stage.skep("volume", "ls")));
      });
      assert.ok((await volumeCount(stage)) <= before + 2);

      await stage.exec("site_web", "echo upload >/public/upload");
      const update = ["service", "update", "-q", "--image", "site:3", "site_web"];
      const labels = /skep.image-volumes=keep.*skep.image-volumes=discard/s;
      assert.match(await refused(stage.manager.docker(...update)), labels);
      assert.match(await refused(up("site:3")), labels);
      await ok(up("site:again"));
      await ok(stage.skep("stack", "rm", "site"));
      assert.match(await refused(up("site:3")), labels);
      await ok(up("site:3", { "skep.image-volumes": "keep" }));
      assert.equal(await page(), "2 upload");
      await ok(up("site:3", { "skep.image-volumes": "discard" }));
      assert.equal(await page(), "3");
    },
  },
  "copied-program": {
    title: "a program that copies itself into its VOLUME serves no old code unasked",
    async play(stage) {
      const steps = (version: string) => `mkdir /src; echo ${version} >/src/version`;
      for (const version of ["1", "2", "3"])
        await makeSite(stage.hosts.nodes, `blog:${version}`, "", steps(version));
      const script = "[ -e /public/version ] || cp /src/* /public; exec sleep 1d";
      const fileOf = (image: string, labels = {}) => {
        const deploy = { labels, update_config: { monitor: "1s" } };
        const web = { image, command: ["sh", "-c", script], stop_signal: "SIGKILL", deploy };
        return join(stage.project("blog", { services: { web } }), "compose.yaml");
      };
      const docker = (image: string, labels = {}) =>
        stage.manager.docker(
          "stack",
          "deploy",
          "--detach=false",
          "-c",
          fileOf(image, labels),
          "blog",
        );
      const version = () => stage.exec("blog_web", "cat /public/version");
      await ok(docker("blog:1"));
      await eventually("the volume is adopted", SOON_MS, () => mountsOf(stage, "blog_web"));
      const labels = /skep.image-volumes=keep.*skep.image-volumes=discard/s;
      assert.match(await refused(docker("blog:2")), labels);
      await stage.exec("blog_web", "echo photo >/public/upload");
      assert.match(await refused(docker("blog:3")), labels);
      assert.match(await refused(stage.skep("up", "-f", fileOf("blog:3"))), labels);
      await ok(docker("blog:3", { "skep.image-volumes": "discard" }));
      assert.equal(await version(), "3");
    },
  },
  "touched-files": {
    title: "an image's files are no data after a chown and a move",
    async play(stage) {
      for (const page of ["1", "2"]) await makeSite(stage.hosts.nodes, `owned:${page}`, page);
      const docker = (...args: string[]) => ok(stage.manager.docker(...args));
      const options = ["--name", "owned", "--stop-signal", "KILL", ...QUICK, ...ON_WORKER];
      const command = ["sh", "-c", "chown -R 1000 /public; exec sleep 1d"];
      await docker("service", "create", "-d", ...options, "owned:1", ...command);
      await eventually("the volume is adopted", SOON_MS, () => mountsOf(stage, "owned"));
      const { name } = (await stage.container("owned")).host;
      await replacing(stage, "owned", () =>
        docker("node", "update", "--availability", "drain", name),
      );
      await docker("node", "update", "--availability", "active", name);
      await eventually("the move has ended", SOON_MS, async () => {
        return !/starting/.test(await ok(stage.skep("volume", "moves")));
      });
      await docker("service", "update", "-q", "--image", "owned:2", "owned");
      assert.equal(await stage.exec("owned", "cat /public/index"), "2");
    },
  },
  "upgraded-volumes": {
    title: "the upgrade adopts volumes with data in place, and only those wait for their node",
    hosts: { release: "0.6.0" },
    async play(stage) {
      const [manager, home, other] = [stage.manager, stage.host(2), stage.host(3)];
      await makeSite(stage.hosts.nodes, "site", "1");
      const names = ["written", "unwritten"];
      await manager.dockerOk("node", "update", "--availability", "pause", other.name);
      for (const name of names) {
        const options = ["-d", "--name", name, "--stop-signal", "KILL", ...QUICK, ...ON_WORKER];
        await manager.dockerOk("service", "create", ...options, "site", "sleep", "1d");
      }
      const ids = () => Promise.all(names.map(async (one) => (await stage.container(one)).id));
      const before = await ids();
      await manager.dockerOk("node", "update", "--availability", "active", other.name);
      await stage.exec("written", "touch /public/upload");
      await stage.upgradeAll();
      await eventually("the volume is adopted", SOON_MS, () => mountsOf(stage, "written"));
      assert.deepEqual([await ids(), await mountsOf(stage, "unwritten")], [before, ""]);

      await crash(stage, "written");
      assert.equal(await stage.exec("written", "ls /public | xargs"), "index upload");
      await home.powerOff();
      await eventually("the service without data fails over", 4 * SOON_MS, () =>
        stage.container("unwritten", other),
      );
      assert.deepEqual(await stage.containers("written"), []);
      await ok(stage.skep("settings", "set", "volume-policy", "anywhere"));
      await stage.container("written", other);
    },
  },
};
