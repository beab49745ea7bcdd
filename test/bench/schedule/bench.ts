/** Measures how fast the scheduler alone places tasks. */

import { SERVICE_LABELS } from "../../../manager/process/features.ts";
import { LoopbackConsensus } from "../../../manager/raft/host/loopback-consensus.ts";
import { SchedulerLoop } from "../../../manager/scheduler/scheduler-loop.ts";
import { RaftStore } from "../../../manager/store/store.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { node, revision, service, task } from "../../lib/objects.ts";
import { flag, optional, whole, wholeFrom } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";

const METHOD = `
The workload is that of SwarmKit's own scheduler benchmark: each task is a service of its own. The
scheduler has the real store, without Raft. The clock runs from the scheduler's start until every
task has a node. One unmeasured round comes first. --full-gc also discards V8's compiled code, as a
long idle time may.
`;

interface Case {
  readonly nodes: number;
  readonly tasks: number;
  /** Every third node meets each service's constraint. */
  readonly constraints: boolean;
  readonly oneService: boolean;
  /** This also discards V8's compiled code, whose hidden classes die with the round before. */
  readonly fullGc: boolean;
}

const USUAL_SIZES = [
  { nodes: 1_000, tasks: 10_000 },
  { nodes: 1_000, tasks: 100_000 },
  { nodes: 100_000, tasks: 100_000 },
];

const clock: Clock = {
  now: () => Date.now(),
  after: (delayMs, fire) => {
    const timer = setTimeout(fire, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

const id = (prefix: string, at: number): string => prefix + String(at).padStart(24, "0");

async function fill(store: RaftStore, { nodes, tasks, constraints, oneService }: Case) {
  const CHUNK = 2_000;
  for (let from = 0; from < nodes; from += CHUNK) {
    await store.update((tx) => {
      for (let at = from; at < Math.min(nodes, from + CHUNK); at++) {
        tx.create("node", node(id("n", at), { labels: { third: String(at % 3) } }));
      }
    });
  }
  const Placement = constraints ? { Constraints: ["node.labels.third==1"] } : {};
  const spec = { TaskTemplate: { Placement } };
  for (let from = 0; from < tasks; from += CHUNK) {
    await store.update((tx) => {
      for (let at = from; at < Math.min(tasks, from + CHUNK); at++) {
        const of = service(id("s", oneService ? 0 : at), spec);
        if (!oneService || at === 0) {
          tx.create("service", of);
          tx.create("specRevision", revision(of));
        }
        tx.create("task", task(id("t", at), of.id, { slot: at + 1 }));
      }
    });
  }
}

/** Objects move to the old generation in their second collection. */
function emptyYoungGeneration(): void {
  globalThis.gc?.({ type: "minor" });
  globalThis.gc?.({ type: "minor" });
}

/** @returns seconds */
async function measure(which: Case): Promise<number> {
  const store = new RaftStore({ labels: SERVICE_LABELS, clock });
  store.attach(new LoopbackConsensus(store));
  await fill(store, which);
  if (which.fullGc) globalThis.gc?.();
  else emptyYoungGeneration();
  const heapBefore = process.memoryUsage().heapUsed;
  const stop = new AbortController();
  const loop = new SchedulerLoop({ store, clock, logger: silentLogger });
  const startedAt = performance.now();
  const cpuBefore = process.cpuUsage();
  let left = which.tasks;
  const done = new Promise<void>((resolve) => {
    const { subscription } = store.watch(
      () => undefined,
      ({ changes }) => {
        for (const { table, after } of changes) {
          if (table === "task" && after?.nodeId !== undefined && after.nodeId !== "") left--;
        }
        if (left > 0) return;
        subscription.close();
        resolve();
      },
    );
  });
  loop.start(stop.signal);
  await done;
  const seconds = (performance.now() - startedAt) / 1000;
  const cpu = process.cpuUsage(cpuBefore);
  stop.abort();
  const cpuSeconds = (cpu.user + cpu.system) / 1e6;
  report(which, seconds, cpuSeconds, process.memoryUsage().heapUsed - heapBefore);
  return seconds;
}

function report(which: Case, seconds: number, cpuSeconds: number, heapBytes: number): void {
  const rate = Math.round(which.tasks / seconds).toLocaleString("en");
  const mib = Math.round(heapBytes / 2 ** 20);
  const kind = which.oneService ? "one service" : "a service each";
  const constrained = which.constraints ? ", constraints" : "";
  const head = `${which.nodes} nodes x ${which.tasks} tasks (${kind}${constrained})`;
  const cost = `${cpuSeconds.toFixed(2)} s of CPU (collection included), heap +${mib} MiB`;
  console.log(`${head}: ${seconds.toFixed(3)} s, ${rate} placements/s; ${cost}`);
}

async function measureRounds(which: Case, rounds: number): Promise<void> {
  const seconds: number[] = [];
  while (seconds.length < rounds) seconds.push(await measure(which));
  if (rounds > 1) console.log(`median of ${rounds} rounds: ${median(seconds).toFixed(3)} s\n`);
}

export const program = declare({
  nodeFlags: ["--expose-gc", "--max-semi-space-size=64"],
  method: METHOD,
  options: {
    nodes: optional("measures one size, instead of three usual ones", "N", wholeFrom(1)),
    tasks: optional("likewise", "N", wholeFrom(1)),
    constraints: flag("gives each service a constraint"),
    oneService: flag("gives all tasks to one service"),
    fullGc: flag("collects all garbage before each round"),
    rounds: whole("how often each size is measured", 1),
  },
  async run({ nodes, tasks, rounds, ...shape }) {
    const sizes =
      nodes === undefined && tasks === undefined
        ? USUAL_SIZES
        : [{ nodes: nodes ?? 1_000, tasks: tasks ?? 10_000 }];
    // Managers run for months, so measure compiled code.
    console.log("Warming up:");
    await measure({ nodes: 1_000, tasks: 20_000, ...shape });
    for (const size of sizes) await measureRounds({ ...size, ...shape }, rounds);
  },
});
