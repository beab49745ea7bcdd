/** Deploys the shop on three hosts, and looks into the cluster between the draws. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RaftStatus } from "../../../../cli/api/raft-status.ts";
import type { ApiNode, ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import type { Host, Hosts, HostsOptions } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { loadPostgresImage } from "../../volumes/entrusted/postgres-image.ts";
import type { Role } from "./draws.ts";
import type { Target } from "./kind.ts";
import { acknowledged, type Census, type Outcome } from "./rules.ts";
import { DATABASE, SCRIPTS, STACK, WEB } from "./shop.ts";

export const THREE_HOSTS: HostsOptions = { count: 3, managers: 3, disks: "two" };
const WAIT_MS = 30_000;
const LOG_LINES = 30;

export async function deployShop(hosts: Hosts): Promise<void> {
  await loadPostgresImage(hosts.nodes, { programs: [], scripts: SCRIPTS });
  await hosts.init();
  const file = join(hosts.folder, "shop.yaml");
  writeFileSync(file, JSON.stringify(STACK));
  await hosts.first.dockerOk("stack", "deploy", "-d", "--resolve-image=never", "-c", file, "shop");
  await spreadReplicas(hosts);
  // Neither the import of the image nor initdb syncs what it writes.
  for (const host of hosts.nodes) host.syncDisks();
}

/** Gives each host one web server again, so that the next fault hits one. */
export async function spreadReplicas(hosts: Hosts): Promise<void> {
  await eventually("the database runs, and a web server on each host", WAIT_MS, async () => {
    const { tasks } = await takeCensus(hosts);
    const places = tasks.filter(({ service }) => service === WEB).map(({ host }) => host);
    if (places.length !== hosts.nodes.length) throw new Error(`web servers run on [${places}]`);
    if (new Set(places).size === places.length) return tasks.length === places.length + 1;
    await hosts.first.skepOk("rebalance", WEB);
    return false;
  });
}

export async function takeCensus({ first }: Hosts): Promise<Census> {
  const [raft, tasks, services, nodes] = await Promise.all([
    first.api<RaftStatus>("/skep/v1/raft/status"),
    first.api<ApiTask[]>("/tasks"),
    first.api<ApiService[]>("/services"),
    first.api<ApiNode[]>("/nodes"),
  ]);
  return {
    term: raft.Term,
    tasks: tasks
      .filter(
        ({ Status, DesiredState }) => Status.State === "running" && DesiredState === "running",
      )
      .map(({ ID, ServiceID, NodeID }) => ({
        id: ID,
        service: services.find((one) => one.ID === ServiceID).Spec.Name,
        host: nodes.find((one) => one.ID === NodeID).Description.Hostname,
      })),
  };
}

async function databaseHost(hosts: Hosts): Promise<Host> {
  const { tasks } = await takeCensus(hosts);
  return hosts.named(tasks.find(({ service }) => service === DATABASE).host);
}

export function databaseContainer(host: Host): Promise<string> {
  return host.engine("ps", "-q", "--filter", `name=${DATABASE}`);
}

export async function findTarget(hosts: Hosts, role: Role): Promise<Target> {
  const [leader, database] = await Promise.all([hosts.leader(), databaseHost(hosts)]);
  const bystander = hosts.nodes.find((host) => host !== leader && host !== database);
  const victim = { leader, database, bystander }[role];
  const peer = [database, leader, bystander].find((host) => host !== victim);
  return { hosts, victim, peer, leader, database };
}

/** Returns a sentence for the database, and for each manager, that lacks an acknowledged write. */
export async function lostWrites(
  hosts: Hosts,
  outcomes: readonly Outcome[],
): Promise<readonly string[]> {
  const lost = (where: string, check: "write" | "api", stored: readonly string[]) => {
    const kept = new Set(stored);
    const ids = acknowledged(outcomes, check).filter((id) => !kept.has(id));
    return ids.length === 0 ? [] : [`${where} lost ${ids.length} writes, first ${ids[0]}`];
  };
  const home = await databaseHost(hosts);
  const query = ["psql", "-h", "/tmp", "-Atc", "select id from written"];
  const rows = await home.engine("exec", await databaseContainer(home), ...query);
  const ofManagers = hosts.nodes.map(async (host) => {
    const configs = await host.api<{ Spec: { Name: string } }[]>("/configs");
    const names = configs.map(({ Spec }) => Spec.Name);
    return lost(host.name, "api", names);
  });
  return [lost("the database", "write", rows.split("\n")), await Promise.all(ofManagers)].flat(2);
}

/** Returns each manager's status, and the end of its log. */
export async function describeCluster({ nodes }: Hosts): Promise<string> {
  const parts = nodes.map(async (host) => {
    const { code, stdout, stderr } = await host.skep("status");
    const tail = host.log().split("\n").slice(-LOG_LINES).join("\n");
    return `--- status on ${host.name}: exit ${code}\n${stdout}${stderr}--- log of ${host.name}\n${tail}`;
  });
  return (await Promise.all(parts)).join("\n");
}
