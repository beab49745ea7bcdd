/** A single replica stays with the folder that it writes, whichever client has deployed it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const ON_WORKER = "node.role==worker";
const app = (volume: string, constraint = ON_WORKER) => ({
  image: BUSYBOX_IMAGE,
  command: ["sleep", "1d"],
  stop_signal: "SIGKILL",
  volumes: [volume],
  deploy: {
    placement: { constraints: [constraint] },
    restart_policy: { delay: "100ms" },
    update_config: { monitor: "100ms" },
  },
});
const volumeWith = (driver_opts: object) => ({ data: { driver_opts } });
const createArgs = (name: string, mount: string) => [
  ...["service", "create", "--detach", "--name", name, "--constraint", ON_WORKER],
  ...["--stop-signal", "SIGKILL", "--mount", `${mount},dst=/d`, BUSYBOX_IMAGE, "sleep", "1d"],
];

/** Deploys a service in each way on host-2, with a folder that both workers have. */
async function deployAll(
  stage: Stage,
  skep: (folder: string, ...args: string[]) => Promise<unknown>,
) {
  const { manager } = stage;
  const paths = ["stack", "service", "bound", "by-hand", "unused"].map((name) => `/srv/${name}`);
  for (const host of [stage.host(2), stage.host(3)]) {
    await ok(host.run("mkdir", "-p", ...paths, "/var/log/app"));
    const options = ["-o", "type=none", "-o", "o=bind", "-o", "device=/srv/by-hand"];
    await host.engine("volume", "create", ...options, "by-hand");
  }
  await manager.dockerOk("node", "update", "--availability", "pause", stage.host(3).name);
  const services = {
    db: app("/srv/stack:/d"),
    unused: app("/srv/unused:/d"),
    logs: app("/var/log/app:/d"),
  };
  const file = join(stage.project("swarm", { version: "3.9", services }), "compose.yaml");
  await manager.dockerOk("stack", "deploy", "--detach", "-c", file, "swarm");
  await skep("/", ...createArgs("single", "type=bind,src=/srv/service"));
  await skep("/", ...createArgs("by-hand", "type=volume,src=by-hand"));
  const volumes = volumeWith({ type: "none", o: "bind", device: "/srv/bound" });
  await skep(stage.project("bound", { services: { db: app("data:/d") }, volumes }), "up");
  for (const name of [...TIED, ...FREE]) await stage.container(name, stage.host(2));
  await manager.dockerOk("node", "update", "--availability", "active", stage.host(3).name);
}

const TIED = ["swarm_db", "single", "bound_db", "by-hand"];
const FREE = ["swarm_unused", "swarm_logs"];

async function writeRows(stage: Stage): Promise<void> {
  for (const name of [...TIED, "swarm_logs"]) await stage.exec(name, `echo ${name} > /d/row; sync`);
}

function homesAreListed(stage: Stage): Promise<unknown> {
  return eventually("the folders have their homes", SOON_MS, async () => {
    const list = await ok(stage.skep("volume", "ls"));
    return ["/srv/stack", "/srv/service", "/srv/bound", "by-hand"].every((name) =>
      new RegExp(`^${name} .*host-2`, "m").test(list),
    );
  });
}

async function surviveOutage(stage: Stage): Promise<void> {
  const [home, other] = [stage.host(2), stage.host(3)];
  home.powerOff();
  await eventually("the services without data fail over", 4 * SOON_MS, async () => {
    const found = await Promise.all(FREE.map((name) => stage.containers(name)));
    return found.every(([one]) => one?.host === other);
  });
  await sleep(5_000);
  for (const name of TIED) {
    assert.deepEqual(await stage.containers(name), []);
    assert.match((await stage.skep("why", name)).stdout, /waits.*host-2|host-2.*waits/);
  }
  await refused(stage.skep("status"));
  await home.powerOn();
  await stage.ready();
  for (const name of TIED) {
    await stage.container(name, home);
    assert.equal(await stage.exec(name, "cat /d/row"), name);
  }
}

export const FOLDERS: Sequences = {
  "written-folders": {
    title: "a task waits for the node of a folder that it has written, and others fail over",
    hosts: {},
    async play(stage) {
      await deployAll(stage, (folder, ...args) => ok(stage.skepIn(folder, ...args)));
      await writeRows(stage);
      await homesAreListed(stage);
      const scale = stage.manager.docker("service", "scale", "--detach", "single=2");
      assert.match(await refused(scale), /skep\.volume=shared/);
      const other = ["--mount-add", "type=bind,src=/srv/unused,dst=/d"];
      const update = stage.manager.docker("service", "update", "--detach", ...other, "single");
      assert.match(await refused(update), /folder \/srv\/service on host-2/);
      await surviveOutage(stage);
    },
  },

  "adopted-folders": {
    title: "an upgrade from 0.6.0 restarts no task, and ties the folders where they are",
    hosts: { release: "0.6.0" },
    async play(stage) {
      await deployAll(stage, (folder, ...args) => ok(stage.releasedSkep("0.6.0", folder, ...args)));
      await writeRows(stage);
      const ids = () => stage.host(2).engine("ps", "-q");
      const before = await ids();
      await stage.upgradeAll();
      await homesAreListed(stage);
      assert.equal(await ids(), before);
      await ok(stage.skep("service", "restart", "single"));
      await stage.container("single", stage.host(2));
      await surviveOutage(stage);
    },
  },

  "followed-move": {
    title: "a deploy follows its project's move, and starts no second writer under another name",
    async play(stage) {
      const old = stage.project("mover", {
        services: { db: app("./data:/d", "node.role==manager") },
      });
      await ok(stage.skepIn(old, "up"));
      await stage.exec("mover_db", "echo kept > /d/row");
      const [moved, renamed] = [`${old}-parent/mover`, `${old}-renamed`];
      await ok(stage.manager.run("sh", "-ec", `mkdir ${old}-parent; mv ${old} ${moved}`));
      await ok(stage.skepIn(moved, "up"));
      assert.equal(await stage.exec("mover_db", "cat /d/row"), "kept");
      await ok(stage.manager.run("mv", moved, renamed));
      assert.match(await refused(stage.skepIn(renamed, "up")), /skep up -p mover/);
      await ok(stage.skepIn(renamed, "up", "-p", "mover"));
      await ok(stage.skep("service", "restart", "mover_db"));
      assert.equal(await stage.exec("mover_db", "cat /d/row"), "kept");
      await eventually("all is well", SOON_MS, async () => (await stage.skep("status")).code === 0);
    },
  },

  "corrected-share": {
    title: "the address of a share that no task could mount can be corrected",
    async play(stage) {
      // Nothing serves NFS at the host's own addresses.
      const up = (addr: string) => {
        const volumes = volumeWith({
          type: "nfs",
          o: `addr=${addr},nfsvers=4`,
          device: ":/export",
        });
        const folder = stage.project("typo", { services: { db: app("data:/d") }, volumes });
        return stage.skepIn(folder, "up", "--detach");
      };
      await ok(up("127.0.0.2"));
      await eventually("a task fails at the mount", SOON_MS, async () =>
        /mount/.test(await stage.manager.dockerOk("service", "ps", "--no-trunc", "typo_db")),
      );
      assert.doesNotMatch(await ok(up("127.0.0.3")), /earlier data/);
    },
  },
};
