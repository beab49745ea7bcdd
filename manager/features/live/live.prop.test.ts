import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { TASK_STATES, type TaskState } from "../../../shared/domain/task-state.ts";
import { applyChanges, emptyMaps, liveState } from "../../../shared/features/live/live-tables.ts";
import type { LiveState } from "../../../shared/features/live/protocol.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { node, service, task } from "../../../test/lib/objects.ts";
import { SERVICE_LABELS } from "../../process/features.ts";
import { storeForTest } from "../../store/testing.ts";
import type { WriteTx } from "../../store/types.ts";
import type { LiveBatch } from "./feed-messages.ts";
import type { LiveLoop } from "./live-loop.ts";
import { liveTask, projectChanges } from "./projection.ts";
import { batchOf, loopForTest, projectState, sendState } from "./testing.ts";

type Write =
  | { readonly kind: "task"; readonly id: string; readonly state: TaskState; readonly err: string }
  | { readonly kind: "move"; readonly id: string; readonly node: string }
  | { readonly kind: "withdraw"; readonly id: string; readonly message: string }
  | { readonly kind: "service"; readonly id: string; readonly replicas: number }
  | { readonly kind: "node"; readonly id: string; readonly state: "ready" | "down" }
  | { readonly kind: "remove"; readonly id: string; readonly table: "task" | "service" | "node" };

const id = fc.constantFrom("a", "b", "c", "d");
const write: fc.Arbitrary<Write> = fc.oneof(
  fc.record({
    kind: fc.constant("task" as const),
    id,
    state: fc.constantFrom(...(Object.keys(TASK_STATES) as TaskState[])),
    err: fc.constantFrom("", "no suitable node", "task: non-zero exit (1)"),
  }),
  fc.record({ kind: fc.constant("move" as const), id, node: id }),
  fc.record({
    kind: fc.constant("withdraw" as const),
    id,
    message: fc.constantFrom("", "interrupted"),
  }),
  fc.record({ kind: fc.constant("service" as const), id, replicas: fc.nat({ max: 3 }) }),
  fc.record({
    kind: fc.constant("node" as const),
    id,
    state: fc.constantFrom("ready" as const, "down" as const),
  }),
  fc.record({
    kind: fc.constant("remove" as const),
    id,
    table: fc.constantFrom("task" as const, "service" as const, "node" as const),
  }),
);

/** Ids are never used again. */
class Names {
  readonly #removed = new Map<string, number>();

  of<Id extends string>(table: string, name: string): Id {
    return `${name}${this.#removed.get(table + name) ?? ""}` as Id;
  }

  remove(table: string, name: string): void {
    this.#removed.set(table + name, (this.#removed.get(table + name) ?? 0) + 1);
  }
}

/** Creates what is missing. */
function play(tx: WriteTx, step: Write, now: number, names: Names): void {
  const taskId = names.of<TaskId>("task", step.id);
  const known = tx.get("task", taskId);
  switch (step.kind) {
    case "task": {
      const { state, err } = step;
      const exitCode = state === "failed" ? 1 : 0;
      const container = { containerId: "c", pid: 1, exitCode };
      const status = { state, err, timestampMs: now, message: "", container };
      if (known === undefined) tx.create("task", { ...task(taskId, "a"), status });
      else tx.update("task", { ...known, status });
      return;
    }
    case "move":
      if (known) tx.update("task", { ...known, nodeId: names.of("node", step.node) });
      return;
    case "withdraw": {
      const status = { ...known?.status, withdrawn: true, message: step.message };
      if (known) tx.update("task", { ...known, status });
      return;
    }
    case "service": {
      const spec = { Mode: { Replicated: { Replicas: step.replicas } } };
      const after = service(names.of("service", step.id), spec);
      const before = tx.get("service", after.id);
      if (before === undefined) tx.create("service", after);
      else tx.update("service", { ...after, meta: before.meta });
      return;
    }
    case "node": {
      const after = node(names.of("node", step.id), { state: step.state });
      const before = tx.get("node", after.id);
      if (before === undefined) tx.create("node", after);
      else tx.update("node", { ...after, meta: before.meta });
      return;
    }
    case "remove": {
      const id = names.of<string>(step.table, step.id);
      if (tx.get(step.table, id as never) === undefined) return;
      tx.remove(step.table, id);
      names.remove(step.table, step.id);
    }
  }
}

test("the state with all patches is the state projected from scratch", async () => {
  const entries = fc.array(fc.array(write, { minLength: 1, maxLength: 4 }), { maxLength: 12 });
  await fc.assert(
    fc.property(entries, async (all) => {
      const { store } = storeForTest();
      const names = new Names();
      const maps = emptyMaps();
      store.watch(
        () => undefined,
        ({ changes }) => applyChanges(maps, projectChanges(changes, SERVICE_LABELS)),
      );
      for (const [at, steps] of all.entries()) {
        await store.update((tx) => {
          for (const step of steps) play(tx, step, at, names);
        });
        expect(liveState(maps)).toEqual(store.view(projectState));
      }
    }),
  );
});

