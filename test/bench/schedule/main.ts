/**
 * Measures the scheduler alone: it places M single-task services on N nodes, without consensus.
 * SwarmKit's scheduler benchmark has the same workload.
 *
 *     npm run bench:schedule -- [--nodes 1000] [--tasks 10000] [--constraints] [--one-service]
 *     npm run bench:schedule -- --rounds 5    measures each size five times, and prints the median
 *
 * `--full-gc` collects all garbage before each round. That also discards V8's compiled code, since
 * the hidden classes that it depends on die with the round before.
 */
import { SERVICE_LABELS } from "../../../manager/process/features.ts";
import { LoopbackConsensus } from "../../../manager/raft/host/loopback-consensus.ts";
import { SchedulerLoop } from "../../../manager/scheduler/scheduler-loop.ts";
import { RaftStore } from "../../../manager/store/store.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { node, revision, service, task } from "../../lib/objects.ts";
import { readOptions, refuseRemoved, wholeNumber } from "../../lib/options.ts";
import { median } from "../raft/quantile.ts";

interface Case {
  readonly nodes: number;
  readonly tasks: number;
  /** Every third node meets each service's constraint. */
  readonly constraints: boolean;
  readonly oneService: boolean;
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
  if (values["full-gc"]) globalThis.gc?.();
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

refuseRemoved("swarmkit", "docs/design/benchmarks.md has SwarmKit's figures and their method.");
const values = readOptions({
  nodes: { type: "string" },
  tasks: { type: "string" },
  constraints: { type: "boolean", default: false },
  "one-service": { type: "boolean", default: false },
  "full-gc": { type: "boolean", default: false },
  rounds: { type: "string", default: "1" },
});
const rounds = wholeNumber("rounds", values.rounds, 1);

const shape = { constraints: values.constraints, oneService: values["one-service"] };
const sizes =
  values.nodes === undefined && values.tasks === undefined
    ? USUAL_SIZES
    : [
        {
          nodes: wholeNumber("nodes", values.nodes ?? "1000", 1),
          tasks: wholeNumber("tasks", values.tasks ?? "10000", 1),
        },
      ];
// Managers run for months, so measure compiled code.
console.log("Warming up:");
await measure({ nodes: 1_000, tasks: 20_000, ...shape });
for (const size of sizes) await measureRounds({ ...size, ...shape }, rounds);
