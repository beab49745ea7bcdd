/**
 * Measures what a task costs the leader, while it runs and with its history. The limit on a
 * cluster's tasks follows from these figures (manager/task-limit/limit.ts). With `--deploys`, it
 * shows whether past deploys leave anything in the leader's memory.
 */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { optional, whole, wholeFrom } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { ALONE } from "../beside.ts";
import { BenchCluster } from "../cluster/bench-cluster.ts";
import { joinTokens, startManagers } from "../cluster/managers.ts";

/** Docker's default: a slot keeps its task and four that have ended. */
const HISTORY = 5;
const WAIT_MS = 120_000;
const MIB = 2 ** 20;
const DEPLOYED_SERVICES = 10;
const SAMPLES = 10;

/** Returns the use of each thread, the main thread's first. */
async function memoryOf(
  { leader }: BenchCluster,
  memoryFile: string,
): Promise<readonly NodeJS.MemoryUsage[]> {
  rmSync(memoryFile, { force: true });
  process.kill(leader.pid, "SIGUSR2");
  await eventually("the leader reports its memory", WAIT_MS, () => existsSync(memoryFile));
  return JSON.parse(readFileSync(memoryFile, "utf8"));
}

async function measure(cluster: BenchCluster, memoryFile: string, tasks: number): Promise<void> {
  const { api } = cluster.leader;
  const [empty] = await memoryOf(cluster, memoryFile);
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
    const [now] = await memoryOf(cluster, memoryFile);
    const each = (of: "heapUsed" | "rss"): number => Math.round((now[of] - empty[of]) / tasks);
    console.log(`${kept} a slot: heap ${each("heapUsed")} bytes, process ${each("rss")} bytes`);
  }
}

/** In each round all services get a new image, and as many others are created and removed. */
async function deployOften(
  cluster: BenchCluster,
  memoryFile: string,
  deploys: number,
): Promise<void> {
  const { api } = cluster.leader;
  const post = (path: string, body: unknown, query = {}): Promise<unknown> =>
    api.call(path, { method: "POST", body, query });
  const specOf = (Name: string, round: number) => ({
    Name,
    TaskTemplate: { ContainerSpec: { Image: `fake/fast:${round}` }, Networks: [{ Target: "app" }] },
    Mode: { Replicated: { Replicas: 2 } },
    UpdateConfig: { Parallelism: 0, Monitor: 1_000_000 },
    EndpointSpec: { Ports: [{ TargetPort: 80 }] },
  });
  const deploy = async (name: string, round: number): Promise<unknown> => {
    if (round === 1) return post("/services/create", specOf(name, round));
    return eventually(`${name} is updated`, WAIT_MS, async () => {
      const { Version } = await api.call(`/services/${name}`);
      return post(`/services/${name}/update`, specOf(name, round), { version: Version.Index });
    });
  };
  await post("/networks/create", { Name: "app", Driver: "overlay" });
  const names = Array.from({ length: DEPLOYED_SERVICES }, (_, at) => `web-${at}`);
  const rounds = Math.ceil(deploys / names.length);
  for (let round = 1; round <= rounds; round++) {
    const guests = names.map((name) => `${name}-guest-${round}`);
    await Promise.all([
      ...names.map((one) => deploy(one, round)),
      ...guests.map((one) => deploy(one, 1)),
    ]);
    const started = round * 4 * names.length;
    await eventually("all tasks run", WAIT_MS, () => cluster.count("running") >= started);
    await Promise.all(guests.map((one) => api.call(`/services/${one}`, { method: "DELETE" })));
    if (round % Math.ceil(rounds / SAMPLES) !== 0) continue;
    const threads = await memoryOf(cluster, memoryFile);
    const list = (of: "heapUsed" | "external"): string =>
      threads.map((one) => mib(one[of])).join(" + ");
    const used = `heaps ${list("heapUsed")}, buffers ${list("external")}, process ${mib(threads[0].rss)}`;
    console.log(`${round * names.length} deploys: ${used}`);
  }
}

function mib(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`;
}

export const program = declare({
  needs: "build",
  options: {
    tasks: whole("how many tasks", 10_000),
    agents: whole("how many agents", 50, 2),
    deploys: optional("measures after this many deploys of small services", "N", wholeFrom(1)),
  },
  async run({ tasks, agents, deploys }, run) {
    const folder = run.folder();
    const memoryFile = join(folder, "memory.json");
    const { env } = process;
    const options = env["NODE_OPTIONS"] ?? "";
    env["MEMORY_FILE"] = memoryFile;
    env["NODE_OPTIONS"] = `${options} --import ${new URL("./probe.mjs", import.meta.url).href}`;
    const managers = await startManagers({ folder, count: 1, profileFolder: undefined });
    env["NODE_OPTIONS"] = options;
    const cluster = new BenchCluster(managers, agents, ALONE, deploys !== undefined);
    run.atEnd(() => cluster.stop());
    await cluster.join(agents, (await joinTokens(cluster.leader)).Worker);
    await Promise.all(cluster.fleets.map((fleet) => fleet.connect()));
    if (deploys === undefined) await measure(cluster, memoryFile, tasks);
    else await deployOften(cluster, memoryFile, deploys);
  },
});
