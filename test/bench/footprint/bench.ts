/** Measures the CPU time and memory of nodes at rest, under Skep, Docker Swarm and Nomad. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { type ProcessUse, processesOf } from "../../lib/hosts/processes.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { choice, flag, some, type Values, whole } from "../../lib/options.ts";
import { LAST_RELEASE, releaseProgram } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { deployOnNomad } from "./nomad.ts";

const METHOD = `
A manager and a worker each run idle web servers, on an overlay network with a published port. One
system after the other starts, settles, and is measured. The figures are medians of the windows.

CPU is the time of all of a host's processes and of their children that have exited: skepd, its
manager and helpers, dockerd and containerd. Containers and their shims don't count, since every
system has the same. The kernel counts in steps of 10 ms, so short windows give rough ratios.
PSS counts a shared page in part. All hosts here share the programs' text, so a real host has more.
Anonymous memory leaves that text out.

Nomad comes from conda-forge, and runs without its update check, Consul and the clouds'
fingerprints. It has no overlay, so each task publishes a port of its own host. Without IPVS in the
kernel, Swarm's published port does not answer, but its tasks run.
`;

const SYSTEMS = ["skep", LAST_RELEASE, "swarm", "nomad"] as const;
type System = (typeof SYSTEMS)[number];

const OPTIONS = {
  rounds: whole("how many windows are measured", 3),
  settle: whole("seconds before the first window", 60, 0),
  seconds: whole("the length of a window", 30),
  tasks: whole("tasks on each node", 10),
  managers: choice("how many managers; Nomad runs only with one", [1, 3]),
  only: some("the systems", SYSTEMS),
  processes: flag("prints each program's share"),
};
type Settings = Values<typeof OPTIONS>;

/** The hosts' roles for each number of managers, in the order of the hosts with the leader first. */
const ROLES = { 1: ["manager", "worker"], 3: ["leader", "follower", "follower"] };
/** The most that Skep may need, as multiples of Docker Swarm. */
const AIMS = { manager: { cpu: 1.5, pss: 1.8 }, worker: { cpu: 1.4, pss: 1.6 } };
const START_MS = 120_000;
/** Test hosts sample usage more often than skepd does by default. */
const SKEPD_DEFAULTS = ["--usage-interval", "5s"];
/** Every container has one under each system, as it has without any. */
const SHIM = "containerd-shim";
/** An engine that retries something, such as Swarm's balancer without IPVS, logs such lines. */
const TROUBLE = /level=(warning|error)/;

interface Footprint {
  /** Of one core. */
  readonly cpuPercent: number;
  readonly pssMib: number;
  readonly anonymousMib: number;
}

/** By program. */
type Parts = ReadonlyMap<string, Footprint>;
/** For each round, the parts of each host. */
type Rounds = readonly (readonly Parts[])[];

async function deploy(system: System, hosts: Hosts, tasksANode: number): Promise<void> {
  const tasks = hosts.nodes.length * tasksANode;
  hosts.image();
  if (system === "nomad") await deployOnNomad(hosts, tasksANode);
  else {
    await hosts.init();
    await hosts.first.dockerOk("network", "create", "--driver=overlay", "app");
    await hosts.first.dockerOk(
      ...["service", "create", "--detach", "--name=web", "--network=app", "--publish=8080:8080"],
      ...[`--replicas=${tasks}`, `--replicas-max-per-node=${tasksANode}`],
      ...["--no-resolve-image", WEB_IMAGE],
    );
  }
  await eventually("all tasks run", START_MS, async () => {
    return (await runningOn(hosts)).length === tasks;
  });
}

async function runningOn(hosts: Hosts): Promise<readonly string[]> {
  const lists = await Promise.all(hosts.nodes.map((host) => host.engine("ps", "--quiet")));
  return lists.flatMap((list) => list.split("\n").filter(Boolean)).sort();
}

/** A process that ends in the window moves its time to its parent's exited children. */
function partsBetween(
  before: readonly ProcessUse[],
  after: readonly ProcessUse[],
  elapsedMs: number,
): Parts {
  const parts = new Map<string, Footprint>();
  const add = (name: string, cpuMs: number, pssBytes = 0, anonymousBytes = 0): void => {
    const more = {
      cpuPercent: (100 * cpuMs) / elapsedMs,
      pssMib: pssBytes / 2 ** 20,
      anonymousMib: anonymousBytes / 2 ** 20,
    };
    parts.set(name, sum([more, parts.get(name) ?? sum([])]));
  };
  for (const { name, cpuMs, exitedCpuMs } of before) {
    add(name, -cpuMs);
    add(`${name}'s exited children`, -exitedCpuMs);
  }
  for (const { name, cpuMs, exitedCpuMs, pssBytes, anonymousBytes } of after) {
    add(name, cpuMs, pssBytes, anonymousBytes);
    add(`${name}'s exited children`, exitedCpuMs);
  }
  return parts;
}

function combine(all: readonly Footprint[], how: (numbers: number[]) => number): Footprint {
  return {
    cpuPercent: how(all.map((one) => one.cpuPercent)),
    pssMib: how(all.map((one) => one.pssMib)),
    anonymousMib: how(all.map((one) => one.anonymousMib)),
  };
}

