/** Judges a node after its upgrade, by comparing the cluster with how it was just before. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { SICKNESSES } from "../../../../shared/domain/nodes/node-sickness.ts";
import { headingOf, type Problem } from "../../../../shared/domain/verdict/problem.ts";
import { describeVerdict } from "../../../../shared/domain/verdict/verdict.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import { type Cluster, needsUpgrade, versionOf } from "./plan.ts";

export interface Trouble {
  readonly text: string;
  /** True if waiting can't cure it. */
  readonly isFinal: boolean;
}

const UNSETTLED = "the managers' list of problems is not up to date";

/** Returns undefined if the node runs the version, and nothing is worse than before. */
export function troubleAfter(
  before: Cluster,
  now: Cluster,
  nodeId: string,
  version: string,
): Trouble | undefined {
  const node = now.nodes.find(({ ID }) => ID === nodeId);
  if (node === undefined) return { text: "it was removed from the cluster", isFinal: true };
  const ended = endedTask(before, now, nodeId);
  if (ended !== undefined) return { text: ended, isFinal: true };
  const text =
    nodeTrouble(before, node, version) ??
    (now.isSettling ? UNSETTLED : undefined) ??
    edgeTrouble(before, now, nodeId) ??
    serviceTrouble(before, now) ??
    newProblems(before, now).find(({ nodes }) => nodes.some(({ id }) => id === nodeId))?.title;
  return text === undefined ? undefined : { text, isFinal: false };
}

/**
 * Says which of the nodes that have the version already are not well. An earlier run may have
 * stopped at one, and a second run must not take the same package to the next node. What was wrong
 * before that run is unknown here, so a mere warning does not count.
 */
export function unwellAmong(
  cluster: Cluster,
  nodes: readonly ApiNode[],
  version: string,
): readonly string[] {
  return nodes.flatMap((node) => {
    const trouble = needsUpgrade(node, version) ? undefined : unwellnessOf(cluster, node);
    return trouble ? `${nameOf(node)} has Skep ${version} already, but ${trouble}.` : [];
  });
}

/** Undefined if the node is well, or has only a warning. */
export function unwellnessOf(
  { problems, isSettling, http }: Cluster,
  node: ApiNode,
): string | undefined {
  const sickness = node.Status.SkepSickness;
  const edge = http.Edges.find(({ NodeID, State }) => NodeID === node.ID && State !== "running");
  const problem = problems.find(
    ({ kind, severity, nodes }) =>
      severity === "critical" && kind !== "failing-site" && nodes.some(({ id }) => id === node.ID),
  );
  if (!isReady(node)) return `it is ${node.Status.State}`;
  return (
    (sickness && SICKNESSES[sickness]) ??
    (edge && `its edge does not serve: ${edge.Problem || edge.State}`) ??
    problem?.title ??
    (isSettling ? UNSETTLED : undefined)
  );
}

function nodeTrouble(before: Cluster, node: ApiNode, version: string): string | undefined {
  if (!isReady(node)) return `${nameOf(node)} is ${node.Status.State}`;
  if (needsUpgrade(node, version)) return `it reports Skep ${versionOf(node)}, not ${version}`;
  if (isManager(node) && node.ManagerStatus?.Reachability !== "reachable") {
    return "the other managers don't reach it";
  }
  const [earlier, sickness] = [before.nodes.find(({ ID }) => ID === node.ID), node].map(
    (one) => one?.Status.SkepSickness,
  );
  return sickness === undefined || sickness === earlier ? undefined : SICKNESSES[sickness];
}

/** Counts only servers that were well and that nobody has changed, so no other cause is at hand. */
function endedTask(before: Cluster, now: Cluster, nodeId: string): string | undefined {
  const tasks = new Map(now.tasks.map((task) => [task.ID, task]));
  for (const { ID, NodeID, ServiceID, Status, DesiredState } of before.tasks) {
    if (NodeID !== nodeId || Status.State !== "running" || DesiredState !== "running") continue;
    const task = tasks.get(ID);
    if (task === undefined || task.DesiredState === "remove") continue;
    if (task.Status.State === "running" || task.Status.State === "complete") continue;
    if (!wasWell(before, ServiceID) || !isUnchanged(before, now, ServiceID)) continue;
    const name = now.services.find((service) => service.ID === ServiceID)?.Spec.Name;
    return `a task of ${name} has ended there: ${task.Status.Err || task.Status.State}`;
  }
  return undefined;
}

function wasWell({ verdicts, problems, services }: Cluster, id: string): boolean {
  return (
    verdicts.some((verdict) => verdict.id === id && verdict.state === "well") &&
    services.some(({ ID, Spec }) => ID === id && !isJob(Spec)) &&
    // A service in a crash loop looks well between two crashes.
    !problems.some(({ kind, services: [first] }) => kind === "crash-loop" && first?.id === id)
  );
}

function isUnchanged(before: Cluster, now: Cluster, id: string): boolean {
  const [earlier, present] = [before, now].map(
    ({ services }) => services.find(({ ID }) => ID === id)?.Version.Index,
  );
  return earlier === present;
}

function serviceTrouble(before: Cluster, now: Cluster): string | undefined {
  const worse = now.verdicts.find(({ id, isOk, state }) => {
    const isBusy = state === "starting" || state === "updating";
    return !isOk && wasWell(before, id) && (!isBusy || isUnchanged(before, now, id));
  });
  return worse && describeVerdict(worse);
}

function edgeTrouble(before: Cluster, now: Cluster, nodeId: string): string | undefined {
  const [earlier, edge] = [before, now].map(({ http }) =>
    http.Edges.find(({ NodeID }) => NodeID === nodeId),
  );
  if (earlier?.State === "running" && edge !== undefined) {
    if (edge.Problem !== "" && earlier.Problem === "") return `its edge fails: ${edge.Problem}`;
    if (edge.State !== "running") return `the state of its edge is ${edge.State}`;
  }
  const broken = now.http.Routes.find(
    ({ Host, Path, ServiceID, Problem: problem }) =>
      problem !== "" &&
      wasWell(before, ServiceID) &&
      before.http.Routes.some((one) => one.Host === Host && one.Path === Path && !one.Problem),
  );
  return broken && `${broken.Host} does not answer: ${broken.Problem}`;
}

/** Two versions may give one problem different ids, so its kind and its subjects identify it too. */
export function newProblems(before: Cluster, now: Cluster): readonly Problem[] {
  const keyOf = ({ kind, services, nodes }: Problem): string =>
    `${kind} ${(services[0] ?? nodes[0])?.id}`;
  const known = new Set(before.problems.flatMap((problem) => [problem.id, keyOf(problem)]));
  return now.problems.filter((problem) => !known.has(problem.id) && !known.has(keyOf(problem)));
}

export type SitesView = Pick<Cluster, "problems" | "atMs">;

/**
 * Names a site whose application has begun to fail since the command's start. The edges take a
 * minute to be sure, so the cause may be an earlier node's turn.
 */
export function newOutage(first: SitesView, now: SitesView): string | undefined {
  const downIn = ({ services }: Problem): readonly string[] =>
    services.flatMap(({ id, isDown }) => (isDown ? id : []));
  const known = first.problems.flatMap(downIn);
  const outage = now.problems.find(
    (one) =>
      one.kind === "failing-site" &&
      one.startedMs >= first.atMs &&
      downIn(one).some((id) => !known.includes(id)),
  );
  return outage && headingOf(outage);
}
