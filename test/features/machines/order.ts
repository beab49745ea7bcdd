/** A reboot stops and starts a machine's tasks in the order of their dependencies. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { WELL_BUT_FOR_BACKUPS } from "../../lib/headline.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { eventually } from "../../lib/wait.ts";
import { ok } from "../volumes/sequences/stage.ts";
import { breaksPodman } from "./engine.ts";
import { IMAGE, type Sequences, SOON_MS, type Stage } from "./stage.ts";

interface Seconds {
  /** What the database needs to become healthy, and to stop. */
  readonly start: number;
  readonly stop: number;
}

const QUICK: Seconds = { start: 12, stop: 3 };
const SERVE = "busybox httpd -p 8080 -h /www";
const IDLE = "sleep 1d & wait";
const ask = (host: string): string => `wget -q -T 2 -O /dev/null http://${host}:8080/`;
const say = (event: string): string => `echo ${event} >> /log/events`;
const sayIfAnswers = (host: string, who: string): string =>
  `if ${ask(host)}; then ${say(`${who} reaches ${host}`)}; else ${say(`${who} MISSES ${host}`)}; fi`;

const STOPS = [
  "writer stops",
  "writer reaches db",
  "db stops",
  "db reaches peer",
  "db has stopped",
];
const STARTS = ["db starts", "db is healthy", "app reaches db"];

/** A database with its dependents on one machine, and a peer of the database on the other. */
class Shop {
  readonly folder: string;
  readonly log: string;
  readonly #stage: Stage;

  constructor(stage: Stage, machine: Machine) {
    this.#stage = stage;
    this.log = mkdtempSync(join(stage.servers.folder, "log-"));
    writeFileSync(join(this.log, "events"), "");
    const on = (operator: string) => ({
      placement: { constraints: [`node.hostname${operator}${machine.name}`] },
    });
    const run = (script: string) => ({
      image: IMAGE,
      command: ["sh", "-c", script.replaceAll("$", "$$$$")],
    });
    const local = { volumes: [`${this.log}:/log`], deploy: on("==") };
    const needsDb = { depends_on: { db: { condition: "service_healthy" } } };
    const dbStop = [say("db stops"), "sleep $(cat /log/stop)", sayIfAnswers("peer", "db")];
    const writerStop = [say("writer stops"), "sleep 5", sayIfAnswers("db", "writer")];
    const services = {
      peer: { ...run(`trap exit TERM; ${SERVE}; ${IDLE}`), deploy: on("!=") },
      db: {
        ...run(`trap '${dbStop.join("; ")}; ${say("db has stopped")}; exit' TERM
          ${say("db starts")}; sleep $(cat /log/start); ${say("db is healthy")}; ${SERVE}; ${IDLE}`),
        ...local,
        healthcheck: { test: ask("127.0.0.1"), interval: "2s", start_period: "2m" },
        stop_grace_period: "2m",
      },
      writer: {
        ...run(`trap '${writerStop.join("; ")}; exit 0' TERM; ${IDLE}`),
        ...local,
        ...needsDb,
        stop_grace_period: "30s",
      },
      app: {
        ...run(`trap exit TERM; test ! -e /log/broken || exit 1
          ${sayIfAnswers("db", "app")}; ${ask("db")} || exit 1; ${IDLE}`),
        ...local,
        ...needsDb,
        restart: "on-failure:3",
        healthcheck: { test: "true", interval: "2s" },
      },
      // These have no data and run on both machines. They fail whenever the database is away.
      web: {
        ...run(`trap exit TERM; while ${ask("db")}; do sleep 1; done; exit 1`),
        ...needsDb,
        restart: "on-failure:3",
        healthcheck: { test: "true", interval: "2s" },
        deploy: { replicas: 2 },
      },
    };
    this.folder = stage.project(`shop${this.log.slice(-6).toLowerCase()}`, { services });
  }

  static async up(stage: Stage, machine: Machine, seconds: Seconds): Promise<Shop> {
    const shop = new Shop(stage, machine);
    shop.takes({ start: 0, stop: 0 });
    await ok(stage.skepIn(shop.folder, "up", "-d"));
    await shop.settled();
    shop.takes(seconds);
    return shop;
  }

  takes(seconds: Seconds): void {
    for (const [name, value] of Object.entries(seconds))
      writeFileSync(join(this.log, name), String(value));
  }

  get events(): readonly string[] {
    return readFileSync(join(this.log, "events"), "utf8").split("\n").filter(Boolean);
  }

