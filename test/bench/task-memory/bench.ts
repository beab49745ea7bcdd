/** Measures what a task costs the leader, while it runs and with its history. */

import { join } from "node:path";
import { whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { ALONE } from "../beside.ts";
import { BenchCluster } from "../cluster/bench-cluster.ts";
import { joinTokens, startManagers } from "../cluster/managers.ts";
import { memoryOf, mib, PROBE } from "./heaps.ts";

const METHOD = `
One real manager and agents with fake runtimes run one service on one overlay network. The service
is restarted until each replica has five tasks, which is Docker's default history. After each start,
the manager collects its garbage. The figures are its growth for each replica. The heap is the main
thread's. The process includes the other threads, and memory that it has not given back.

The limit on a cluster's tasks follows from the last line (manager/task-limit/limit.ts).
`;

/** Docker's default: a slot keeps its task and four that have ended. */
const HISTORY = 5;
const WAIT_MS = 120_000;

async function measure(cluster: BenchCluster, memoryFile: string, tasks: number): Promise<void> {
  const { api, pid } = cluster.leader;
  const [empty] = await memoryOf(pid, memoryFile);
  console.log(`no tasks: heap ${mib(empty.heapUsed)}, process ${mib(empty.rss)}`);
  const network = {
    Name: "wide",
    Driver: "overlay",
    IPAM: { Config: [{ Subnet: "10.64.0.0/12" }] },
  };
  await api.call("/networks/create", { method: "POST", body: network });
  const body = {
    Name: "web",
    TaskTemplate: { ContainerSpec: { Image: "fake/fast:1" }, Networks: [{ Target: "wide" }] },
    Mode: { Replicated: { Replicas: tasks } },
    UpdateConfig: { Parallelism: 0 },
  };
  await api.call("/services/create", { method: "POST", body });
  for (let kept = 1; kept <= HISTORY; kept++) {
    if (kept > 1) await api.call("/skep/v1/services/web/restart", { method: "POST", body: {} });
    await eventually("all tasks run", WAIT_MS, () => cluster.count("running") >= kept * tasks);
    const [now] = await memoryOf(pid, memoryFile);
    const each = (of: "heapUsed" | "rss"): number => Math.round((now[of] - empty[of]) / tasks);
    console.log(`${kept} a slot: heap ${each("heapUsed")} bytes, process ${each("rss")} bytes`);
  }
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: {
    tasks: whole("how many tasks", 10_000),
    agents: whole("how many agents", 50, 2),
  },
  async run({ tasks, agents }, run) {
    const folder = run.folder();
    const memoryFile = join(folder, "memory.json");
    const { env } = process;
    const options = env["NODE_OPTIONS"] ?? "";
    env["MEMORY_FILE"] = memoryFile;
    env["NODE_OPTIONS"] = `${options} --import ${PROBE}`;
    const managers = await startManagers({ folder, count: 1, profileFolder: undefined });
    env["NODE_OPTIONS"] = options;
    const cluster = new BenchCluster(managers, agents, ALONE, false);
    run.atEnd(() => cluster.stop());
    await cluster.join(agents, (await joinTokens(cluster.leader)).Worker);
    await Promise.all(cluster.fleets.map((fleet) => fleet.connect()));
    await measure(cluster, memoryFile, tasks);
  },
});
