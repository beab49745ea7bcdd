import { expect, test } from "vitest";
import { serviceState, worstTone } from "./service-state.ts";
import { liveService, liveTask } from "./testing.ts";

const problem = (kind, more = {}) => ({
  id: kind,
  kind,
  severity: "critical",
  services: [{ id: "s1", name: "web" }],
  consequences: [],
  evidence: {},
  startedMs: 5,
  ...more,
});
const runs = liveTask();
const failed = liveTask({ id: "t0", state: "failed", desired: "shutdown", sinceMs: 5 });
const done = liveTask({ id: "t2", state: "complete", desired: "complete", sinceMs: 9 });
const pending = liveTask({ id: "t3", state: "pending", node: "" });
const starting = liveTask({ id: "t4", state: "ready" });
const update = (state, canary) => ({ update: { state, canary, startedMs: 0, message: "" } });
const job = { mode: "replicated-job" };
const cron = { ...job, labels: { "skep.cron": "@daily" } };
const crashOfAnother = problem("crash-loop", { services: [{ id: "db" }, { id: "s1" }] });
const lostNode = problem("lost-node", { services: [], consequences: [{ service: "s1" }] });

test.each([
  ["Running good 1 of 1", {}, [failed, runs], []],
  ["Crashing critical 0 of 1", {}, [failed, runs], [problem("crash-loop")]],
  [
    "Crashing critical 1 of 2",
    { replicas: 2 },
    [failed, runs, { ...runs, slot: 2 }],
    [problem("crash-loop")],
  ],
  ["Crashing critical 0 of 1", {}, [failed, starting], [problem("crash-loop")]],
  ["Running good 1 of 1", {}, [runs], [problem("crash-loop", { services: [{ id: "s2" }] })]],
  ["Running warning 1 of 1", {}, [runs], [problem("failed-backup")]],
  ["Unhealthy critical 0 of 1", {}, [starting], [problem("crash-loop")]],
  ["Waiting warning 0 of 1", { waitsFor: "db" }, [pending], [crashOfAnother]],
  ["Unreachable critical 1 of 1", {}, [runs], [problem("edge")]],
  ["Update failed critical 0 of 1", update("paused"), [failed], [problem("update")]],
  ["Rolled back critical 1 of 1", update("rollback_completed"), [runs], [problem("update")]],
  ["Restarting warning 0 of 1", {}, [failed, starting], []],
  ["Starting busy 0 of 1", {}, [starting], []],
  ["Down critical 0 of 1", {}, [failed], []],
  ["Down critical 0 of 1", {}, [{ ...runs, outOfTouch: true }], []],
  ["Down critical 0 of 1", {}, [pending], [lostNode]],
  ["Running good 1 of 1", {}, [runs], [lostNode]],
  ["Degraded warning 1 of 2", { replicas: 2 }, [runs, pending], [problem("waiting-tasks")]],
  ["Waiting critical 0 of 1", {}, [pending], [problem("waiting-tasks")]],
  ["Waiting busy 0 of 1", { waitsFor: "db" }, [pending], []],
  ["Can't start critical 0 of 1", {}, [], [problem("rejected-tasks")]],
  ["Unhealthy critical 0 of 1", {}, [{ ...runs, unhealthy: true }], []],
  ["Exited idle 0 of 1", {}, [done], []],
  ["Stopped idle 0 of 0", { replicas: 0 }, [failed], []],
  ["Asleep idle 0 of 0", { replicas: 0, labels: { "skep.scale": "0-3" } }, [], []],
  ["Running good 1 of 1", { mode: "global", replicas: undefined }, [runs], []],
  ["Updating busy 1 of 1", update("updating"), [runs], []],
  ["Stuck critical 1 of 1", update("updating"), [runs], [problem("update")]],
  ["Paused warning 1 of 1", update("paused"), [runs], []],
  ["Canary busy 1 of 1", update("paused", "waiting"), [runs], []],
  ["Completed good", job, [failed, done], []],
  ["Running busy 1 of 1", job, [runs], []],
  ["Job failed warning", job, [failed], []],
  ["Scheduled good", { ...cron, nextRunMs: 99 }, [done], []],
  ["Paused idle", cron, [done], []],
])("%s (row %#)", (expected, fields, tasks, problems) => {
  const { word, tone, count } = serviceState(liveService(fields), tasks, problems);
  expect(`${word} ${tone} ${count}`.trim()).toBe(expected);
});

test("the worst tone stands for a group", () => {
  expect(worstTone(["idle", "good", "warning", "busy"])).toBe("warning");
  expect(worstTone([])).toBe("idle");
});