interface Recorded {
  readonly batch: LiveBatch;
  readonly state: LiveState;
}

/** What a manager's process does: its timers end with it. */
class Process {
  readonly clock: Clock;
  #isAlive = true;

  constructor(clock: Clock) {
    this.clock = {
      now: () => clock.now(),
      after: (delayMs, fire) => clock.after(delayMs, () => this.#isAlive && fire()),
    };
  }

  kill(): void {
    this.#isAlive = false;
  }
}

type Entry = typeof entry extends fc.Arbitrary<infer T> ? T : never;
const entry = fc.record({
  steps: fc.array(write, { minLength: 1, maxLength: 3 }),
  /** Entries within 200 ms may share a line. */
  thenMs: fc.constantFrom(0, 30, 250, 3_000, 20_000),
  end: fc.constantFrom("no", "no", "no", "stop", "kill"),
  /** Entries that the manager gets late. */
  awayFor: fc.nat({ max: 3 }),
  /** The log is replayed from an older snapshot. */
  replayed: fc.nat({ max: 6 }),
});

/** Each manager sees the others for itself. */
function withoutReachability(state: LiveState | undefined): LiveState | undefined {
  const nodes = state?.nodes.map(({ reachability: _, ...rest }) => rest);
  return state && { ...state, nodes: nodes ?? [] };
}

test("the history at a time is the state at that time, whatever restarted and came late", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-history-"));
  let run = 0;
  const record = async (entries: readonly Entry[]): Promise<void> => {
    const clock = new HandClock();
    const { store } = storeForTest({ clock });
    const names = new Names();
    const all: Recorded[] = [];
    store.watch(
      () => undefined,
      (batch) => all.push({ batch: batchOf(batch), state: store.view(projectState) }),
    );
    const askUsage = async (): Promise<Uint8Array> => Buffer.from('{"nodes":{},"services":{}}');
    const options = { folder: join(folder, String(run++)), askUsage };
    const start = (snapshotAt: number): readonly [Process, LiveLoop] => {
      const process = new Process(clock);
      const { loop } = loopForTest({ ...options, clock: process.clock });
      const snapshot = all[snapshotAt - 1];
      if (snapshot !== undefined) sendState(loop, snapshot.batch, snapshot.state);
      // It hears from the others before it gets what it missed.
      const seen = { leader: "a", term: 1, reachable: { a: true }, isBehind: false };
      loop.handle({ kind: "managers", seen });
      const late = all.slice(Math.max(0, snapshotAt)).map(({ batch }) => batch);
      loop.handle({ kind: "batches", batches: late });
      return [process, loop];
    };
    let [process, loop] = start(0);
    let away = 0;
    let snapshotAt = 0;
    for (const { steps, thenMs, end, awayFor, replayed } of entries) {
      const before = all.length;
      await store.update((tx) => {
        for (const step of steps) play(tx, step, clock.now(), names);
      });
      if (away === 0) {
        const batches = all.slice(before).map(({ batch }) => batch);
        loop.handle({ kind: "batches", batches });
      }
      await clock.advance(thenMs);
      if (away > 0) {
        away--;
        if (away === 0) [process, loop] = start(snapshotAt);
      } else if (end !== "no") {
        if (end === "stop") loop.close();
        process.kill();
        // A killed process may lose what the snapshot does not have yet.
        snapshotAt = end === "kill" ? 0 : all.length - replayed;
        away = awayFor;
        if (away === 0) [process, loop] = start(snapshotAt);
      }
    }
    if (away > 0) [process, loop] = start(snapshotAt);
    for (const [at, { batch, state }] of all.entries()) {
      const next = all[at + 1]?.batch.atMs ?? clock.now() + 1;
      if (next - batch.atMs < 200) continue;
      for (const time of [batch.atMs, next - 1]) {
        expect(withoutReachability((await loop.at(time))?.state)).toEqual(state);
      }
    }
    process.kill();
  };
  try {
    const entries = fc.array(entry, { maxLength: 15 });
    await fc.assert(fc.property(entries, record), { numRuns: 300 });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test.each([
  ["started", true],
  ["interrupted", undefined],
])("a withdrawn task that is %s has `unhealthy` %s", (message, unhealthy) => {
  const status = { state: "running", timestampMs: 0, withdrawn: true, message };
  expect(liveTask({ ...task("t", "a"), status }).unhealthy).toBe(unhealthy);
});
