import { setMaxListeners } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { ReportLoop } from "../../manager/dispatcher/report-loop.ts";
import { OrchestratorLoop } from "../../manager/orchestrator/orchestrator-loop.ts";
import { SchedulerLoop } from "../../manager/scheduler/scheduler-loop.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import type { Change } from "../../manager/store/types.ts";
import { MAX_OVERTAKES } from "../../manager/store/write-queue.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../lib/hand-clock.ts";
import { node, revision, service } from "../lib/objects.ts";

const COMMIT_MS = 5;
const LARGE = 3_000;

/** A leader in the middle of starting a large service. Its agents report RUNNING at once. */
async function busyLeader(backlog: Record<string, number> = { large: LARGE }) {
  const clock = new HandClock();
  const { store, consensus } = storeForTest({ clock });
  const create = (name: string, Replicas: number): Promise<void> => {
    const one = service(name, { Mode: { Replicated: { Replicas } } });
    return store.update(
      (tx) => {
        tx.create("service", one);
        tx.create("specRevision", revision(one));
      },
      undefined,
      true,
    );
  };
  await store.update((tx) => {
    for (let at = 0; at < 50; at++) tx.create("node", node(`n${at}`));
  });
  await Promise.all(Object.entries(backlog).map(([name, replicas]) => create(name, replicas)));
  const propose = consensus.propose.bind(consensus);
  const state = { refusals: 0 };
  consensus.propose = async (data) => {
    await new Promise<void>((resolve) => clock.after(COMMIT_MS, resolve));
    if (state.refusals > 0 && data.length < 1_000) {
      state.refusals--;
      throw new Error("the disk is full");
    }
    return propose(data);
  };
  const lead = new AbortController();
  setMaxListeners(0, lead.signal);
  onTestFinished(() => lead.abort());
  const options = { store, clock, logger: silentLogger, rng: seededRng(1) };
  const reports = new ReportLoop({ ...options, onWritten() {}, complain() {} }, lead.signal);
  const report = ({ id: taskId, nodeId }: Task): void => {
    const status = { state: "running", timestampMs: clock.now(), message: "" } as const;
    reports.statuses({ nodeId, session: nodeId, seq: 1, updates: [{ taskId, status }] });
  };
  const entries: (readonly Change[])[] = [];
  store.watch(
    () => undefined,
    ({ changes }) => {
      entries.push(changes);
      reports.noteChanges(changes);
      for (const { table, after } of changes) {
        if (table === "task" && after?.status.state === "assigned") report(after);
      }
    },
  );
  const scheduler = new SchedulerLoop(options);
  new OrchestratorLoop({ ...options, scheduler }).start(lead.signal);
  scheduler.start(lead.signal);
  await clock.advance(4 * COMMIT_MS + 1);
  const states = (name: string): readonly string[] =>
    store.view((tx) => tx.by("task", "service", service(name).id).map((one) => one.status.state));
  return { clock, create, entries, state, states };
}

test("a small service runs after three writes and the one that was under way", async () => {
  const { clock, create, entries, states } = await busyLeader();
  const before = entries.length;
  void create("small", 2);
  await clock.advance(4 * COMMIT_MS);
  expect(states("small")).toEqual(["running", "running"]);
  expect(entries.slice(before + 1, before + 3).map(({ length }) => length)).toEqual([2, 2]);
  expect(states("large").length).toBeLessThan(LARGE);
  await clock.advance(1_000);
  expect(states("large")).toEqual(Array(LARGE).fill("running"));
  expect(states("small")).toHaveLength(2);
});

test("a service of one replica overtakes a backlog of services that are small too", async () => {
  const names = Array.from({ length: 150 }, (_, at) => `s${at}`);
  const { clock, create, states } = await busyLeader(Object.fromEntries(names.map((n) => [n, 20])));
  void create("single", 1);
  await clock.advance(5 * COMMIT_MS);
  expect(states("single")).toEqual(["running"]);
  expect(names.flatMap(states).length).toBeLessThan(LARGE);
});

test("an endless stream of small services holds a large one back only for a while", async () => {
  const { clock, create, states } = await busyLeader();
  const before = states("large").length;
  for (let ms = 0; ms < 3 * MAX_OVERTAKES * COMMIT_MS; ms += COMMIT_MS) {
    void create(`small-${ms}`, 1);
    await clock.advance(COMMIT_MS);
  }
  expect(states("large").length).toBeGreaterThan(before);
});

test("a small service gets exactly its tasks although the write that overtakes fails", async () => {
  const { clock, create, state, states } = await busyLeader();
  void create("small", 2);
  await clock.advance(2 * COMMIT_MS);
  state.refusals = 1;
  await clock.advance(2_000);
  expect([state.refusals, states("small")]).toEqual([0, ["running", "running"]]);
});
