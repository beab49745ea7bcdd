/** A deploy succeeds only with its own version, and never overwrites a later one. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CommandResult, SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";
import { Background, startSkep } from "./background.ts";
import { BUILT, builtProject, contentOf } from "./built-project.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };
const LATER = /service \w+_web: a deploy by .+ that began later has asked for something else/;

/** Starts `skep up -d`, and holds it at its build. Returns the function that lets it go on. */
async function slowUp(stage: Stage, folder: string): Promise<() => Promise<CommandResult>> {
  const bin = mkdtempSync(join(stage.hosts.folder, "bin-"));
  const docker = `#!/bin/sh
case " $* " in *" build "*) touch ${bin}/builds; until [ -e ${bin}/go ]; do sleep 0.1; done ;; esac
PATH=\${PATH#*:} exec docker "$@"
`;
  writeFileSync(join(bin, "docker"), docker, { mode: 0o755 });
  const { enter, host } = stage.manager;
  const withBin = ["sh", "-c", `PATH=${bin}:$PATH exec "$@"`, "sh"];
  const up = new Background(enter, folder, [
    ...withBin,
    process.execPath,
    SKEP,
    "-H",
    host,
    "up",
    "-d",
  ]);
  await eventually("the deploy builds", 120_000, async () => {
    assert.ok(up.isRunning, up.output);
    return existsSync(join(bin, "builds"));
  });
  return () => {
    writeFileSync(join(bin, "go"), "");
    return up.ended;
  };
}

