import { expect, test } from "vitest";
import {
  type NodeFacts,
  type NodeStep,
  planNode,
  type RenewalCause,
  restartDelayMs,
} from "./node-plan.ts";

const NOW = 1_000_000;
const LATER = NOW + 50_000;

const settledWorker: NodeFacts = {
  certified: "worker",
  desired: "worker",
  manager: "absent",
  restartAt: 0,
  managerMoved: false,
  raftState: false,
  localBackups: false,
  removedFromRaft: false,
  roleInDoubt: false,
  renewalAsked: false,
  renewalRuns: false,
  renewAt: LATER,
  renewNotBefore: 0,
  validFrom: 0,
  expiresAt: LATER + 1,
  superseded: false,
};
const settledManager: NodeFacts = {
  ...settledWorker,
  certified: "manager",
  desired: "manager",
  manager: "up",
  raftState: true,
};

const stop: NodeStep = { kind: "stop-manager" };
const forget: NodeStep = { kind: "forget-raft" };
const start = (how: "join" | "restart"): NodeStep => ({ kind: "start-manager", how });
const renew = (why: RenewalCause): NodeStep => ({ kind: "renew", why });

const rows: readonly [string, NodeFacts, Partial<NodeFacts>, NodeStep | undefined][] = [
  ["A superseded", settledManager, { superseded: true }, stop],
  [
    "A superseded: keeps its state, whatever the new cluster says",
    settledManager,
    { superseded: true, manager: "absent", certified: "worker", removedFromRaft: true, renewAt: 0 },
    undefined,
  ],
  ["G expired", settledManager, { expiresAt: NOW, manager: "absent" }, start("restart")],
  ["H expired", settledManager, { expiresAt: NOW, manager: "absent", raftState: false }, undefined],
  ["J expired manager", settledManager, { expiresAt: NOW }, renew("expired")],
  ["J manager, not valid yet", settledManager, { validFrom: NOW + 1 }, renew("expired")],
  ["K expired worker", settledWorker, { expiresAt: NOW, renewAt: 0 }, undefined],
  ["B removed, still runs", settledManager, { removedFromRaft: true }, stop],
  ["C removed, gone", settledManager, { removedFromRaft: true, manager: "absent" }, forget],
  ["C removed, crashed", settledManager, { removedFromRaft: true, manager: "resting" }, forget],
  [
    "C removed, on its way",
    settledManager,
    { removedFromRaft: true, manager: "stopping" },
    undefined,
  ],
  ["F moved", settledManager, { managerMoved: true }, stop],
  [
    "F moved, and stopped",
    settledManager,
    { managerMoved: true, manager: "absent" },
    start("restart"),
  ],
  ["D demoted by certificate", settledManager, { certified: "worker", desired: "worker" }, stop],
  ["D a worker's manager rests", settledWorker, { manager: "resting" }, stop],
  ["E a worker has backups left", settledWorker, { localBackups: true }, forget],
  ["K a manager keeps its backups", settledManager, { localBackups: true }, undefined],
  ["E demoted, Raft state left", settledWorker, { raftState: true }, forget],
  [
    "E promoted again, Raft state left: forget before asking",
    settledWorker,
    { raftState: true, desired: "manager" },
    forget,
  ],
  ["G after skepd's restart", settledManager, { manager: "absent" }, start("restart")],
  [
    "G though a renewal is due",
    settledManager,
    { manager: "absent", renewAt: 0 },
    start("restart"),
  ],
  ["H just certified", settledManager, { manager: "absent", raftState: false }, start("join")],
  [
    "H role in doubt",
    settledManager,
    { manager: "absent", raftState: false, roleInDoubt: true },
    renew("role"),
  ],
  ["I crashed, resting", settledManager, { manager: "resting", restartAt: NOW + 1 }, undefined],
  ["I crashed, rested", settledManager, { manager: "resting", restartAt: NOW }, start("restart")],
  ["J promoted", settledWorker, { desired: "manager" }, renew("role")],
  ["J demoted: runs on until certified", settledManager, { desired: "worker" }, renew("role")],
  [
    "J demoted, just asked",
    settledManager,
    { desired: "worker", renewNotBefore: NOW + 1 },
    undefined,
  ],
  ["J renewal runs already", settledWorker, { desired: "manager", renewalRuns: true }, undefined],
  ["J root changed", settledWorker, { renewalAsked: true }, renew("root")],
  ["J due", settledWorker, { renewAt: NOW }, renew("due")],
  [
    "J due, last attempt failed",
    settledWorker,
    { renewAt: NOW, renewNotBefore: NOW + 1 },
    undefined,
  ],
  ["K settled worker", settledWorker, {}, undefined],
  ["K settled manager", settledManager, {}, undefined],
  ["K manager starts", settledManager, { manager: "starting", raftState: false }, undefined],
];

test.each(rows)("%s", (_name, base, change, want) => {
  expect(planNode({ ...base, ...change }, NOW).step).toEqual(want);
});

test("wakes up for the next possible step, never in the past", () => {
  expect(planNode(settledWorker, NOW).wakeAt).toBe(LATER);
  const resting: NodeFacts = { ...settledManager, manager: "resting", restartAt: NOW + 7 };
  expect(planNode(resting, NOW).wakeAt).toBe(NOW + 7);
  const waits: NodeFacts = { ...settledManager, desired: "worker", renewNotBefore: NOW + 9 };
  expect(planNode(waits, NOW).wakeAt).toBe(NOW + 9);
  const runs: NodeFacts = { ...settledWorker, renewAt: 0, renewalRuns: true };
  expect(planNode(runs, NOW).wakeAt).toBe(runs.expiresAt);
});

test("restarts a crashed manager after 100 ms, doubling up to 10 s", () => {
  expect([1, 2, 3, 7, 8, 100].map(restartDelayMs)).toEqual([100, 200, 400, 6400, 10_000, 10_000]);
});
