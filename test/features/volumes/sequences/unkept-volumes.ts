/** Skep keeps an image's `VOLUME` where that protects data, and says what it keeps and what it can't. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const QUICK = { restart_policy: { delay: "100ms" }, update_config: { monitor: "1s" } };
const SLEEPS = { command: ["sleep", "1d"], stop_signal: "SIGKILL", deploy: QUICK };

async function makeImage({ hosts }: Stage, image: string, ...paths: string[]): Promise<void> {
  const flags = paths.flatMap((path) => ["--change", `VOLUME ${path}`]);
  await Promise.all(
    hosts.nodes.map(async (host) => {
      const id = await host.engine("create", BUSYBOX_IMAGE, "true");
      await host.engine("commit", ...flags, id, image);
      await host.engine("rm", id);
    }),
  );
}

function deploy(stage: Stage, stack: string, services: object, more = {}) {
  const file = join(stage.project(stack, { services, ...more }), "compose.yaml");
  return stage.manager.docker("stack", "deploy", "--detach=false", "-c", file, stack);
}

async function volumes(stage: Stage): Promise<readonly string[]> {
  const lists = await Promise.all(stage.hosts.nodes.map((one) => one.engine("volume", "ls", "-q")));
  return lists.join("\n").split("\n").filter(Boolean).sort();
}

function status(stage: Stage, pattern: RegExp) {
  return eventually(`skep status has ${pattern}`, SOON_MS, async () => {
    return pattern.exec((await stage.skep("status")).stdout) ?? false;
  });
}

async function scale(stage: Stage, service: string, replicas: number): Promise<void> {
  await ok(stage.manager.docker("service", "scale", "-d", `${service}=${replicas}`));
  await eventually(`${service} runs ${replicas} tasks`, SOON_MS, async () => {
    return (await stage.containers(service)).length === replicas;
  });
}

export const UNKEPT_VOLUMES: Sequences = {
  scratch: {
    title: "a service with VOLUME /tmp fails over and scales, through both clients",
    hosts: {},
    async play(stage) {
      await makeImage(stage, "java", "/tmp");
      const placement = { constraints: ["node.role==worker"] };
      const app = { ...SLEEPS, image: "java", deploy: { ...QUICK, placement } };
      await ok(stage.skep("node", "update", "--availability", "pause", "host-3"));
      await ok(deploy(stage, "old", { app }));
      const told = await ok(stage.skepIn(stage.project("new", { services: { app } }), "up"));
      assert.doesNotMatch(told, /VOLUME/);
      await ok(stage.skep("node", "update", "--availability", "active", "host-3"));
      for (const name of ["old_app", "new_app"]) await stage.exec(name, "echo >/tmp/f; sleep 3");
      await stage.host(2).powerOff();
      await eventually("both run on host-3", 4 * SOON_MS, () =>
        Promise.all(["old_app", "new_app"].map((name) => stage.container(name, stage.host(3)))),
      );
      for (const name of ["old_app", "new_app"]) await scale(stage, name, 2);
    },
  },
  "engine-prune": {
    title: "a prune at the engine's socket spares a kept VOLUME, and no other one is left over",
    async play(stage) {
      await makeImage(stage, "keeper", "/data", "/tmp");
      const before = await volumes(stage);
      const keeper = { ...SLEEPS, image: "keeper" };
      await ok(deploy(stage, "pruned", { db: keeper, idle: keeper }));
      await stage.exec("pruned_db", "echo row >/data/rows; echo >/tmp/f; sleep 3");
      for (const name of ["pruned_db", "pruned_idle"]) await scale(stage, name, 0);
      await eventually("only the volume with data is left", SOON_MS, async () => {
        return (await volumes(stage)).length === before.length + 1;
      });
      for (const host of stage.hosts.nodes) await host.engine("system", "prune", "-f", "--volumes");
      await scale(stage, "pruned_db", 1);
      assert.equal(await stage.exec("pruned_db", "cat /data/rows; ls /tmp"), "row");
    },
  },
  "inherited-rows": {
    title: "a deploy says that it has a removed service's data, and its commands start afresh",
    async play(stage) {
      await makeImage(stage, "testdb", "/data");
      const services = { db: { ...SLEEPS, image: "testdb" } };
      const remove = () => ok(stage.manager.docker("stack", "rm", "--detach=false", "ci"));
      await ok(deploy(stage, "ci", services));
      await stage.exec("ci_db", "echo row >/data/rows; sleep 3");
      await remove();
      await ok(deploy(stage, "ci", services));
      await status(stage, /ci_db: it has the data that a removed\s+service/);
      await remove();
      const told = await ok(stage.skepIn(stage.project("ci", { services }), "up"));
      assert.equal(await stage.exec("ci_db", "cat /data/rows"), "row");
      const commands = [...told.matchAll(/`skep (?:-H \S+ )?((?:service|volume)\s+rm[^`]*)`/g)];
      assert.equal(commands.length, 2, told);
      await ok(stage.skep(...commands[0][1].split(/\s+/)));
      await ok(stage.skep(...commands[1][1].split(/\s+/), "--yes"));
      await ok(deploy(stage, "ci", services));
      assert.equal(await stage.exec("ci_db", "ls /data"), "");
    },
  },
  "unsaved-rows": {
    title: "the headline names the volumes that no backup can cover, and Redis needs a volume",
    async play(stage) {
      await makeImage(stage, "pair", "/data", "/tmp");
      await makeImage(stage, "redis:8.6");
      await makeImage(stage, "redis:7", "/data");
      const each = {
        ...SLEEPS,
        image: BUSYBOX_IMAGE,
        volumes: ["rows:/rows"],
        deploy: { mode: "global" },
      };
      const command = ["sh", "-c", "echo >/data/f; echo >/tmp/f; exec sleep 1d"];
      const pair = { ...SLEEPS, image: "pair", command, deploy: { replicas: 2 } };
      await ok(deploy(stage, "u", { each, pair }, { volumes: { rows: {} } }));
      await status(
        stage,
        /^! The volumes (?=.*u_rows)(?=.*u_pair's \/data)(?!.*tmp).* have no backup/,
      );
      const redis = (image) => ({
        redis: { ...SLEEPS, image, command: ["sh", "-c", "exec sleep 1d", "--appendonly", "yes"] },
      });
      const up = (image) => stage.skepIn(stage.project("r", { services: redis(image) }), "up");
      assert.match(await refused(deploy(stage, "r", redis("redis:8.6"))), /told to persist/);
      assert.match(await refused(up("redis:8.6")), /told to persist.*--accept unkept-database/s);
      await ok(up("redis:7"));
      await ok(deploy(stage, "r7", redis("redis:7")));
    },
  },
};
