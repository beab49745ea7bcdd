/** No task stops before its successor can start. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const MISTYPED = "skep-test/busybox:lastest";
const SLEEP = ["sleep", "100000"];
const FAST = ["--stop-signal", "SIGKILL", "--update-monitor", "1s", "--rollback-monitor", "1s"];

function create(stage: Stage, name: string, ...flags: readonly string[]): Promise<string> {
  const command = ["service", "create", "-q", "--no-resolve-image", "--name", name];
  return ok(stage.manager.docker(...command, ...FAST, ...flags, BUSYBOX_IMAGE, ...SLEEP));
}

function update(stage: Stage, name: string, ...flags: readonly string[]) {
  return stage.manager.docker("service", "update", "-q", "--no-resolve-image", ...flags, name);
}

async function idsOf(stage: Stage, name: string): Promise<readonly string[]> {
  return (await stage.containers(name)).map(({ id }) => id);
}

/** Each update must fail with its reason. Neither it nor its rollback may replace a container. */
async function refuseAll(
  stage: Stage,
  name: string,
  faults: readonly (readonly [RegExp, ...string[]])[],
): Promise<void> {
  const before = await idsOf(stage, name);
  for (const [reason, ...flags] of faults) {
    assert.match(await refused(update(stage, name, ...flags)), reason);
    await ok(stage.manager.docker("service", "rollback", "-d", name));
    assert.deepEqual(await idsOf(stage, name), before, flags.join(" "));
  }
}

async function replaceAll(stage: Stage, name: string): Promise<void> {
  const before = await idsOf(stage, name);
  await ok(update(stage, name, "--force"));
  const fresh = (await idsOf(stage, name)).filter((id) => !before.includes(id));
  assert.equal(fresh.length, before.length);
}

const NO_IMAGE = [/No such image/, "--image", MISTYPED] as const;
const NO_PATH = [/\/no\/such/, "--mount-add", "type=bind,src=/no/such,dst=/x"] as const;

export const UPDATES: Sequences = {
  D7: {
    title: "a deploy with a mistyped tag fails, and the database keeps running",
    async play(stage) {
      const project = (image: string, more = {}): string => {
        const db = { image, command: SLEEP, init: true, volumes: ["rows:/data"], ...more };
        return stage.project("typo", { services: { db }, volumes: { rows: {} } });
      };
      await ok(stage.skepIn(project(BUSYBOX_IMAGE), "up"));
      await stage.exec("typo_db", "echo kept > /data/row");
      const before = await idsOf(stage, "typo_db");
      assert.match(await refused(stage.skepIn(project(MISTYPED), "up")), /lastest/);
      assert.deepEqual(await idsOf(stage, "typo_db"), before);
      const back = { deploy: { update_config: { failure_action: "rollback" } } };
      assert.match(await refused(stage.skepIn(project(MISTYPED, back), "up")), /lastest/);
      await ok(stage.skepIn(project(BUSYBOX_IMAGE), "up"));
      assert.deepEqual(await idsOf(stage, "typo_db"), before);
      await ok(stage.skepIn(project(BUSYBOX_IMAGE, { environment: { V: "2" } }), "up"));
      assert.equal(await stage.exec("typo_db", "echo $V $(cat /data/row)"), "2 kept");
    },
  },

  unprepared: {
    title: "an update whose task lacks its image, a mount, a device or a node stops nothing",
    async play(stage) {
      await create(stage, "lone", "--mount", "src=lone,dst=/data");
      const bound = "volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/no/disk";
      await refuseAll(stage, "lone", [
        NO_IMAGE,
        NO_PATH,
        [...NO_IMAGE, "--update-failure-action", "continue"],
        [/\/no\/disk/, "--mount-add", `src=unmounted,dst=/x,${bound}`],
        [/absent/, "--mount-add", "src=lone,dst=/x,volume-subpath=absent"],
        [/\/dev\/nothing/, "--label-add", "skep.device=/dev/nothing"],
      ]);
      const { host, id } = await stage.container("lone");
      const flags = ["--image", MISTYPED];
      assert.match(await refused(stage.skep("service", "update", ...flags, "lone")), /lastest/);
      await host.engine("kill", id);
      await eventually("the old spec runs again", SOON_MS, async () =>
        (await idsOf(stage, "lone")).some((one) => one !== id),
      );
    },
  },

  "crash-meanwhile": {
    title: "a crash during a hopeless update brings back the spec that worked",
    async play(stage) {
      await create(stage, "frail", "--mount", "src=frail,dst=/data", "--restart-delay", "1s");
      const { host, id } = await stage.container("frail");
      const failure = refused(update(stage, "frail", "--reserve-memory", "1000g"));
      await eventually("the update has begun", SOON_MS, async () =>
        /Pending/.test(await stage.manager.dockerOk("service", "ps", "frail")),
      );
      await host.engine("kill", id);
      assert.match(await failure, /paused/);
      await eventually("the old spec runs again", SOON_MS, async () =>
        (await idsOf(stage, "frail")).some((one) => one !== id),
      );
    },
  },

  outgoing: {
    title:
      "a global service's constraints and a job's update stop nothing for a spec that can't start",
    async play(stage) {
      const on = (host: string) => `node.hostname==${host}`;
      await create(stage, "each", "--mode", "global", "--constraint", on("host-1"));
      const to = (host: string) => ["--constraint-rm", on("host-1"), "--constraint-add", on(host)];
      await refuseAll(stage, "each", [
        [...NO_IMAGE, ...to("host-2")],
        [/no suitable node/, "--env-add", "A=1", ...to("typo")],
      ]);
      await ok(update(stage, "each", ...to("host-2")));
      assert.equal((await stage.container("each")).host.name, "host-2");

      const job = ["service", "create", "-d", "--no-resolve-image", "--mode", "replicated-job"];
      const flags = ["--name", "work", "--stop-signal", "SIGKILL", "--mount", "src=work,dst=/data"];
      await stage.manager.dockerOk(...job, ...flags, BUSYBOX_IMAGE, ...SLEEP);
      const { id } = await stage.container("work");
      assert.match(await refused(update(stage, "work", "--image", MISTYPED)), /No such image/);
      assert.deepEqual(await idsOf(stage, "work"), [id]);
      await ok(update(stage, "work", "--image", BUSYBOX_IMAGE, "--args", "true"));
      assert.deepEqual(await idsOf(stage, "work"), []);
    },
  },

  "own-room": {
    title: "a host port, a fixed address and a full network of the old task count as free",
    async play(stage) {
      const { manager } = stage;
      await create(stage, "agent", "--mode", "global", "-p", "mode=host,published=81,target=80");
      const network = ["network", "create", "-d", "overlay", "--subnet"];
      await manager.dockerOk(...network, "10.77.0.0/24", "fixed");
      await create(stage, "dns", "--network", "fixed", "--label", "skep.address=fixed=10.77.0.53");
      await manager.dockerOk(...network, "10.78.0.0/29", "tiny");
      const flags = ["--network", "tiny", "--endpoint-mode", "dnsrr", "--replicas", "4"];
      await create(stage, "full", ...flags, "--constraint", "node.hostname==host-2");
      for (const name of ["agent", "dns", "full"]) {
        await refuseAll(stage, name, [NO_IMAGE]);
        await replaceAll(stage, name);
      }
    },
  },
};
