/** What the live state costs: the manager's main thread for each changed task, and the disk. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { LiveFeed } from "../../../manager/features/live/live-feed-driver.ts";
import {
  batchOf,
  loopForTest,
  projectState,
  sendState,
} from "../../../manager/features/live/testing.ts";
import { SERVICE_LABELS } from "../../../manager/process/features.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import type { TaskState } from "../../../shared/domain/task-state.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { newId, type TaskId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { node, service, task } from "../../lib/objects.ts";
import { type Values, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";

const METHOD = `
A store without Raft changes its tasks, ten in a write: at the given rate, which leaves the caches
cold, and at full speed. The cost of a change is the main thread's CPU time with the live state,
less that without it. Then ten minutes of changes go into the history on virtual time. The benchmark
prints its bytes for a change, whole states included, and how long it takes to find a past state.
`;

const OPTIONS = {
  nodes: whole("how many nodes", 1_000),
  tasks: whole("how many tasks", 20_000),
  rate: whole("how many tasks change each second", 500, 10),
  seconds: whole("the length of each measurement", 20),
};
type Settings = Values<typeof OPTIONS>;

const SERVICES = 200;
const TASKS_AN_ENTRY = 10;
const STATES: readonly TaskState[] = ["assigned", "preparing", "starting", "running", "failed"];
type Store = ReturnType<typeof storeForTest>["store"];

async function fill(
  clock: Clock,
  { nodes, tasks }: Settings,
): Promise<{ readonly store: Store; readonly ids: TaskId[] }> {
  const { store } = storeForTest({ clock, keepEntries: false });
  const rng = seededRng(1);
  const some = (count: number): string[] => Array.from({ length: count }, () => newId(rng));
  const [nodeIds, serviceIds, taskIds] = [some(nodes), some(SERVICES), some(tasks)];
  await store.update((tx) => {
    for (const id of nodeIds) tx.create("node", node(id));
    for (const id of serviceIds) tx.create("service", service(id));
  });
  for (let from = 0; from < tasks; from += 2_000) {
    await store.update((tx) => {
      for (const [at, id] of taskIds.slice(from, from + 2_000).entries()) {
        const place = { slot: from + at, nodeId: nodeIds[(from + at) % nodes] ?? "" };
        tx.create("task", task(id, serviceIds[(from + at) % SERVICES] ?? "", place));
      }
    });
  }
  return { store, ids: taskIds as TaskId[] };
}

let changed = 0;

async function changeSome(store: Store, ids: readonly TaskId[], now: number): Promise<void> {
  await store.update((tx) => {
    for (let some = 0; some < TASKS_AN_ENTRY; some++) {
      const known = tx.get("task", ids[(changed * 7_919) % ids.length] as TaskId);
      const state = STATES[changed++ % STATES.length] ?? "running";
      const status = { state, timestampMs: now, message: state, err: "" };
      if (known !== undefined) tx.update("task", { ...known, status });
    }
  });
}

/** On the processor, whatever else the machine does. */
function mainThreadMs(): number {
  const [nanoseconds] = readFileSync(`/proc/self/task/${process.pid}/schedstat`, "utf8").split(" ");
  return Number(nanoseconds) / 1e6;
}

/** Returns the microseconds of the main thread for each change. */
async function costOf(
  store: Store,
  ids: readonly TaskId[],
  perSecond: number,
  seconds: number,
): Promise<number> {
  changed = 0;
  const [start, before] = [performance.now(), mainThreadMs()];
  while (performance.now() - start < seconds * 1_000) {
    await changeSome(store, ids, Date.now());
    const aheadMs = (changed / perSecond) * 1_000 - (performance.now() - start);
    if (aheadMs > 1) await pause(aheadMs);
  }
  return ((mainThreadMs() - before) * 1_000) / changed;
}

async function measureMainThread(folder: string, settings: Settings): Promise<void> {
  const { rate } = settings;
  const { store, ids } = await fill(systemClock, settings);
  const rates = [rate, Number.POSITIVE_INFINITY];
  const costs = async (): Promise<readonly number[]> => {
    const found: number[] = [];
    for (const one of rates) found.push(await costOf(store, ids, one, settings.seconds));
    return found;
  };
  // The first one warms up.
  await costs();
  const without = await costs();
  const before = mainThreadMs();
  const feed = new LiveFeed({
    labels: SERVICE_LABELS,
    ...{ store, clock: systemClock, logger: silentLogger, socket: join(folder, "s") },
    ...{ stateDir: folder, sealingKey: { kind: "local" }, historyBytes: 2 ** 30 },
  });
  feed.start();
  await pause(2_000);
  console.log(`start: ${(mainThreadMs() - before).toFixed(0)} ms of the main thread`);
  const together = await costs();
  for (const [at, what] of [`${rate} changes/s`, "full speed"].entries()) {
    const cost = (together[at] ?? 0) - (without[at] ?? 0);
    console.log(`${what}: ${cost.toFixed(1)} µs of the main thread a changed task`);
  }
  await feed.close();
}

async function measureHistory(folder: string, settings: Settings): Promise<void> {
  const { rate } = settings;
  const clock = new HandClock(1_700_000_000_000);
  const { store, ids } = await fill(clock, settings);
  const { loop } = loopForTest({ folder, clock });
  sendState(
    loop,
    { index: store.view((tx) => tx.index), atMs: clock.now() },
    store.view(projectState),
  );
  store.watch(
    () => undefined,
    (batch) => loop.handle({ kind: "batches", batches: [batchOf(batch)] }),
  );
  const before = loop.historyBytes;
  changed = 0;
  const start = performance.now();
  const stepMs = (TASKS_AN_ENTRY / rate) * 1_000;
  while (changed < rate * 600) {
    await changeSome(store, ids, clock.now());
    await clock.advance(stepMs);
  }
  const elapsedMs = performance.now() - start;
  const bytes = loop.historyBytes - before;
  const days = 2 ** 28 / ((bytes / changed) * rate * 86_400);
  console.log(
    `history: ${(bytes / changed).toFixed(1)} bytes a change, with whole states ` +
      `(first ${(before / 1e6).toFixed(1)} MB); 256 MB last ${(days * 24).toFixed(1)} hours at ` +
      `${rate} changes/s; ${((elapsedMs * 1_000) / changed).toFixed(0)} µs a change, store included`,
  );
  const times = [0.1, 0.5, 0.9, 0.9].map((part) => clock.now() - 600_000 * (1 - part));
  for (const time of times) {
    const asked = performance.now();
    await loop.at(time);
    console.log(
      `the state ${Math.round((clock.now() - time) / 1_000)} s ago: ${Math.round(performance.now() - asked)} ms`,
    );
  }
  loop.close();
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: OPTIONS,
  async run(settings, run) {
    const folder = run.folder();
    console.log(`${settings.nodes} nodes, ${settings.tasks} tasks`);
    await measureMainThread(folder, settings);
    await measureHistory(join(folder, "history"), settings);
  },
});
