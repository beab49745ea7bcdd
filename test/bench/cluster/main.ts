/**
 * Measures the control plane at size: real managers and many agents with fake runtimes, on
 * loopback.
 *
 *     npm run bench:cluster [-- --agents 1000 --tasks 10000 --services 10 --managers 3]
 *     npm run bench:cluster -- --small | --full     200 agents | 5,000, with 10 tasks each
 *     npm run bench:cluster -- --cold               does not wait for standby connections
 *     npm run bench:cluster -- --kill               kills the leader instead of stopping it
 *     npm run bench:cluster -- --profile FOLDER     also where the leader's time goes; slower
 *     npm run bench:cluster -- --plot FILE.svg      from 10 to 10,000 agents
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions, refuseRemoved, wholeNumber } from "../../lib/options.ts";
import { BenchCluster } from "./bench-cluster.ts";
import { type Figures, leaderMsPerTask, tasksPerSecond } from "./figures.ts";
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

refuseRemoved("swarmkit", "docs/benchmarks.md has SwarmKit's figures and their method.");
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
});
const services = wholeNumber("services", values.services, 1);
const managers = wholeNumber("managers", values.managers, 1);

async function measure(cluster: BenchCluster, size: Size): Promise<Figures> {
  const { agents, replicasPerService } = size;
  const { pid } = cluster.leader;
  const joinCpuMs = await phases.joinNodes(cluster, agents);
  if (!values.cold) await phases.awaitStandbys(cluster, agents);
  const burst = await phases.startTasks(cluster, services, replicasPerService);
  const quietMs = await phases.startOneAtATime(cluster);
  await phases.printTraces(cluster);
  await phases.listTasks(cluster);
  await phases.killAgent(cluster);
  if (managers >= 3) await phases.stopLeader(cluster, values.kill);
  await phases.restartManagers(cluster);
  if (values.profile !== undefined) printProfile(values.profile, pid, cluster.phases);
  return { ...burst, joinCpuMs, quietMs };
}

async function measureNewCluster(size: Size): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), "skep-bench-cluster-"));
  let cluster: BenchCluster | undefined;
  try {
    const options = { folder, count: managers, profileFolder: values.profile };
    cluster = new BenchCluster(await startManagers(options), size.agents);
    return await measure(cluster, size);
  } finally {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

function run(agents: number): Promise<Figures> {
  const tasks = wholeNumber("tasks", values.tasks ?? String(TASKS_AN_AGENT * agents), 1);
  console.log(
    `\n== ${managers} managers, ${agents} agents, ${tasks} tasks of ${services} services, ` +
      `${cpus().length} processors shared by all\n`,
  );
  return measureNewCluster({ agents, replicasPerService: Math.ceil(tasks / services) });
}

async function plot(file: string): Promise<void> {
  const runs: (readonly [Figures, agents: number])[] = [];
  for (const agents of PLOTTED_AGENTS) runs.push([await run(agents), agents]);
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

if (values.plot !== undefined) await plot(values.plot);
else {
  const usual = values.full ? "5000" : values.small ? "200" : "1000";
  await run(wholeNumber("agents", values.agents ?? usual, 2));
}
