/** Decides which nodes a run takes and in which order, what each costs, and words the plan. */

import type { ApiNode, ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import type { PlannedService } from "../../../../shared/domain/api/plan-report.ts";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import { SERVE_LABEL } from "../../../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import {
  queuedRebootOf,
  type Reboot,
  type RebootRequest,
  rebootCommand,
  rebootOf,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import { isOnNode, type TaskState } from "../../../../shared/domain/task-state.ts";
import type { SoleImage } from "../../../../shared/features/plan/loss.ts";
import type { AddressStatus } from "../../../../shared/features/sites/floating/address-report.ts";
import { formatExactDuration } from "../../../../shared/util/duration.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { tooOldAmong } from "../../../api/node-versions.ts";
import { joinLines } from "../../../base/output.ts";
import type { LoginOptions } from "../machines/login-driver.ts";
import { isDown, isReady, nameOf } from "../nodes.ts";
import { isDataPath } from "../retire/left-data.ts";
import { type Cluster, inOrder, roleOf, troublesOf } from "../upgrade/plan.ts";

export interface Facts extends Cluster {
  readonly volumes: readonly VolumeReport[];
  readonly addresses: readonly AddressStatus[];
  /** True while a backup of the cluster's state runs. */
  readonly backsUp: boolean;
}

export interface RebootOptions extends RebootRequest, LoginOptions {
  readonly timeoutMs: number;
  readonly unlockKeyFile?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

interface Choice extends Record<"nodes" | "down", readonly ApiNode[]> {
  readonly obstacles: readonly string[];
  /** The label of the nodes until their turn. */
  readonly queued: Reboot;
}

/** Returns the nodes that an earlier run of the same command has not finished. */
function leftOver({ nodes, atMs }: Cluster, request: RebootRequest): readonly ApiNode[] {
  return nodes.filter(({ Spec }) => {
    const reboot = queuedRebootOf(Spec);
    if (reboot === undefined || rebootCommand(reboot) !== rebootCommand(request)) return false;
    return reboot.step !== "queued" || atMs < reboot.untilMs;
  });
}

/** @param ownId of the node on which the command runs */
export function choose(
  cluster: Cluster,
  request: RebootRequest,
  asked: readonly ApiNode[],
  ownId?: string,
): Choice {
  const { named, upgrade, ifNeeded } = request;
  const left = leftOver(cluster, request);
  const all = left.length > 0 ? left : named.length > 0 ? asked : cluster.nodes;
  const down = all.filter((node) => isDown(node) && !rebootOf(node.Spec));
  const nodes = all.filter((node) => !down.includes(node));
  // A node that an earlier run has begun returns before the others are judged.
  const judged = left.some(({ Spec }) => rebootOf(Spec)) ? [] : nodes;
  const obstacles = [
    ...tooOldAmong(cluster.nodes.filter((node) => node.ManagerStatus && !isDown(node))),
    nodes.some(({ ID }) => ID === ownId) &&
      "This command runs on one of these nodes, and would end with it. Run it on another computer.",
    ...down.map((node) => named.length > 0 && `${nameOf(node)} is down.`),
    named.length === 0 &&
      nodes.length === 0 &&
      `An earlier run has left only nodes that are down: ${down.map(nameOf).join(", ")}. Start them to finish it, or name the nodes to reboot.`,
    ...[...new Set(judged.flatMap((node) => obstacleTo(cluster, node) ?? []))],
  ].flatMap((text) => text || []);
  const blank = { availability: "active", waits: [], keeps: [], enough: {} } as const;
  const queued: Reboot = {
    step: "queued",
    runMs: cluster.atMs,
    untilMs: cluster.atMs + DAY_MS,
    named,
    upgrade,
    ifNeeded,
    ...blank,
  };
  return { nodes, down, obstacles, queued };
}

/**
 * A node that an earlier run has begun comes first. A primary comes last, and so switches over
 * once. Among primaries that is the one on the most networks: a database, and not its own etcd.
 */
export function inRebootOrder(cluster: Cluster, ids: ReadonlySet<string>): readonly ApiNode[] {
  const rank = (node: ApiNode): number => {
    const served = primariesOn(cluster, node);
    const reach = served.map(({ Spec }) => 1 + (Spec.TaskTemplate?.Networks?.length ?? 0));
    return rebootOf(node.Spec) ? -1 : Math.max(0, ...reach);
  };
  const nodes = inOrder(cluster.nodes.filter(({ ID }) => ids.has(ID)));
  return nodes.toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the running tasks of the services of which one task serves. */
function membersOn(cluster: Cluster, node: ApiNode): readonly ApiTask[] {
  const services = cluster.services.filter(({ Spec }) => labelOf(Spec, SERVE_LABEL) === "one");
  return tasksOn(cluster, node).filter(
    ({ ServiceID, Status }) =>
      Status.State === "running" && services.some(({ ID }) => ID === ServiceID),
  );
}

function primariesOn(cluster: Cluster, node: ApiNode): readonly ApiService[] {
  const serving = membersOn(cluster, node).filter(({ Status }) => Status.SkepCheck?.Passes);
  return cluster.services.filter(({ ID }) => serving.some(({ ServiceID }) => ServiceID === ID));
}

/** Returns the tasks that the node has and that have not ended. */
export function tasksOn({ tasks }: Cluster, node: ApiNode): readonly ApiTask[] {
  return tasks.filter(
    ({ NodeID, Status }) =>
      NodeID === node.ID && isOnNode({ status: { state: Status.State as TaskState } }),
  );
}

/** True if the cluster has no quorum without any one of its managers. */
export function hasFewManagers({ nodes }: Cluster): boolean {
  return nodes.filter(({ ManagerStatus }) => ManagerStatus).length < 3;
}

/** Says why the node must not go now. */
export function obstacleTo(cluster: Cluster, node: ApiNode, isBegun = false): string | undefined {
  const { nodes } = cluster;
  const others = nodes.filter(({ ID }) => ID !== node.ID);
  const busy = (isBegun ? others : nodes).find(({ Spec }) => rebootOf(Spec));
  if (busy)
    return `Another command reboots ${nameOf(busy)}. \`skep status\` says how to finish it.`;
  // The managers would keep this task running, while the node's other tasks are down already.
  const short = cluster.verdicts.find(
    ({ id, ready, wanted }) =>
      ready < wanted &&
      membersOn(cluster, node).some((one) => one.ServiceID === id && !one.Status.SkepCheck?.Unfit),
  );
  if (short)
    return `${short.name} has ${short.ready} of ${short.wanted} replicas, and stops only one at a time. Fix that first.`;
  if (node.ManagerStatus === undefined) return undefined;
  const managers = others.filter(({ ManagerStatus }) => ManagerStatus);
  const away = managers.filter(
    (one) => !isReady(one) || one.ManagerStatus?.Reachability !== "reachable",
  );
  if (away.length === 0 || 2 * (managers.length - away.length) > managers.length + 1)
    return undefined;
  const names = away.map(nameOf).join(", ");
  return `Without ${nameOf(node)} the cluster would lose its quorum, because it lacks ${names}. Start, unlock or demote that first.`;
}

export interface Forecast {
  /** The ids of the services that wait for the node. */
  readonly waits: readonly string[];
  /** The ids of the services whose restart policy starts no other task. */
  readonly ends: readonly string[];
  /** The ids of the services that end or leave their data. The operator must have agreed to that. */
  readonly losses: readonly string[];
  readonly gaps: readonly string[];
}

/** @param planned what the node's drain did to a copy of the cluster */
export function forecastOf(
  facts: Facts,
  node: ApiNode,
  planned: readonly PlannedService[],
  soleImages: readonly SoleImage[] = [],
): Forecast {
  const [here, primaries] = [tasksOn(facts, node), primariesOn(facts, node)];
  const users = facts.volumes.flatMap(({ NodeID, Services }) =>
    NodeID === node.ID ? Services : [],
  );
  const [waits, ends, left, gaps]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const service of facts.services) {
    const { ID, Spec } = service;
    const own = here.filter(({ ServiceID }) => ServiceID === ID).length;
    if (own === 0 && !users.includes(Spec.Name ?? "")) continue;
    const drained = planned.find((one) => one.ID === ID);
    const leaves = drained !== undefined && drained.Waiting.length + drained.Stopped === 0;
    if (!leaves) waits.push(ID);
    if (own === 0 || isJob(Spec)) continue;
    const { ready = 0, wanted = 0 } = facts.verdicts.find(({ id }) => id === ID) ?? {};
    const tell = (gap: string): void => void gaps.push(`${Spec.Name} ${gap}`);
    if (Spec.TaskTemplate?.RestartPolicy?.Condition === "none") {
      ends.push(ID);
      tell("ends there, and its restart policy starts no other task");
    } else if (leaves && (drained.Warnings?.length || writesFolder(service))) {
      left.push(ID);
      tell("starts elsewhere, without its data");
    } else if (!leaves && ready <= own) tell("is down until the node is back");
    else if (primaries.includes(service)) tell("is down until another of its tasks takes over");
    else if (!leaves) tell(`runs ${ready - own} of ${wanted} replicas`);
    else if (ready <= own && drained.UpdateRules.Order === "stop-first")
      tell("is down until it has started elsewhere");
    if (leaves && soleImages.some(({ nodeId, name }) => nodeId === node.ID && name === Spec.Name))
      tell("has its image only there, so its next node must first pull or fetch it");
  }
  return {
    waits,
    ends,
    losses: [...ends, ...left],
    gaps: [...gaps.sort(), ...siteGaps(facts, node)],
  };
}

/** A task that leaves its node also leaves each bind mount that does not tie it. */
function writesFolder({ Spec }: ApiService): boolean {
  return (Spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).some(
    ({ Type, ReadOnly, Source = "" }) => Type === "bind" && !ReadOnly && isDataPath(Source),
  );
}

function siteGaps({ http, addresses }: Facts, node: ApiNode): readonly string[] {
  const serving = http.Edges.filter(({ State }) => State === "running");
  const own = serving.find(({ NodeID }) => NodeID === node.ID);
  if (own === undefined || http.Routes.length === 0) return [];
  if (serving.length === 1)
    return ["the sites are down during the reboot, because no other edge serves"];
  const stuck = addresses.filter(({ Edges }) =>
    Edges.every(({ NodeID, State }) => NodeID === node.ID || !["holding", "ready"].includes(State)),
  );
  const silent = addresses.length > 0 ? stuck.map(({ Address }) => Address) : [own.Addr];
  return silent.map((address) => `the sites don't answer at ${address} during the reboot`);
}

export function planText(
  cluster: Cluster,
  turns: readonly { node: ApiNode; address: string; gaps: readonly string[] }[],
  plan: RebootOptions,
  isAutolocked: boolean,
): string {
  const managers = turns.some(({ node }) => node.ManagerStatus);
  const troubles = troublesOf(cluster);
  const lines = [
    leftOver(cluster, plan).length > 0 && "An earlier run of this command has left these nodes:",
    ...turns.flatMap(({ node, address, gaps }, at) => {
      const none = rebootOf(node.Spec) ? "its reboot is under way" : "no gap is expected";
      const head = `${at + 1}. ${nameOf(node)} (${roleOf(node)}, ${address})`;
      return [head, ...(gaps.length > 0 ? gaps : [none]).map((gap) => `   - ${gap}`)];
    }),
    "Skep takes one node at a time. Its jobs, backups and moves end, and its tasks run elsewhere or stop and wait. Volumes stay.",
    plan.upgrade && "Then it installs the distribution's updates, but no new Skep.",
    plan.ifNeeded && "It reboots only a machine whose system asks for that.",
    `The expected gaps send no notification, unless a step takes more than ${formatExactDuration(plan.timeoutMs)}.`,
    managers &&
      hasFewManagers(cluster) &&
      "With fewer than three managers, the cluster has no quorum while one reboots: it takes no command and replaces no task.",
    managers && isAutolocked && "Autolock is on. This command unlocks each manager.",
    troubles.length > 0 && "These problems exist already:",
    ...troubles.map((trouble) => `  - ${trouble}`),
  ];
  return joinLines(lines.flatMap((line) => (line ? escapedLine(line) : [])));
}