  /** Waits until all tasks run, and returns the events since the last call. */
  async settled(): Promise<readonly string[]> {
    try {
      await eventually("the app has started", 2 * SOON_MS, () =>
        this.events.includes("app reaches db"),
      );
      await eventually("all tasks run", SOON_MS, async () => {
        const format = "{{.Replicas}}";
        const all = await this.#stage.manager.runOk("docker", "service", "ls", "--format", format);
        return all.split("\n").every((line) => /^(\d+)\/\1$/.test(line));
      });
      return this.events;
    } finally {
      console.log(`  ${this.events.join(", ")}`);
      writeFileSync(join(this.log, "events"), "");
    }
  }
}

async function reboots(stage: Stage, machine: Machine, seconds: Seconds): Promise<Shop> {
  const shop = await Shop.up(stage, machine, seconds);
  await machine.rebootCleanly();
  assert.deepEqual(await shop.settled(), [...STOPS, ...STARTS]);
  shop.takes({ start: 0, stop: 0 });
  return shop;
}

async function restartsSkepd(shop: Shop, machine: Machine): Promise<void> {
  const before = await machine.engine("ps", "-q");
  const slowStop = "/run/systemd/system/skepd.service.d/slow.conf";
  machine.write(
    slowStop,
    `[Service]\nExecStop=sh -c 'while test -e ${slowStop}; do sleep 1; done'\n`,
  );
  await machine.runOk("sh", "-ec", "systemctl daemon-reload; systemctl restart --no-block skepd");
  await machine.engine("run", "--rm", IMAGE, "true");
  const state = await machine.runOk("systemctl", "show", "-P", "SubState", "skepd");
  assert.equal(state, "stop", "a container starts while skepd stops");
  await machine.runOk(
    "sh",
    "-ec",
    `rm ${slowStop}; systemctl start skepd; systemctl daemon-reload`,
  );
  assert.equal(await machine.engine("ps", "-q"), before);
  assert.deepEqual(shop.events, []);
}

export const ORDER: Sequences = {
  M1: {
    title: "after the only manager's reboot, an app starts when its database is healthy",
    async play(stage) {
      const shop = await reboots(stage, stage.manager, { start: 30, stop: 3 });
      await restartsSkepd(shop, stage.manager);
    },
  },
  M2: {
    title: "a worker's dependents stop first, and its database gets its time and its networks",
    async play(stage) {
      const { manager, worker } = stage;
      const shop = await Shop.up(stage, worker, { ...QUICK, stop: 100 });
      const rebooted = worker.rebootCleanly();
      await eventually("the database stops", SOON_MS, () => shop.events.includes("db stops"));
      await eventually("the tasks without data have moved", SOON_MS, async () => {
        const names = await manager.engine("ps", "--format", "{{.Names}}");
        return !(await worker.engine("ps")).includes("_web.") && names.includes("_web.");
      });
      assert.match(await manager.runOk("skep", "node", "ls"), / b +Ready \(shuts down\)/);
      const { stdout } = await manager.run("skep", "status");
      assert.doesNotMatch(stdout, WELL_BUT_FOR_BACKUPS);
      assert.match(stdout, /its task stops, because b shuts down/);
      await rebooted;
      assert.deepEqual(await shop.settled(), [...STOPS, ...STARTS]);
      shop.takes({ start: 0, stop: 0 });
    },
  },
  "no-leader": {
    title: "a worker stops its tasks in order without a manager",
    async play(stage) {
      const { manager, worker } = stage;
      const shop = await Shop.up(stage, worker, QUICK);
      await manager.runOk("systemctl", "stop", "skepd");
      await worker.rebootCleanly();
      await manager.runOk("systemctl", "start", "skepd");
      assert.deepEqual(await shop.settled(), [...STOPS, ...STARTS]);
    },
  },
  "docker-restart": {
    title: "tasks start in order after a restart of Docker, and `skep up` gives new attempts",
    async play(stage) {
      const shop = await Shop.up(stage, stage.manager, QUICK);
      await stage.manager.runOk("systemctl", "restart", "docker");
      assert.deepEqual((await shop.settled()).slice(-STARTS.length), STARTS);

      writeFileSync(join(shop.log, "broken"), "");
      const app = await stage.manager.engine("ps", "-q", "--filter", "name=_app.1");
      await stage.manager.engine("kill", app);
      await eventually("the app has used up its attempts", SOON_MS, async () =>
        (await stage.manager.run("skep", "status")).stdout.includes("is not restarted"),
      );
      rmSync(join(shop.log, "broken"));
      assert.match(await ok(stage.skepIn(shop.folder, "up", "-d")), /Starting service \w+_app/);
      assert.deepEqual(await shop.settled(), ["app reaches db"]);
    },
  },
  podman: {
    title: "systemd leaves the scopes of Podman's containers to skepd, and its faults end no task",
    machines: { systems: ["prepared", "podman"] },
    async play(stage) {
      await restartsSkepd(await reboots(stage, stage.worker, QUICK), stage.worker);
      await stage.removeServices();
      await breaksPodman(stage);
    },
  },
};
