/**
 * What it costs one manager to hash its state: CPU time, and how long other work has to wait.
 *
 *     npm run bench:consistency -- [--tasks 100000]
 */
import { Examination } from "../../../manager/consistency/examination-driver.ts";
import type { RangeCache } from "../../../manager/consistency/state-hash.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import { newId, type TaskId } from "../../../shared/util/ids.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { task } from "../../lib/objects.ts";
import { readOptions, wholeNumber } from "../../lib/options.ts";

const options = readOptions({ tasks: { type: "string", default: "100000" } });
const tasks = wholeNumber("tasks", options.tasks, 1);
const { store, consensus } = storeForTest({ keepEntries: false });
const rng = seededRng(1);
const cache: RangeCache = new Map();

async function addTasks(count: number): Promise<void> {
  const [serviceId, nodeId] = [newId<string>(rng), newId<string>(rng)];
  for (let left = count; left > 0; left -= 1_000) {
    await store.update((tx) => {
      for (let slot = Math.min(left, 1_000); slot > 0; slot--) {
        const made = task(newId<TaskId>(rng), serviceId, { nodeId, slot, state: "running" });
        const container = { containerId: made.id.padEnd(64, "0"), pid: slot, exitCode: 0 };
        tx.create("task", { ...made, status: { ...made.status, container } });
      }
    });
  }
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Pauses are in CPU time, so that other programs on the machine do not count. */
async function measure(what: string, fresh: boolean): Promise<void> {
  const over = new AbortController();
  const unused = (): never => {
    throw new Error("the benchmark only hashes");
  };
  const examination = new Examination(
    { store, consensus, cache: () => cache, backup: unused, onReport: unused, handOver: unused },
    over.signal,
  );
  const start = cpuMs();
  let [last, longestMs] = [start, 0];
  const turn = (): void => {
    const now = cpuMs();
    [last, longestMs] = [now, Math.max(longestMs, now - last)];
    if (!over.signal.aborted) setImmediate(turn);
  };
  setImmediate(turn);
  const { index } = await examination.answer({ hold: true });
  let answer = await examination.answer({ hash: { index, fresh } });
  while (answer.more) answer = await examination.answer({ more: true });
  over.abort();
  turn();
  console.log(`${what}: ${(last - start).toFixed(0)} ms of CPU, pause ${longestMs.toFixed(1)} ms`);
}

await addTasks(tasks);
await measure(`${tasks} tasks, first time`, true);
await measure("all again", true);
await measure("unchanged", false);
await addTasks(100);
await measure("100 new tasks", false);
