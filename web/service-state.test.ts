import { expect, test } from "vitest";
import { HELD_REASON } from "../shared/domain/specs/migration-stage.ts";
import { serviceRow, standingOf, stateText, worstTone } from "./service-state.ts";
import { liveNode, liveService, liveTask } from "./testing.ts";

const problem = (kind, more = {}) => ({
  id: kind,
  title: kind,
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
const pending = liveTask({ id: "t3", state: "pending", node: "", message: "no suitable node" });
const starting = liveTask({ id: "t4", state: "ready" });
const update = (state, canary) => ({ update: { state, canary, startedMs: 0, message: "" } });
const job = { mode: "replicated-job" };
const cron = { ...job, labels: { "skep.cron": "@daily" } };
const steady = (steadyReplicas) => ({ services: [{ id: "s1", steadyReplicas }] });
const crashOfAnother = problem("crash-loop", { services: [{ id: "db" }, { id: "s1" }] });
const lostNode = problem("lost-node", { services: [], consequences: [{ service: "s1" }] });

const nodeOf = (id) => liveNode({ state: id === "lost" ? "down" : "ready" });

test.each([
  ["Healthy good 1 of 1", {}, [failed, runs], []],
  ["Down critical 0 of 1", {}, [failed, runs], [problem("crash-loop", steady(0))]],
  [
    "Degraded warning 1 of 2",
    { replicas: 2 },
    [failed, runs, { ...runs, slot: 2 }],
    [problem("crash-loop", { severity: "warning", ...steady(1) })],
  ],
  ["Healthy good 1 of 1", {}, [runs], [problem("crash-loop", { services: [{ id: "s2" }] })]],
  ["Healthy warning 1 of 1", {}, [runs], [problem("failed-backup")]],
  ["Down critical 0 of 1", { waitsFor: "waits for db" }, [pending], [crashOfAnother]],
  [
    "Down critical 1 of 1",
    {},
    [runs],
    [problem("edge"), problem("edge", { services: [{ id: "s1", isDown: true }] })],
  ],
  ["Degraded critical 1 of 1", {}, [runs], [problem("edge")]],
  ["Down critical 0 of 1", update("paused"), [failed], [problem("update")]],
  ["Healthy warning 1 of 1", update("rollback_completed"), [runs], [problem("update")]],
  ["Down critical 0 of 1", {}, [failed, starting], []],
  ["Starting busy 0 of 1", {}, [starting], []],
  ["Starting busy 0 of 1", {}, [], []],
  ["Down critical 0 of 1", {}, [{ ...runs, node: "lost" }], []],
  ["Down critical 0 of 1", {}, [pending], [lostNode]],
  ["Healthy good 1 of 1", {}, [runs], [lostNode]],
  ["Degraded warning 1 of 2", { replicas: 2 }, [runs, { ...pending, slot: 2 }], []],
  ["Starting busy 0 of 1", { waitsFor: "waits for db" }, [pending], []],
  ["Down critical 0 of 1", {}, [{ ...runs, unhealthy: true }], []],
  ["Ended warning 0 of 1", {}, [{ ...done, desired: "shutdown" }], []],
  ["Ended (completed) good", { role: "command" }, [{ ...done, desired: "shutdown" }], []],
  ["Asleep idle 0 of 0", { replicas: 0 }, [failed], []],
  ["Asleep idle", { role: "elsewhere", waitsFor: HELD_REASON }, [], []],
  ["Healthy good 1 of 1", { mode: "global", replicas: undefined }, [runs], []],
  ["Updating busy 1 of 1", update("updating"), [runs], []],
  ["Updating (rollback) busy 1 of 1", update("rollback_started"), [runs], []],
  ["Updating (paused) busy 1 of 1", update("paused"), [runs], []],
  ["Updating (canary) busy 1 of 1", update("paused", "waiting"), [runs], []],
  ["Ended (completed) good", job, [failed, done], []],
  ["Healthy good 1 of 1", job, [runs], []],
  ["Down critical 0 of 1", job, [failed], []],
  ["Asleep (scheduled) idle", { ...cron, nextRunMs: 99 }, [done], []],
  ["Asleep (paused) idle", cron, [done], []],
])("%s (row %#)", (expected, fields, tasks, problems) => {
  const row = serviceRow(standingOf(liveService(fields), tasks, nodeOf, false), nodeOf, problems);
  expect(`${stateText(row)} ${row.tone} ${row.count}`.trim()).toBe(expected);
});

test("the worst tone stands for a group", () => {
  expect(worstTone(["idle", "good", "warning", "busy"])).toBe("warning");
  expect(worstTone([])).toBe("idle");
});
