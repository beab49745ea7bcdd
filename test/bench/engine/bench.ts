/** Times containers on one engine: with direct requests, and through Skep, Docker Swarm and Nomad. */

import { table } from "../../../cli/base/output.ts";
import { startNomad } from "../../lib/hosts/nomad.ts";
import { processesOf } from "../../lib/hosts/processes.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { some, whole } from "../../lib/options.ts";
import { releaseProgram } from "../../lib/release.ts";
import { declare } from "../../programs/program.ts";
import { RELEASE_OPTION } from "../beside.ts";
import { median } from "../raft/quantile.ts";
import {
  engineSteps,
  nomadSteps,
  RUNNING,
  STEPS,
  type Step,
  type Steps,
  serviceSteps,
} from "./steps.ts";

const METHOD = `
Each side creates 20 replicas, scales them to 40, updates them ten at a time and removes them, on
Docker 28. The engine alone gets direct requests, eight at a time. The others get a command of
their own CLI, and a step ends when their API reports it as done. The benchmark counts the running
containers after each step. The sides take turns, and a ratio is the median of the rounds' ratios.

Nomad comes from conda-forge, and collects no logs here. It removes a container as soon as that has
stopped, so its update includes 40 removals, and its last step has 40 instead of 80.
`;

const SIDES = ["engine", "skep", "swarm", "nomad"] as const;
type Side = (typeof SIDES)[number];

const AIM = 1.1;
const PROGRAMS = ["skepd", "skep-manager", "nomad", "dockerd", "containerd"];
/** Shims, runc, iptables and whatever else the programs start. */
const OTHERS = "others";

interface Cost {
  readonly seconds: number;
  /** By program. */
  readonly cpuMs: ReadonlyMap<string, number>;
}

type Round = Map<Side, Map<Step, Cost>>;

interface Contender {
  readonly host: Host;
  steps(): Promise<Steps>;
}

/** Skep and Nomad have a host each. The engine alone is that of Swarm, where no agent follows its events. */
async function prepare(
  hosts: Hosts,
  sides: readonly Side[],
): Promise<ReadonlyMap<Side, Contender>> {
  hosts.image();
  const contenders = new Map<Side, Contender>();
  const [ours, plain] = [hosts.node(0), hosts.node(1)];
  for (const host of hosts.nodes.slice(1)) await host.stop();
  contenders.set("engine", { host: plain, steps: () => engineSteps(plain) });
  if (sides.includes("skep")) {
    await ours.skepOk("init", "--trusted-links", "all");
    contenders.set("skep", { host: ours, steps: () => serviceSteps(ours, ours.host) });
  }
  if (sides.includes("swarm")) {
    await plain.engine("swarm", "init", "--advertise-addr", plain.address);
    contenders.set("swarm", { host: plain, steps: () => serviceSteps(plain, plain.engineAddress) });
  }
  if (sides.includes("nomad")) {
    const host = hosts.node(2);
    const nomad = await startNomad(host);
    contenders.set("nomad", { host, steps: () => nomadSteps(host, nomad) });
  }
  return contenders;
}

/** Adds the CPU time that the host's programs have used so far, times `sign`. */
function addCpu(cpuMs: Map<string, number>, host: Host, sign: number): void {
  const add = (name: string, ms: number) => cpuMs.set(name, (cpuMs.get(name) ?? 0) + sign * ms);
  for (const { name, cpuMs, exitedCpuMs } of processesOf(host)) {
    add(PROGRAMS.includes(name) ? name : OTHERS, cpuMs);
    add(OTHERS, exitedCpuMs);
  }
}

async function measure(side: Side, { host, steps }: Contender): Promise<Map<Step, Cost>> {
  const costs = new Map<Step, Cost>();
  const take = await steps();
  for (const step of STEPS) {
    const cpuMs = new Map<string, number>();
    addCpu(cpuMs, host, -1);
    const startMs = performance.now();
    await take[step]();
    costs.set(step, { seconds: (performance.now() - startMs) / 1000, cpuMs });
    addCpu(cpuMs, host, 1);
    const running = (await host.engine("ps", "--quiet")).split("\n").filter(Boolean).length;
    if (running !== RUNNING[step]) {
      throw new Error(`${side}: ${running} containers run after ${step}, not ${RUNNING[step]}`);
    }
  }
  return costs;
}

/** A ratio is the median of the rounds' ratios. */
function print(all: readonly Round[], sides: readonly Side[]): void {
  const seconds = (round: Round, side: Side, step: Step): number =>
    round.get(side)?.get(step)?.seconds ?? Number.NaN;
  const rows = STEPS.flatMap((step) =>
    sides.map((side) => {
      const ratio = (one: Side, other: Side): string => {
        if (one === other || !sides.includes(one) || !sides.includes(other)) return "";
        const ratios = all.map((round) => seconds(round, one, step) / seconds(round, other, step));
        return median(ratios).toFixed(2);
      };
      const cpu = [...PROGRAMS, OTHERS].map((name) => {
        const ms = median(all.map((round) => round.get(side)?.get(step)?.cpuMs.get(name) ?? 0));
        return [name, ms === 0 ? "" : String(ms)];
      });
      const time = median(all.map((round) => seconds(round, side, step))).toFixed(2);
      const ratios = { toEngine: ratio(side, "engine"), ofSkep: ratio("skep", side) };
      return { step, side, time, ...ratios, ...Object.fromEntries(cpu) };
    }),
  );
  const programs = Object.fromEntries([...PROGRAMS, OTHERS].map((name) => [name, name]));
  const times = { time: "SECONDS", toEngine: "÷ ENGINE", ofSkep: "SKEP ÷ IT" };
  console.log(table(rows, { step: "STEP", side: "SIDE", ...times, ...programs }));
  console.log(`\nMedians of ${all.length}. Below a program's name is its CPU time in ms.`);
  console.log(`The aims for SKEP ÷ IT: ${AIM} for the engine, 1.0 for Swarm and Nomad.`);
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {
    rounds: whole("how often each side runs", 3),
    only: some("the sides", SIDES),
    release: RELEASE_OPTION,
  },
  async run({ rounds, only: sides, release }, run) {
    const program = release && (await releaseProgram(release));
    const hosts = run.keep(await startHosts({ count: sides.includes("nomad") ? 3 : 2, program }));
    const contenders = await prepare(hosts, sides);
    const all: Round[] = [];
    while (all.length < rounds) {
      const round: Round = new Map();
      for (const [side, contender] of contenders) {
        if (!sides.includes(side)) continue;
        const costs = await measure(side, contender);
        round.set(side, costs);
        const times = [...costs.values()].map(({ seconds }) => seconds.toFixed(2)).join(", ");
        console.error(`round ${all.length + 1} of ${rounds}, ${side}: ${times} s`);
      }
      all.push(round);
    }
    print(all, sides);
  },
});
