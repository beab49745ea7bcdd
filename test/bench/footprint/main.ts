/**
 * Measures the CPU time and memory of a manager and a worker at rest, under Skep, Docker Swarm and
 * Nomad in turns. Each system starts once, settles, and is then measured for some rounds.
 *
 *     npm run bench:footprint [-- --rounds 3 --settle 60 --seconds 30 --tasks 10]
 *                             [--managers 1] [--only skep,swarm,nomad] [--processes]
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { type ProcessUse, processesOf } from "../../lib/hosts/processes.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { oneOf, readOptions, wholeNumber } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { median } from "../raft/quantile.ts";
import { deployOnNomad } from "./nomad.ts";

const SYSTEMS = ["skep", "swarm", "nomad"] as const;
type System = (typeof SYSTEMS)[number];

const values = readOptions({
  rounds: { type: "string", default: "3" },
  settle: { type: "string", default: "60" },
  seconds: { type: "string", default: "30" },
  tasks: { type: "string", default: "10" },
  managers: { type: "string", default: "1" },
  only: { type: "string", default: SYSTEMS.join(",") },
  processes: { type: "boolean", default: false },
});
const rounds = wholeNumber("rounds", values.rounds, 1);
const settleMs = 1000 * wholeNumber("settle", values.settle);
const windowMs = 1000 * wholeNumber("seconds", values.seconds, 1);
const tasksANode = wholeNumber("tasks", values.tasks, 1);
const managers = Number(oneOf("managers", values.managers, ["1", "3"]));
const asked = new Set(values.only.split(",").map((one) => oneOf("only", one, SYSTEMS)));
// Nomad's side has one server.
const systems = [...asked].filter((system) => system !== "nomad" || managers === 1);

/** The hosts' roles, in the order of the hosts with the leader first. */
const ROLES = managers === 1 ? ["manager", "worker"] : ["leader", "follower", "follower"];
/** The most that Skep may need, as multiples of Docker Swarm. */
const AIMS = { manager: { cpu: 2, pss: 2 }, worker: { cpu: 2, pss: 1.6 } };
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

async function deploy(system: System, hosts: Hosts): Promise<void> {
  hosts.image();
  if (system === "nomad") await deployOnNomad(hosts, tasksANode);
  else {
    await hosts.init();
    await hosts.first.dockerOk("network", "create", "--driver=overlay", "app");
    await hosts.first.dockerOk(
      ...["service", "create", "--detach", "--name=web", "--network=app", "--publish=8080:8080"],
      ...[`--replicas=${ROLES.length * tasksANode}`, `--replicas-max-per-node=${tasksANode}`],
      ...["--no-resolve-image", WEB_IMAGE],
    );
  }
  await eventually("all tasks run", START_MS, async () => {
    return (await runningOn(hosts)).length === ROLES.length * tasksANode;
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

/** @returns for each round, the parts of each of `ROLES` */
async function measure(system: System): Promise<readonly (readonly Parts[])[]> {
  // Without a `swarm init`, the hosts of Docker Swarm are plain engines.
  const orchestrator = system === "skep" ? "skep" : "swarm";
  const count = ROLES.length;
  const hosts = await startHosts({ count, managers, orchestrator, flags: SKEPD_DEFAULTS });
  try {
    await deploy(system, hosts);
    const leader = managers === 1 ? hosts.first : await hosts.leader();
    const nodes = [leader, ...hosts.nodes.filter((host) => host !== leader)];
    const settled = await activityOf(hosts);
    await pause(settleMs);
    const { logLines } = await activityOf(hosts);
    const measured: Parts[][] = [];
    while (measured.length < rounds) {
      console.error(`${system}: round ${measured.length + 1} of ${rounds}`);
      const [since, before] = [performance.now(), nodes.map(processesOf)];
      await pause(windowMs);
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

for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => process.exit(130));
const results = new Map<System, readonly (readonly Parts[])[]>();
for (const system of systems) results.set(system, await measure(system));

console.log(`${"".padEnd(35)}% of a core       PSS, MiB   anonymous, MiB`);
for (const role of new Set(ROLES)) {
  const partsOf = (system: System): Parts[] =>
    (results.get(system) ?? []).flatMap((round) => round.filter((_, at) => ROLES[at] === role));
  const totalOf = (system: System): Footprint =>
    medianOf(partsOf(system), (name) => !name.startsWith(SHIM));
  for (const system of systems) {
    const peer = system !== "swarm" && systems.includes("swarm") ? totalOf("swarm") : undefined;
    print(`${role}, ${system}`, totalOf(system), peer);
    if (!values.processes) continue;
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