export const ORDER: Sequences = {
  P2: {
    title: "a slow deploy does not undo a later one, unless both want the same",
    async play(stage) {
      const [v1, v2] = ["v1", "v2"].map((content) => builtProject(stage, "slow", content));
      const [older, same] = [await slowUp(stage, v1), await slowUp(stage, v2)];
      const other = builtProject(stage, "slow", "api", { compose: { services: { api: BUILT } } });
      const beside = await slowUp(stage, other);
      await ok(stage.skepIn(v2, "up", "-d"));
      assert.match(await refused(older()), LATER);
      assert.doesNotMatch(await ok(same()), /Updating/);
      assert.match(await ok(beside()), /Creating service slow_api/);

      const overtaken = await slowUp(stage, v1);
      assert.doesNotMatch(await ok(stage.skepIn(v2, "up")), /Updating/);
      assert.match(await refused(overtaken()), LATER);
      assert.doesNotMatch(await ok(stage.skepIn(v2, "up", "--no-build")), /Updating/);
      assert.equal(await contentOf(stage, "slow_web"), "v2");
    },
  },

  "later-scale": {
    title: "a slow deploy keeps a later scaling",
    async play(stage) {
      await ok(stage.skepIn(builtProject(stage, "scaled", "v1"), "up", "-d"));
      const slow = await slowUp(stage, builtProject(stage, "scaled", "v2"));
      await ok(stage.manager.docker("service", "scale", "-d", "scaled_web=2"));
      await ok(slow());
      assert.match(await ok(stage.skep("service", "ls")), /scaled_web +replicated +\d\/2/);
    },
  },

  "kept-count": {
    title:
      "a count that was set by hand stays through each client's deploy, unless its file has one",
    async play(stage) {
      const file = (V: string, deploy = {}): string =>
        stage.project("counted", { services: { web: { ...IDLE, environment: { V }, deploy } } });
      const stock = (folder: string) =>
        stage.manager.docker(
          "stack",
          "deploy",
          "-d",
          "--resolve-image=never",
          "-c",
          join(folder, "compose.yaml"),
          "counted",
        );
      const count = () => ok(stage.skep("service", "ls", "--filter=name=counted_web"));
      await ok(stage.skepIn(file("1"), "up"));
      await ok(stage.skepIn(file("1"), "scale", "web=3"));
      await ok(stage.skepIn(file("1"), "diff", "--exit-code"));
      await ok(stage.skepIn(file("2"), "up"));
      assert.match(await count(), / 3\/3/);
      await ok(stock(file("3")));
      assert.match(await count(), /\d\/3/);
      const byDocker = await stock(file("3", { replicas: 2 }));
      assert.match(byDocker.stdout + byDocker.stderr, /file's 2 replaces the present count of 3/);
      await ok(stage.manager.docker("service", "scale", "-d", "counted_web=4"));
      const bySkep = await stage.skepIn(file("3", { replicas: 2 }), "up");
      assert.match(bySkep.stdout + bySkep.stderr, /file's 2 replaces the present count of 4/);
      assert.match(await count(), / 2\/2/);
    },
  },

  "hung-run": {
    title: "a scheduled run that hangs is a problem, and a deploy with a time limit stops it",
    async play(stage) {
      const file = (more = {}): string => {
        const deploy = { mode: "replicated-job", labels: { "skep.cron": "@every 5s", ...more } };
        return stage.project("hung", { services: { sweep: { ...IDLE, deploy } } });
      };
      const says = (text: string) =>
        eventually(text, 40_000, async () => (await stage.skep("status")).stdout.includes(text));
      await ok(stage.skepIn(file(), "up"));
      await says("hung_sweep has a run that blocks the next ones");
      const { id } = await stage.container("hung_sweep");
      await ok(stage.skepIn(file({ "skep.cron.timeout": "10s" }), "up", "-d"));
      await says("hung_sweep has timed out in its last run");
      assert.match(await ok(stage.skep("cron", "history", "hung_sweep")), /timed-out/);
      await eventually("the run's container has stopped", 20_000, async () =>
        (await stage.containers("hung_sweep")).every((one) => one.id !== id),
      );
    },
  },

  "later-down": {
    title: "a slow deploy does not undo a later rollback or a later down",
    async play(stage) {
      const folder = builtProject(stage, "undone", "v1");
      await ok(stage.skepIn(folder, "up", "-d"));
      await ok(stage.skep("service", "scale", "-d", "undone_web=0"));
      const next = builtProject(stage, "undone", "v2");
      const beforeRollback = await slowUp(stage, next);
      await ok(stage.skep("stack", "rollback", "-d", "--to", "1", "undone"));
      assert.match(await refused(beforeRollback()), /a rollback by .+ that began later/);
      const beforeDown = await slowUp(stage, folder);
      await ok(stage.skepIn(folder, "down", "--yes"));
      assert.match(await refused(beforeDown()), /a removal by .+ that began later/);
      await ok(stage.skepIn(folder, "up", "-d"));
    },
  },

  P3: {
    title: "a wait fails if another version replaces its own, and names that version",
    async play(stage) {
      const project = (name: string, services: object): string =>
        stage.project(`waits-${name}`, { name: "waits", services });
      const healthcheck = { test: ["CMD", "false"], interval: "1s", start_period: "1h" };
      const sick = project("sick", { web: { ...IDLE, healthcheck } });
      const good = project("good", { web: IDLE });
      await ok(stage.skepIn(good, "up", "-d"));
      const replacedBy = async (replace: () => Promise<unknown>): Promise<string> => {
        const waiting = startSkep(stage.manager, sick, "up");
        await waiting.printed(/· waits_web/, 120_000);
        await replace();
        const { code, stdout, stderr } = await waiting.ended;
        assert.equal(code, 5, stdout + stderr);
        return stderr;
      };
      const byDeploy = await replacedBy(async () => {
        await ok(stage.skepIn(sick, "up", "-d"));
        await ok(stage.skepIn(project("other", { api: IDLE }), "up", "-d"));
        await ok(stage.skepIn(good, "up", "-d"));
      });
      assert.match(byDeploy, /replaced by version 4: deploy, by /);
      const byRollback = await replacedBy(() => ok(stage.skep("stack", "rollback", "waits")));
      assert.match(byRollback, /replaced by version 6: rollback to version \d/);
      const update = ["service", "update", "-d", "--no-healthcheck", "waits_web"];
      const byUpdate = await replacedBy(() => stage.manager.dockerOk(...update));
      assert.match(byUpdate, /replaced by version 8: changed by other commands/);
    },
  },

  "new-leader": {
    title: "the order of deploys outlasts a change of leader",
    hosts: { managers: 3 },
    async play(stage) {
      const [v1, v2, v3] = ["v1", "v2", "v3"].map((content) => builtProject(stage, "led", content));
      const [first, second] = [await slowUp(stage, v1), await slowUp(stage, v2)];
      await ok(second());
      const leader = await stage.hosts.leader();
      await leader.stop();
      await leader.start();
      await stage.ready();
      assert.match(await refused(first()), LATER);
      await ok(stage.skepIn(v3, "up"));
      assert.equal(await contentOf(stage, "led_web"), "v3");
    },
  },
};
