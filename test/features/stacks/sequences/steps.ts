/** A migration ends by itself. */
import assert from "node:assert/strict";
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { condaProgram } from "../../../lib/hosts/conda.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { startSkep } from "./background.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };
const QUICK = { update_config: { monitor: "1s" } };
const HELD = /an earlier attempt of \S+ still runs.*--end-steps/;

/** The migrations of a stack write to one file. Each runs until the test lets it end. */
class Journal {
  readonly #folder: string;

  constructor(stage: Stage, stack: string) {
    this.#folder = join(stage.hosts.folder, `${stack}-journal`);
    mkdirSync(this.#folder);
    appendFileSync(join(this.#folder, "lines"), "");
  }

  migration(version: string) {
    const script = [
      `trap 'echo killed ${version} >> /j/lines; exit 1' TERM`,
      `echo begin ${version} >> /j/lines`,
      `until [ -e /j/${version} ]; do sleep 0.2; done`,
      `echo end ${version} >> /j/lines`,
    ];
    const volumes = [{ type: "bind", source: this.#folder, target: "/j" }];
    return { image: BUSYBOX_IMAGE, command: ["sh", "-c", script.join("; ")], volumes };
  }

  get lines(): readonly string[] {
    return readFileSync(join(this.#folder, "lines"), "utf8").split("\n").filter(Boolean);
  }

  async has(line: string): Promise<void> {
    await eventually(`the journal has "${line}"`, 3 * SOON_MS, () => this.lines.includes(line));
  }

  letEnd(...versions: readonly string[]): void {
    for (const version of versions) writeFileSync(join(this.#folder, version), "");
  }
}

function oneOff(stage: Stage, journal: Journal, name: string, version: string, step = "migrate") {
  const after = (service: string, condition: string) => ({
    depends_on: { [service]: { condition: `service_${condition}` } },
  });
  const own = { environment: { V: version }, deploy: QUICK };
  const services = {
    db: { ...IDLE, ...own },
    [step]: { ...journal.migration(version), ...after("db", "started") },
    web: { ...IDLE, ...own, ...after(step, "completed_successfully") },
  };
  return stage.project(`${name}-${version}`, { name, services });
}

export const STEPS: Sequences = {
  P4: {
    title: "a migration ends by itself, and then the last version's runs, under another name",
    async play(stage) {
      const journal = new Journal(stage, "p4");
      await ok(stage.skepIn(oneOff(stage, journal, "p4", "v1"), "up", "-d"));
      await journal.has("begin v1");
      const db = await stage.container("p4_db");
      const second = startSkep(stage.manager, oneOff(stage, journal, "p4", "v2"), "up");
      await second.printed(HELD);
      await second.kill();
      assert.match(await ok(stage.skep("why", "p4_db")), HELD);
      const renamed = oneOff(stage, journal, "p4", "v3", "schema");
      const late = await refused(stage.skepIn(renamed, "up", "--prune", "--timeout", "3s"));
      assert.match(late, /is not up after 3 s[\s\S]*--end-steps/);
      const third = startSkep(stage.manager, renamed, "up", "--prune");
      await third.printed(HELD);
      assert.equal((await stage.container("p4_db")).id, db.id);
      journal.letEnd("v1", "v3");
      await ok(third.ended);
      assert.deepEqual(journal.lines, ["begin v1", "end v1", "begin v3", "end v3"]);
      assert.equal(await stage.exec("p4_db", "echo $V"), "v3");
      assert.doesNotMatch(await ok(stage.skep("service", "ls")), /p4_migrate/);
    },
  },
  "P4-pre-start": {
    title: "a rollback waits for a step of pre_start, unless --end-steps ends it",
    // Only a newer Compose knows `pre_start`, and the other sequences keep the usual one.
    hosts: {},
    async play(stage) {
      const plugin = stage.manager.file("/root/.docker/cli-plugins/docker-compose");
      cpSync(condaProgram("compose-5"), plugin, { dereference: true });
      const journal = new Journal(stage, "pre");
      const project = (version: string) => {
        const { volumes, command } = journal.migration(version);
        const web = { ...IDLE, volumes, deploy: QUICK, pre_start: [{ command }] };
        return stage.project(`pre-${version}`, { name: "pre", services: { web } });
      };
      journal.letEnd("v1");
      await ok(stage.skepIn(project("v1"), "up"));
      await ok(stage.skepIn(project("v2"), "up", "-d"));
      await journal.has("begin v2");
      const back = startSkep(stage.manager, "/", "stack", "rollback", "pre");
      await back.printed(HELD);
      journal.letEnd("v2");
      await ok(back.ended);
      await ok(stage.skepIn(project("v3"), "up", "-d"));
      await journal.has("begin v3");
      assert.match(await ok(stage.skepIn(project("v4"), "up", "-d")), /waits for it.*--end-steps/);
      await eventually("the status names the flag", 90_000, async () =>
        /skep stack rollback pre --end-steps/.test((await stage.skep("status")).stdout),
      );
      await ok(stage.skep("stack", "rollback", "pre", "--to", "1", "--end-steps"));
      const whole = ["begin v1", "end v1", "begin v2", "end v2"];
      assert.deepEqual(journal.lines, [...whole, "begin v3", "killed v3"]);
    },
  },
  P5: {
    title: "a killed `skep run` ends its task, and a second run is told of the first",
    async play(stage) {
      const migrate = { image: BUSYBOX_IMAGE, profiles: ["tools"], stop_grace_period: "5s" };
      const folder = stage.project("p5", { name: "p5", services: { web: IDLE, migrate } });
      const run = (script: string) => ["run", "migrate", "sh", "-c", script];
      const runs = () => stage.manager.dockerOk("service", "ls", "-q", "-f", "label=skep.run");
      for (const _ of [1, 2, 3]) {
        const first = startSkep(stage.manager, folder, ...run("echo up; sleep 1d"));
        await first.printed(/^up$/m);
        await first.kill();
        await eventually("the run is removed", 10_000, async () => (await runs()) === "");
      }
      const name = (
        await stage.skepIn(folder, "run", "-d", "migrate", "sleep", "1d")
      ).stdout.trim();
      const second = await ok(stage.skepIn(folder, ...run("true")));
      assert.match(second, new RegExp(`another run of p5_migrate, ${name}, still runs`));
    },
  },
  P12: {
    title: "`skep start` returns after a new secret has replaced a waiting task",
    async play(stage) {
      const data = join(stage.hosts.folder, "p12-key");
      const project = (version: string) => {
        const healthcheck = { test: "test -e /tmp/up", interval: "1s", start_period: "60s" };
        const command = ["sh", "-c", "sleep 6; touch /tmp/up; exec sleep 1d"];
        const web = {
          ...{ ...IDLE, deploy: QUICK, environment: { V: version }, secrets: ["key"] },
          depends_on: { db: { condition: "service_healthy" } },
        };
        const services = { db: { ...IDLE, command, healthcheck }, web };
        return stage.project("p12", { name: "p12", services, secrets: { key: { file: data } } });
      };
      writeFileSync(data, "one");
      await ok(stage.skepIn(project("v1"), "up"));
      const folder = project("v2");
      await ok(stage.skepIn(folder, "up"));
      await ok(stage.skep("stack", "rollback", "p12"));
      writeFileSync(data, "two");
      await ok(stage.skep("secret", "set", "p12_key", data));
      await ok(stage.skepIn(folder, "stop"));
      await ok(stage.skepIn(folder, "start", "--timeout", "60s"));
      assert.equal(await stage.exec("p12_web", "cat /run/secrets/key"), "two");
      assert.doesNotMatch(await ok(stage.skep("service", "ps", "p12_web")), /waits for/);
    },
  },
};