function sum(all: readonly Footprint[]): Footprint {
  return combine(all, (numbers) => numbers.reduce((total, one) => total + one, 0));
}

/** What shows that a system still works: its containers, also those that ended, and its engines' logs. */
async function activityOf(hosts: Hosts): Promise<{ containers: string; logLines: string[] }> {
  const format = "--format={{.ID}} {{.State}}";
  const lists = await Promise.all(hosts.nodes.map((host) => host.engine("ps", "--all", format)));
  const logLines = hosts.nodes.flatMap((host) =>
    readFileSync(join(host.folder, "engine", "engine.log"), "utf8").split("\n"),
  );
  return { containers: lists.join(), logLines };
}

async function measure(system: System, settings: Settings): Promise<Rounds> {
  const { managers, rounds } = settings;
  // Without a `swarm init`, the hosts of Docker Swarm are plain engines.
  const orchestrator = system === "swarm" || system === "nomad" ? "swarm" : "skep";
  const program = system === LAST_RELEASE ? await releaseProgram(system) : undefined;
  const count = ROLES[managers].length;
  const hosts = await startHosts({ count, managers, orchestrator, program, flags: SKEPD_DEFAULTS });
  try {
    await deploy(system, hosts, settings.tasks);
    const leader = managers === 1 ? hosts.first : await hosts.leader();
    const nodes = [leader, ...hosts.nodes.filter((host) => host !== leader)];
    const settled = await activityOf(hosts);
    await pause(1000 * settings.settle);
    const { logLines } = await activityOf(hosts);
    const measured: Parts[][] = [];
    while (measured.length < rounds) {
      console.error(`${system}: round ${measured.length + 1} of ${rounds}`);
      const [since, before] = [performance.now(), nodes.map(processesOf)];
      await pause(1000 * settings.seconds);
      const [elapsedMs, after] = [performance.now() - since, nodes.map(processesOf)];
      measured.push(after.map((now, at) => partsBetween(before[at] ?? [], now, elapsedMs)));
    }
    const last = await activityOf(hosts);
    if (last.containers !== settled.containers) {
      throw new Error(`${system} was not at rest: its containers have changed`);
    }
    const old = new Set(logLines);
    const troubles = last.logLines.filter((line) => !old.has(line) && TROUBLE.test(line));
    if (troubles.length > 0) {
      console.log(`${system} may not be at rest: its engines logged\n${troubles.join("\n")}`);
    }
    return measured;
  } finally {
    hosts.stop();
  }
}

function print(title: string, own: Footprint, peer?: Footprint): void {
  const cell = (key: keyof Footprint, digits: number): string => {
    const ratio = peer === undefined ? "" : ` ${(own[key] / peer[key]).toFixed(2)} ×`;
    return `${own[key].toFixed(digits).padStart(8)}${ratio.padEnd(9)}`;
  };
  const cells = cell("cpuPercent", 2) + cell("pssMib", 0) + cell("anonymousMib", 0);
  console.log(`${title.padEnd(36)}${cells}`.trimEnd());
}

/** Takes the median of the rounds' sums over the chosen programs. */
function medianOf(all: readonly Parts[], isChosen: (name: string) => boolean): Footprint {
  const chosen = (parts: Parts): Footprint[] =>
    [...parts].flatMap(([name, one]) => (isChosen(name) ? [one] : []));
  return combine(all.map(chosen).map(sum), median);
}

function printAll(results: ReadonlyMap<System, Rounds>, { managers, processes }: Settings): void {
  const [systems, roles] = [[...results.keys()], ROLES[managers]];
  console.log(`${"".padEnd(35)}% of a core       PSS, MiB   anonymous, MiB`);
  for (const role of new Set(roles)) {
    const partsOf = (system: System): Parts[] =>
      (results.get(system) ?? []).flatMap((round) => round.filter((_, at) => roles[at] === role));
    const totalOf = (system: System): Footprint =>
      medianOf(partsOf(system), (name) => !name.startsWith(SHIM));
    for (const system of systems) {
      const peer = system !== "swarm" && systems.includes("swarm") ? totalOf("swarm") : undefined;
      print(`${role}, ${system}`, totalOf(system), peer);
      if (!processes) continue;
      for (const name of new Set(partsOf(system).flatMap((parts) => [...parts.keys()]))) {
        const part = medianOf(partsOf(system), (other) => other === name);
        if (part.cpuPercent < 0.005 && part.pssMib < 0.5) continue;
        print(name === SHIM ? `  (${name}, not counted)` : `  ${name}`, part);
      }
    }
    const { cpu, pss } = role === "worker" ? AIMS.worker : AIMS.manager;
    const aims = [cpu, pss].map((aim) => `${aim.toFixed(2)} ×`.padStart(15).padEnd(17));
    console.log(`${`${role}, Skep's aim`.padEnd(36)}${aims.join("")}`.trimEnd());
  }
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: OPTIONS,
  async run(settings) {
    // Nomad's side has one server.
    const systems = settings.only.filter((system) => system !== "nomad" || settings.managers === 1);
    const results = new Map<System, Rounds>();
    for (const system of systems) results.set(system, await measure(system, settings));
    printAll(results, settings);
  },
});
