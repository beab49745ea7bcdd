import { setTimeout as pause } from "node:timers/promises";
import { table } from "../../../cli/base/output.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { some, whole } from "../../lib/options.ts";
import { releaseProgram } from "../../lib/release.ts";
import { declare } from "../../programs/program.ts";
import { RELEASE_OPTION } from "../beside.ts";
import { median } from "../raft/quantile.ts";
import { Containers } from "./containers.ts";
import { machineCpuMs, PROGRAMS, programsCpuMs, startBusy } from "./cpu.ts";
import { countTasks, drawStack, type Stack } from "./draw.ts";
import { commandLine, type Deployer, enginesAlone } from "./sides.ts";

const METHOD = `Skep and Docker Swarm have three hosts each, and take turns with the same stack. Each round draws
another one, with new names and volumes. An application in it has six services and 12 tasks,
three networks, two volumes, a secret, a config and a published port. All hosts have the image.

The sides are "swarm", "docker" (the docker CLI on Skep), "skep" (skep up and skep down), and
"engine": direct requests for the same containers on plain bridges, which is the floor.

A step lasts from its command until the engines' events say that all its containers run, or are
gone. Its CPU time is the whole machine's, without the benchmark and the busy processes. It counts
until the machine is at rest again, so work that a side leaves for later is included. Without
IPVS in the kernel, Swarm sets up no balancing, and does a little less.`;

const SIDES = ["engine", "swarm", "docker", "skep"] as const;
type Side = (typeof SIDES)[number];
const STEPS = ["first deploy", "a killed database", "update of all", "removal"] as const;
type Step = (typeof STEPS)[number];

/** The machine is at rest when it computes for less than a tenth of such a period. */
const REST_MS = 1_000;
const MOST_RESTS = 30;

/** The tests' hosts sample more often. */
const AS_INSTALLED = ["--usage-interval", "5s"];

interface Cluster {
  readonly hosts: Hosts;
  readonly seen: Containers;
}

/** By column: "time" in seconds, and CPU times in milliseconds. */
type Cost = ReadonlyMap<string, number>;
type Round = Map<Side, ReadonlyMap<Step, Cost>>;

function stepsOf(deployer: Deployer, stack: Stack, seen: Containers) {
  /** Resolves when all tasks run, and none in one of the `old` containers. */
  const runsWithout = (old: readonly { id: string }[]): Promise<void> =>
    seen.until("all tasks run", () => {
      const { running } = seen;
      const isOld = ({ id }: { id: string }): boolean => old.some((one) => one.id === id);
      return running.length === countTasks(stack) && !running.some(isOld);
    });
  return {
    "first deploy": () => [runsWithout([]), deployer.deploy(1)],
    "a killed database": () => {
      const killed = seen.running.find(({ service }) => service === `${stack.name}_db0`);
      const kill = killed.engine.call(`/containers/${killed.id}/kill`, { method: "POST" });
      return [runsWithout([killed]), kill.then(() => deployer.replace?.(killed))];
    },
    "update of all": () => [runsWithout(seen.running), deployer.deploy(2)],
    removal: () => [seen.until("all are gone", () => seen.all.length === 0), deployer.remove()],
  } satisfies Record<Step, () => readonly [done: Promise<void>, command: Promise<unknown>]>;
}

async function rest(cpuMs: () => number): Promise<void> {
  for (let period = 0; period < MOST_RESTS; period++) {
    const before = cpuMs();
    await pause(REST_MS);
    if (cpuMs() - before < REST_MS / 10) return;
  }
}

async function measure(
  side: Side,
  { hosts, seen }: Cluster,
  stack: Stack,
  busy: readonly number[],
): Promise<ReadonlyMap<Step, Cost>> {
  const deployer =
    side === "engine"
      ? enginesAlone(hosts.nodes, stack, seen)
      : commandLine(side === "skep" ? "skep" : "docker", hosts.first, stack);
  const steps = stepsOf(deployer, stack, seen);
  const read = () => new Map([...programsCpuMs(hosts.nodes), ["cpu", machineCpuMs(busy)]]);
  const costs = new Map<Step, Cost>();
  for (const step of STEPS) {
    const before = read();
    const startMs = performance.now();
    const [done, command] = steps[step]();
    const [endMs] = await Promise.all([done.then(() => performance.now()), command]);
    await rest(() => [...programsCpuMs(hosts.nodes).values()].reduce((a, b) => a + b));
    const used = [...read()].map(([name, ms]) => [name, ms - before.get(name)] as const);
    costs.set(step, new Map([["time", (endMs - startMs) / 1000], ...used]));
  }
  return costs;
}

function print(rounds: readonly Round[], sides: readonly Side[]): void {
  const rows = STEPS.flatMap((step) =>
    sides.map((side) => {
      const read = (round: Round, who: Side, name: string) => round.get(who).get(step).get(name);
      const middle = (name: string): number => median(rounds.map((one) => read(one, side, name)));
      const ratio = (name: string): string => {
        if (side === "swarm" || !sides.includes("swarm")) return "";
        const ratios = rounds.map((one) => read(one, side, name) / read(one, "swarm", name));
        return median(ratios).toFixed(2);
      };
      const cpu = ["cpu", ...PROGRAMS].map((name) => [name, String(middle(name) || "")]);
      const ratios = { timeRatio: ratio("time"), cpuRatio: ratio("cpu") };
      return { step, side, time: middle("time").toFixed(2), ...ratios, ...Object.fromEntries(cpu) };
    }),
  );
  const programs = Object.fromEntries(PROGRAMS.map((name) => [name, name]));
  const figures = { time: "SECONDS", timeRatio: "÷ SWARM", cpu: "CPU MS", cpuRatio: "÷ SWARM" };
  console.log(table(rows, { step: "STEP", side: "SIDE", ...figures, ...programs }));
  console.log(`\nMedians of ${rounds.length} rounds, and of their ratios.`);
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    rounds: whole("how often each side runs", 3),
    seed: whole("draws the first round's stack", 1),
    size: whole("the applications in the stack; 10 is large", 1),
    busy: whole("processes that compute all the time", 0, 0),
    only: some("the sides", SIDES),
    release: RELEASE_OPTION,
  },
  async run({ rounds, seed, size, busy, only: sides, release }, run) {
    const program = release && (await releaseProgram(release));
    const busyPids = startBusy(busy, run);
    const clusters = new Map<string, Cluster>();
    const clusterOf = async (side: Side): Promise<Cluster> => {
      const orchestrator = side === "engine" || side === "swarm" ? "swarm" : "skep";
      if (clusters.has(orchestrator)) return clusters.get(orchestrator);
      const hosts = run.keep(
        await startHosts({ count: 3, orchestrator, program, flags: AS_INSTALLED }),
      );
      const seen = new Containers();
      hosts.image();
      await hosts.init();
      for (const host of hosts.nodes) await seen.follow(host);
      return clusters.getOrInsert(orchestrator, { hosts, seen });
    };
    for (const side of sides) await clusterOf(side);
    await rest(() => machineCpuMs(busyPids));
    const all: Round[] = [];
    for (let at = 0; at < rounds; at++) {
      const round: Round = new Map();
      for (const side of sides) {
        const stack = drawStack(`${side}${at}`, seed + at, size);
        round.set(side, await measure(side, await clusterOf(side), stack, busyPids));
        const times = [...round.get(side).values()].map((cost) => cost.get("time").toFixed(2));
        run.note(`round ${at + 1} of ${rounds}, ${side}: ${times.join(", ")} s`);
      }
      all.push(round);
    }
    print(all, sides);
  },
});
