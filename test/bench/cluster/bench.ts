/** Real managers and many agents with fake runtimes, on loopback. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import {
  choice,
  flag,
  optional,
  refuse,
  type Values,
  whole,
  wholeFrom,
} from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { ALONE, BESIDE_OPTIONS, comparison, type Figure, runBeside, type Turn } from "../beside.ts";
import { BenchCluster } from "./bench-cluster.ts";
import {
  burstFigures,
  type Figures,
  joinFigure,
  leaderMsPerTask,
  networkFigures,
  tasksPerSecond,
} from "./figures.ts";
import { growthPlot } from "./growth-plot.ts";
import { startManagers } from "./managers.ts";
import { createNetworks } from "./networks.ts";
import * as phases from "./phases.ts";
import { printProfile } from "./profile.ts";

const METHOD = `
Real managers and agents with fake runtimes run on loopback. The agents join, and open their standby
connections to the followers. Then ten services give each agent ten tasks at once: the burst. The
clock stops when the leader acknowledges that the last RUNNING is committed. Meanwhile a service of
one task is created every 200 ms, for an agent that has a process to itself. 100 more follow one at
a time on the quiet cluster. Then all tasks are listed, an agent is killed, the leader is stopped,
and all managers restart without their agents.

A pause is the longest delay of a process's event loop, with its waits for a processor. With many
thousands of agents, their processes take as much CPU time as the leader. Most of a join's cost is
its two TLS handshakes, so it depends on the curve that the system's OpenSSL configuration prefers.

With --networks, each service has 20 replicas and an overlay of its own, every tenth has a route,
and three agents are edges. The agents acknowledge and count their networks' rows, but program no
kernel. A task waits until its host is on its networks.
`;

const TASKS_AN_AGENT = 10;
const SERVICES = 10;
const REPLICAS_WITH_NETWORKS = 20;
const PLOTTED_AGENTS = [10, 100, 1_000, 3_000, 10_000];

interface Size {
  readonly agents: number;
  readonly services: number;
  readonly replicasPerService: number;
}

const OPTIONS = {
  agents: optional("1000 by default", "N", wholeFrom(2)),
  tasks: optional(`${TASKS_AN_AGENT} for each agent by default`, "N", wholeFrom(1)),
  services: optional(
    `${SERVICES} by default, or one for ${REPLICAS_WITH_NETWORKS} tasks with --networks`,
    "N",
    wholeFrom(1),
  ),
  networks: flag("gives every service an overlay, and a tenth of them a route"),
  compare: flag("runs the services of --networks without and with them, and gives the ratios"),
  managers: whole("how many managers", 3),
  small: flag("200 agents"),
  full: flag("5,000 agents"),
  cold: flag("does not wait for standby connections"),
  kill: flag("kills the leader instead of stopping it"),
  profile: optional("also shows where the leader's time goes; slower", "FOLDER", String),
  plot: optional("plots the figures from 10 to 10,000 agents", "FILE.svg", String),
  until: choice("the last phase", ["end", "burst", "joins"]),
  ...BESIDE_OPTIONS,
};
type Settings = Values<typeof OPTIONS>;

interface Result {
  /** Missing after `--until joins`. */
  readonly figures?: Figures;
  readonly compared: readonly Figure[];
}

/** Gives way only while its cluster is at rest, without handshakes for standby connections. */
async function measure(cluster: BenchCluster, size: Size, settings: Settings): Promise<Result> {
  const { agents, services, replicasPerService } = size;
  const { networks, managers, until, cold, kill } = settings;
  const joinCpuMs = await phases.joinNodes(cluster, agents);
  const compared = [joinFigure(joinCpuMs)];
  if (until === "joins") return { compared };
  if (!cold) await phases.awaitStandbys(cluster, agents);
  if (networks) await createNetworks(cluster, services);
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
  if (managers >= 3) compared.push(await phases.stopLeader(cluster, kill));
  compared.push(await phases.restartManagers(cluster));
  return { figures, compared };
}

async function measureNewCluster(size: Size, turn: Turn, settings: Settings): Promise<Result> {
  const { managers, profile } = settings;
  const folder = mkdtempSync(join(tmpdir(), "skep-bench-cluster-"));
  let cluster: BenchCluster | undefined;
  const remove = (): void => {
    // After a signal they still run, and would write new files.
    for (const manager of cluster?.managers ?? []) manager.kill();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once("exit", remove);
  try {
    const options = { folder, count: managers, profileFolder: profile, build: turn.build };
    cluster = new BenchCluster(await startManagers(options), size.agents, turn, settings.networks);
    const { pid } = cluster.leader;
    const result = await measure(cluster, size, settings);
    await cluster.stop();
    if (profile !== undefined) printProfile(profile, pid, cluster);
    return result;
  } finally {
    await cluster?.stop();
    process.off("exit", remove);
    remove();
  }
}

function measureSize(agents: number, turn: Turn, settings: Settings): Promise<Result> {
  const { managers, networks, tasks = TASKS_AN_AGENT * agents } = settings;
  const { services = networks ? Math.ceil(tasks / REPLICAS_WITH_NETWORKS) : SERVICES } = settings;
  turn.print(
    `\n== ${managers} managers, ${agents} agents, ${tasks} tasks of ${services} services` +
      `${networks ? " with networks" : ""}, ${cpus().length} processors shared by all\n`,
  );
  return measureNewCluster(
    { agents, services, replicasPerService: Math.ceil(tasks / services) },
    turn,
    settings,
  );
}

async function plot(file: string, settings: Settings): Promise<void> {
  if (settings.until === "joins") refuse("--until", "joins", "burst or end with --plot");
  const runs: (readonly [Figures, agents: number])[] = [];
  for (const agents of PLOTTED_AGENTS) {
    const { figures } = await measureSize(agents, ALONE, settings);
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

/** Both sides have the same services. Each goes first in every other turn. */
async function compare(agents: number, settings: Settings): Promise<void> {
  const { tasks = TASKS_AN_AGENT * agents, turns } = settings;
  const { services = Math.ceil(tasks / REPLICAS_WITH_NETWORKS) } = settings;
  const [plain, networked]: Figure[][] = [[], []];
  for (let turn = 0; turn < turns; turn++) {
    for (const networks of turn % 2 === 0 ? [false, true] : [true, false]) {
      const side = { ...settings, services, networks, until: "burst" } as const;
      const { figures } = await measureSize(agents, ALONE, side);
      (networks ? networked : plain).push(...networkFigures(figures));
    }
  }
  console.log(`\n==== medians of ${turns} turns; less is better\n`);
  console.log(comparison(networked, plain, ["WITHOUT NETWORKS", "WITH"]));
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: OPTIONS,
  run(settings) {
    if ((settings.networks || settings.compare) && settings.beside !== undefined) {
      refuse("--beside", settings.beside, "none with --networks, which a release's agents lack");
    }
    if (settings.plot !== undefined) return plot(settings.plot, settings);
    const { full, small, cold, agents = full ? 5_000 : small ? 200 : 1_000 } = settings;
    if (settings.compare) return compare(agents, settings);
    return runBeside(settings, async (turn) => {
      // A cold cluster is never at rest, so it ends before the other starts.
      const own = cold ? { ...turn, giveWay: ALONE.giveWay } : turn;
      return (await measureSize(agents, own, settings)).compared;
    });
  },
});
