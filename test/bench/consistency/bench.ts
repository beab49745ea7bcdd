/** What it costs one manager to hash its state: CPU time, and how long other work has to wait. */

import { Examination } from "../../../manager/consistency/examination-driver.ts";
import type { RangeCache } from "../../../manager/consistency/state-hash.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import { newId, type TaskId } from "../../../shared/util/ids.ts";
import { type Rng, seededRng } from "../../../shared/util/rng.ts";
import { task } from "../../lib/objects.ts";
import { whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";

const METHOD = `
One store without Raft hashes its tasks four times: as after a start, all again as for skep raft
check, without a change, and after 100 new tasks. The pause is the longest turn of the event loop,
with garbage collection. Both figures are CPU time, so other programs on the machine do not count.
`;

type Manager = ReturnType<typeof storeForTest> & { readonly cache: RangeCache };

async function addTasks({ store }: Manager, rng: Rng, count: number): Promise<void> {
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
async function measure(
  { store, consensus, cache }: Manager,
  what: string,
  fresh: boolean,
): Promise<void> {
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

export const program = declare({
  method: METHOD,
  options: {
    tasks: whole("how many tasks the state has", 100_000),
  },
  async run({ tasks }) {
    const manager: Manager = { ...storeForTest({ keepEntries: false }), cache: new Map() };
    const rng = seededRng(1);
    await addTasks(manager, rng, tasks);
    await measure(manager, `${tasks} tasks, first time`, true);
    await measure(manager, "all again", true);
    await measure(manager, "unchanged", false);
    await addTasks(manager, rng, 100);
    await measure(manager, "100 new tasks", false);
  },
});
