import { beforeEach, expect, test } from "vitest";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node, task } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { Incoming } from "./incoming-loop.ts";
import { ReportLoop } from "./report-loop.ts";
import type { DispatcherSession } from "./session-loop.ts";

const [n1, n2] = ["n1" as NodeId, "n2" as NodeId];
const TIMEOUT_MS = 3_000;

let clock: HandClock;
let store: ReturnType<typeof storeForTest>["store"];
let incoming: Incoming;
let reports: ReportLoop;
let warnings: string[];
let pauses: string[];

function session(nodeId: NodeId): DispatcherSession {
  const note = (what: string) => () => void pauses.push(`${nodeId} ${what} ${clock.now()}`);
  const faked = {
    nodeId,
    id: nodeId,
    batchCame: () => {},
    pause: note("pause"),
    resume: note("resume"),
  };
  return faked as unknown as DispatcherSession;
}

beforeEach(async () => {
  clock = new HandClock();
  store = storeForTest({ clock }).store;
  [warnings, pauses] = [[], []];
  const warn = ({ reason }: { reason?: string }): void => void warnings.push(reason ?? "");
  const silent = { debug: () => {}, info: () => {}, error: () => {} };
  const logger = { ...silent, warn, child: () => logger };
  const common = { store, clock, logger };
  const complain = (id: NodeId, reason: string): void => incoming.complain(id, reason);
  reports = new ReportLoop(
    { ...common, onWritten: () => {}, complain },
    new AbortController().signal,
  );
  incoming = new Incoming({
    ...common,
    reports,
    telemetry: { recordUsage: () => {}, recordHealth: () => {} },
    onSlowed: () => {},
    timeoutMs: () => TIMEOUT_MS,
  });
  await store.update((tx) => {
    for (const id of [n1, n2]) tx.create("node", node(id));
    for (const id of [n1, n2])
      tx.create("task", task(`of-${id}`, "web", { nodeId: id, state: "running" }));
  });
});

const statuses = (taskId: string, count: number) => ({
  statuses: {
    updates: Array(count).fill({ taskId, status: { state: 704, message: "x".repeat(500) } }),
  },
});

test("pauses only the node that sends too much, at most until its timeout", async () => {
  const start = clock.now();
  for (let i = 0; i < 12; i++) incoming.take(session(n1), statuses("of-n1", 1_000));
  incoming.take(session(n2), statuses("of-n2", 10));
  expect(pauses.length).toBeGreaterThan(0);
  expect(pauses.every((pause) => pause.startsWith("n1 pause"))).toBe(true);
  await clock.advance(TIMEOUT_MS);
  expect(pauses.at(-1)).toBe(`n1 resume ${start + TIMEOUT_MS}`);
  expect(warnings).toEqual(["sends more than the managers accept, and is slowed down"]);
});

test("refuses a node that reconnects too often", () => {
  const connect = (): unknown => incoming.hello(n1, {}, "10.0.0.1:1");
  let refused: unknown;
  for (let i = 0; i < 100 && refused === undefined; i++) {
    try {
      connect();
    } catch (error) {
      refused = error;
    }
  }
  expect(refused).toMatchObject({ code: "RESOURCE_EXHAUSTED" });
  expect(incoming.hello(n2, {}, "10.0.0.2:1")).toEqual({ addresses: { addr: "10.0.0.2" } });
});

test("limits how often a node can have its tasks rescheduled", () => {
  let times = 0;
  const shutDown = (): void => {
    incoming.hello(n1, {}, "10.0.0.1:1");
    incoming.take(session(n1), { stopping: { tasksRunOn: false } });
    times++;
    shutDown();
  };
  expect(shutDown).toThrow("sends more than the managers accept");
  expect(times).toBeLessThan(6);
});

test("marks a node with an invalid address down and logs the reason once", async () => {
  for (let i = 0; i < 5; i++) {
    const advertiseAddr = `x${i}`;
    expect(() => incoming.hello(n1, { advertiseAddr }, "10.0.0.1:1")).toThrow("advertise_addr");
  }
  await clock.advance(100);
  const status = store.view((tx) => tx.get("node", n1))?.status;
  expect(status).toMatchObject({
    state: "down",
    message: expect.stringMatching(/^advertise_addr: "x4"/),
  });
  expect(warnings).toEqual([expect.stringMatching(/^advertise_addr: "x0"/)]);
});

test("accepts statuses only for the node's own tasks", async () => {
  const failed = { state: 704, timestampMs: 1, message: "lies" };
  const updates = ["of-n1", "of-n2"].map((taskId) => ({ taskId, status: failed }));
  incoming.take(session(n1), { statuses: { updates } });
  await clock.advance(100);
  const states = ["of-n1", "of-n2"].map(
    (id) => store.view((tx) => tx.get("task", id as TaskId))?.status.state,
  );
  expect(states).toEqual(["failed", "running"]);
});

test("writes other nodes' updates when one node's update cannot be written", async () => {
  const at = clock.now();
  const down = { state: "down", message: "heartbeat failure", at } as const;
  const { description } = node(n1, { engineLabels: { label: "x".repeat(9 << 20) } });
  reports.node(n1, { ...(description && { description }), state: down });
  reports.node(n2, { state: down });
  await clock.advance(100);
  const states = [n1, n2].map((id) => store.view((tx) => tx.get("node", id))?.status.state);
  expect(states).toEqual(["ready", "down"]);
  expect(warnings).toEqual([expect.stringContaining("node states cannot be written")]);
});
