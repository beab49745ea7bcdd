/** An update does what it can, and its command says what has happened. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS } from "../../volumes/sequences/stage.ts";
import { startSkep } from "./background.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };
const LONG_ERROR =
  "echo 'Error: connect ECONNREFUSED'; seq 28 | sed 's/^/    at frame /'; echo; echo Node.js; exit 1";

export const OUTCOMES: Sequences = {
  "one-taken-back": {
    title: "a deploy names the service that Skep took back, and the error above its stack trace",
    async play(stage) {
      const project = (V: string, command: readonly string[]) => {
        const deploy = { update_config: { failure_action: "rollback" } };
        const api = { ...IDLE, deploy, environment: { V } };
        return stage.project("back", { services: { api, web: { ...api, command } } });
      };
      await ok(stage.skepIn(project("1", IDLE.command), "up"));
      const broken = project("2", ["sh", "-c", `sleep 2; ${LONG_ERROR}`]);
      const output = await refused(stage.skepIn(broken, "up"));
      assert.match(output, /Skep took back_web back.*\nback_api runs the new version/);
      assert.match(output, /\| Error: connect ECONNREFUSED/);
      assert.match(await ok(stage.skep("stack", "history", "back")), /Skep rolled back back_web/);
    },
  },

  "failed-migration": {
    title: "a failed migration has one headline, and does not fail a scaling",
    async play(stage) {
      const project = (V: string, script: string) => {
        const migrate = { image: BUSYBOX_IMAGE, command: ["sh", "-c", script] };
        const depends_on = { migrate: { condition: "service_completed_successfully" } };
        const web = { ...IDLE, environment: { V }, depends_on };
        return stage.project("mig", { services: { migrate, web } });
      };
      await ok(stage.skepIn(project("1", "true"), "up"));
      const folder = project("2", LONG_ERROR);
      assert.doesNotMatch(await refused(stage.skepIn(folder, "up")), /^problem: /m);
      const status = await refused(stage.skep("status"));
      assert.match(status, /^WARNING: mig_migrate has failed$/m);
      assert.match(status, /\| Error: connect ECONNREFUSED/);
      assert.match(
        await ok(stage.skepIn(folder, "scale", "web=3")),
        /update of mig_web still waits/,
      );
      assert.equal((await stage.containers("mig_web")).length, 3);
    },
  },

  "added-label": {
    title: "a label that is added meanwhile does not end the wait for a new variable",
    async play(stage) {
      const web = { ...IDLE, environment: { V: "$V" } };
      const folder = stage.project("lab", { services: { web } });
      await ok(stage.skepIn(folder, "env", "import", "/dev/null"));
      await ok(stage.skepIn(folder, "env", "set", "V=1"));
      await ok(stage.skepIn(folder, "up"));
      const set = startSkep(stage.manager, folder, "env", "set", "V=2");
      await set.printed(/· lab_web/);
      await ok(stage.skep("service", "update", "-d", "--label-add", "team=a", "lab_web"));
      await ok(set.ended);
      assert.equal(await stage.exec("lab_web", "echo $V"), "2");
    },
  },

  drained: {
    title: "a drained task stops after its successor's container is created",
    async play(stage) {
      await ok(stage.skepIn(stage.project("drained", { services: { web: IDLE } }), "up"));
      const old = await stage.container("drained_web");
      const set = (state: string) =>
        ok(stage.skep("node", "update", "--availability", state, old.host.name));
      await set("drain");
      const next = await eventually("the successor runs", SOON_MS, async () =>
        (await stage.containers("drained_web")).find(({ id }) => id !== old.id),
      );
      await set("active");
      const timeOf = async ({ host, id }, field: string) =>
        Date.parse(await host.engine("inspect", "-f", `{{${field}}}`, id));
      const endedMs = await timeOf(old, ".State.FinishedAt");
      assert.ok((await timeOf(next, ".Created")) < endedMs);
      assert.ok(endedMs < (await timeOf(next, ".State.StartedAt")));
    },
  },

  "node-off": {
    title: "a fix reaches the living replicas, and the deploy names the missing one",
    hosts: {},
    async play(stage) {
      const project = (V: string) => {
        const deploy = { replicas: 3, placement: { max_replicas_per_node: 1 } };
        return stage.project("off", { services: { web: { ...IDLE, deploy, environment: { V } } } });
      };
      await ok(stage.skepIn(project("1"), "up"));
      await stage.host(3).powerOff();
      await eventually("the node is down", SOON_MS, async () =>
        (await stage.manager.dockerOk("node", "ls")).includes("Down"),
      );
      const output = await refused(stage.skepIn(project("2"), "up", "--timeout", "25s"));
      assert.match(output, /replica \d is missing: .*Every running replica has the new version/);
      for (const { host, id } of await stage.containers("off_web"))
        assert.equal(await host.engine("exec", id, "sh", "-c", "echo $V"), "2");
    },
  },
};
