/** Measures what one stack costs a real manager at two sizes, with agents whose runtimes are fake. */

import { setTimeout as pause } from "node:timers/promises";
import { table } from "../../../cli/base/output.ts";
import type { ApiClient } from "../../../cli/connection/api-client.ts";
import { BACKUP_SECRETS, largeStack } from "../../lib/large-stack.ts";
import { optional, whole, wholes } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { ALONE } from "../beside.ts";
import { BenchCluster } from "../cluster/bench-cluster.ts";
import { startManagers } from "../cluster/managers.ts";
import { createNetworks } from "../cluster/networks.ts";
import { joinNodes } from "../cluster/phases.ts";
import { printProfile } from "../cluster/profile.ts";

const METHOD = `
Each size gets a new cluster of one real manager, and agents with fake runtimes. Of ten services,
five have a volume, three of those have backups, one has a folder, one is a site, and one publishes
a port. The benchmark makes each command's requests itself, so the figures leave out skep, Compose
and skepd. The fake agents make no backups, and answer no questions about volumes.

The figures are the CPU time of all the manager's threads. Those of status, why and /metrics are
means of ten. A pause is counted in the main thread's CPU time, so it lasts longer on a busy
machine. The smaller stack also pays for compiling the code, which lowers the ratios.
`;

const BOUND_MS = 300_000;
/** The kernel counts CPU time in steps of 10 ms, so a quick request is repeated. */
const REPEATS = 10;
const REST_MS = 5_000;
const QUIET = { ...ALONE, print: () => {} };

interface Cost {
  readonly name: string;
  readonly cpuMs: number;
  readonly pauseMs: number;
}

const ms = (time: number): string => `${time.toFixed(0)} ms`;

function deploy(api: ApiClient, body: object, stack = "shop", prefix = ""): Promise<unknown> {
  const path = `${prefix}/skep/v1/stacks/${stack}/deploy`;
  return api.call(path, { method: "POST", body, timeoutMs: BOUND_MS });
}

/** Makes the requests of `skep diff`. */
async function diff(api: ApiClient, body: object): Promise<void> {
  const { ID } = await api.call("/skep/v1/plans", { method: "POST" });
  await deploy(api, body, "shop", `/skep/v1/plans/${ID}/docker`);
  await api.call(`/skep/v1/plans/${ID}`, { timeoutMs: BOUND_MS });
  await api.call(`/skep/v1/plans/${ID}`, { method: "DELETE" });
}

/** Makes the requests of `skep status`. */
async function status(api: ApiClient): Promise<void> {
  const problems = "/skep/v1/problems?indispensable=1";
  for (const path of [problems, "/nodes", "/services", problems, "/skep/v1/evidence"]) {
    await api.call(path);
  }
}

async function measure(cluster: BenchCluster, services: number): Promise<readonly Cost[]> {
  const { leader } = cluster;
  const { api } = leader;
  const costs: Cost[] = [];
  const step = async (name: string, work: () => Promise<unknown>, repeats = 1): Promise<void> => {
    const phase = await cluster.measure(name, async () => {
      for (let done = 0; done < repeats; done++) await work();
    });
    costs.push({ name, cpuMs: phase.leader.cpuMs / repeats, pauseMs: leader.busyMs });
  };
  const untilRunning = (tasks: number): Promise<unknown> =>
    eventually(`${tasks} tasks have run`, BOUND_MS, () => cluster.count("running") >= tasks);
  const [first, second] = [largeStack("shop", services), largeStack("shop", services, 2)];
  await step("a first deploy", () => deploy(api, first));
  await step("its tasks start", () => untilRunning(services));
  await step(`${REST_MS / 1_000} s at rest`, () => pause(REST_MS));
  await step("an unchanged deploy", () => deploy(api, first));
  await step("diff of a change to all", () => diff(api, second));
  await step("status", () => status(api), REPEATS);
  await step("why", () => api.call("/skep/v1/why/shop_app-2", { timeoutMs: BOUND_MS }), REPEATS);
  await step("/metrics", async () => (await api.stream("/metrics")).toArray(), REPEATS);
  await step("a deploy that changes all", () => deploy(api, second));
  await step("its tasks are replaced", () => untilRunning(2 * services));
  await step("another stack of 10", () => deploy(api, largeStack("blog", 10), "blog"));
  return costs;
}

async function measureNewCluster(
  run: Run,
  services: number,
  agents: number,
  profileFolder: string | undefined,
): Promise<readonly Cost[]> {
  const managers = await startManagers({ folder: run.folder(), count: 1, profileFolder });
  const cluster = new BenchCluster(managers, agents, profileFolder ? ALONE : QUIET, true);
  const { api, pid } = cluster.leader;
  try {
    await joinNodes(cluster, agents);
    await createNetworks(cluster, 0);
    for (const body of BACKUP_SECRETS) await api.call("/secrets/create", { method: "POST", body });
    const costs = await measure(cluster, services);
    run.note(`${services} services: the agents have lost ${cluster.count("lost")} sessions`);
    return costs;
  } finally {
    await cluster.stop();
    if (profileFolder !== undefined) printProfile(profileFolder, pid, cluster);
  }
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: {
    services: wholes("the sizes of the stack", [50, 500]),
    agents: whole("how many nodes run its tasks", 5, 3),
    profile: optional("also shows where the manager's time goes; slower", "FOLDER", String),
  },
  async run({ services: sizes, agents, profile }, run) {
    const columns: (readonly Cost[])[] = [];
    for (const size of sizes) columns.push(await measureNewCluster(run, size, agents, profile));
    const rows = columns[0].map(({ name, cpuMs }, at) => {
      const last = columns[columns.length - 1][at];
      const costs = sizes.map((size, one) => [`of${size}`, ms(columns[one][at].cpuMs)]);
      const ratio = (last.cpuMs / cpuMs).toFixed(1);
      return { name, ...Object.fromEntries(costs), ratio, pause: ms(last.pauseMs) };
    });
    const heads = Object.fromEntries(sizes.map((size) => [`of${size}`, `${size} SERVICES`]));
    const last = { ratio: "RATIO", pause: "LONGEST PAUSE" };
    console.log(table(rows, { name: "THE MANAGER'S CPU TIME", ...heads, ...last }));
  },
});
