/**
 * Measures the control plane at size: real managers and many agents with fake runtimes, on
 * loopback.
 *
 *     npm run bench:cluster [-- --agents 1000 --tasks 10000 --services 10 --managers 3]
 *     npm run bench:cluster -- --small | --full     200 agents | 5,000, with 10 tasks each
 *     npm run bench:cluster -- --beside 0.2.0 [--turns 1]     in turns with that release
 *     npm run bench:cluster -- --until joins | burst          leaves out the later phases
 *     npm run bench:cluster -- --cold               does not wait for standby connections
 *     npm run bench:cluster -- --kill               kills the leader instead of stopping it
 *     npm run bench:cluster -- --profile FOLDER     also where the leader's time goes; slower
 *     npm run bench:cluster -- --plot FILE.svg      from 10 to 10,000 agents
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { oneOf, readOptions, refuseRemoved, wholeNumber } from "../../lib/options.ts";
import { ALONE, BESIDE_OPTIONS, type Figure, runBeside, type Turn } from "../beside.ts";
import { BenchCluster } from "./bench-cluster.ts";
import {
  burstFigures,
  type Figures,
  joinFigure,
  leaderMsPerTask,
  tasksPerSecond,
} from "./figures.ts";
import { growthPlot } from "./growth-plot.ts";
import { startManagers } from "./managers.ts";
import * as phases from "./phases.ts";
import { printProfile } from "./profile.ts";

const TASKS_AN_AGENT = 10;
const PLOTTED_AGENTS = [10, 100, 1_000, 3_000, 10_000];

interface Size {
  readonly agents: number;
  readonly replicasPerService: number;
}

refuseRemoved("swarmkit", "docs/design/benchmarks.md has SwarmKit's figures and their method.");
const values = readOptions({
  agents: { type: "string" },
  tasks: { type: "string" },
  services: { type: "string", default: "10" },
  managers: { type: "string", default: "3" },
  small: { type: "boolean", default: false },
  full: { type: "boolean", default: false },
  cold: { type: "boolean", default: false },
  kill: { type: "boolean", default: false },
  profile: { type: "string" },
  plot: { type: "string" },
  until: { type: "string", default: "end" },
  ...BESIDE_OPTIONS,
});
const services = wholeNumber("services", values.services, 1);
const managers = wholeNumber("managers", values.managers, 1);
const ends = ["burst", "end"] as const;
const until = oneOf("until", values.until, values.plot === undefined ? ["joins", ...ends] : ends);

interface Run {
  /** Missing after `--until joins`. */
  readonly figures?: Figures;
  readonly compared: readonly Figure[];
}

/** Gives way only while its cluster is at rest, without handshakes for standby connections. */
async function measure(cluster: BenchCluster, { agents, replicasPerService }: Size): Promise<Run> {
  const joinCpuMs = await phases.joinNodes(cluster, agents);
  const compared = [joinFigure(joinCpuMs)];
  if (until === "joins") return { compared };
  if (!values.cold) await phases.awaitStandbys(cluster, agents);
  await cluster.turn.giveWay();
  const burst = await phases.startTasks(cluster, services, replicasPerService);
  const figures = { ...burst, joinCpuMs, quietMs: await phases.startOneAtATime(cluster) };
  compared.push(...burstFigures(figures));
  phases.printFairness(cluster, figures);
  await phases.printTraces(cluster);
  if (until === "burst") return { figures, compared };
  compared.push(await phases.listTasks(cluster));
  await cluster.turn.giveWay();
  compared.push(await phases.killAgent(cluster));
  await cluster.turn.giveWay();
  if (managers >= 3) compared.push(await phases.stopLeader(cluster, values.kill));
  compared.push(await phases.restartManagers(cluster));
  return { figures, compared };
}

async function measureNewCluster(size: Size, turn: Turn): Promise<Run> {
  const folder = mkdtempSync(join(tmpdir(), "skep-bench-cluster-"));
  let cluster: BenchCluster | undefined;
  const remove = (): void => {
    // After a signal they still run, and would write new files.
    for (const manager of cluster?.managers ?? []) manager.kill();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once("exit", remove);
  try {
    const options = { folder, count: managers, profileFolder: values.profile, build: turn.build };
    cluster = new BenchCluster(await startManagers(options), size.agents, turn);
    const { pid } = cluster.leader;
    const run = await measure(cluster, size);
    await cluster.stop();
    if (values.profile !== undefined) printProfile(values.profile, pid, cluster);
    return run;
  } finally {
    await cluster?.stop();
    process.off("exit", remove);
    remove();
  }
}

function run(agents: number, turn: Turn): Promise<Run> {
  const tasks = wholeNumber("tasks", values.tasks ?? String(TASKS_AN_AGENT * agents), 1);
  turn.print(
    `\n== ${managers} managers, ${agents} agents, ${tasks} tasks of ${services} services, ` +
      `${cpus().length} processors shared by all\n`,
  );
  return measureNewCluster({ agents, replicasPerService: Math.ceil(tasks / services) }, turn);
}

async function plot(file: string): Promise<void> {
  const runs: (readonly [Figures, agents: number])[] = [];
  for (const agents of PLOTTED_AGENTS) {
    const { figures } = await run(agents, ALONE);
    if (figures !== undefined) runs.push([figures, agents]);
  }
  const of = (figure: (figures: Figures, agents: number) => number): readonly number[] =>
    runs.map((one) => figure(...one));
  const joinMs = of(({ joinCpuMs }, agents) => joinCpuMs / agents);
  const svg = growthPlot(PLOTTED_AGENTS, [
    { title: "tasks to RUNNING a second", values: of(tasksPerSecond) },
    { title: "the leader's CPU for a task, ms", values: of(leaderMsPerTask) },
    { title: "the leader's CPU for a join, ms", values: joinMs },
    { title: "the leader's memory, MiB", values: of(({ leaderMiB }) => leaderMiB) },
  ]);
  writeFileSync(file, svg);
}

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
if (values.plot !== undefined) await plot(values.plot);
else {
  const usual = values.full ? "5000" : values.small ? "200" : "1000";
  const agents = wholeNumber("agents", values.agents ?? usual, 2);
  await runBeside(values, async (turn) => {
    // A cold cluster is never at rest, so it ends before the other starts.
    const own = values.cold ? { ...turn, giveWay: ALONE.giveWay } : turn;
    return (await run(agents, own)).compared;
  });
}
