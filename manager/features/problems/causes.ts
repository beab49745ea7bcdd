/** Keeps one cause to one problem: a finding that another explains becomes its consequence. */

import type { ProblemKind, Subject } from "../../../shared/domain/verdict/problem.ts";
import { PROBLEMS_OF_TASKS } from "../../../shared/domain/verdict/verdict.ts";
import type { Finding } from "../../checks/finding.ts";

/** Follows each finding's `explainedBy` to the first cause. Of a circle, one finding stays. */
export function withCausesJoined(findings: readonly Finding[]): readonly Finding[] {
  const byKind = Map.groupBy(findings, ({ kind }) => kind);
  const causes = new Map<Finding, Finding>();
  const rootOf = (finding: Finding): Finding => {
    const cause = causes.get(finding);
    return cause === undefined ? finding : rootOf(cause);
  };
  for (const effect of findings) {
    const candidates = (effect.explainedBy ?? [])
      .flatMap((kind) => withSharedServiceFirst(byKind.get(kind) ?? [], effect))
      .filter((other) => rootOf(other) !== effect && explains(other, effect));
    const [cause] = candidates;
    if (cause !== undefined && explainAllNodes(candidates, effect)) causes.set(effect, cause);
  }
  const effects = Map.groupBy([...causes.keys()], rootOf);
  return findings
    .filter((finding) => !causes.has(finding))
    .map((root) => (effects.get(root) ?? []).reduce(withEffect, root));
}

/** Two services' findings of one kind may both share a node with the effect. */
function withSharedServiceFirst(alike: readonly Finding[], effect: Finding): readonly Finding[] {
  const shares = ({ services }: Finding): number => Number(overlap(services, effect.services));
  return alike.toSorted((a, b) => shares(b) - shares(a));
}

/** A team's problem tells of that team alone, so it takes in no other finding. */
function explains(cause: Finding, effect: Finding): boolean {
  if (cause.owner !== undefined && cause.owner !== effect.owner) return false;
  // A disk that is only filling up harms nothing yet.
  if (cause.kind === "disk" && cause.severity === "warning") return false;
  // While every service still runs elsewhere, a lost node makes nothing fail on other nodes.
  if (cause.kind === "lost-node" && cause.severity === "warning")
    return overlap(cause.nodes, effect.nodes);
  if (cause.kind === "disk" && effect.kind === "disk") return isOnMount(cause, effect);
  if (overlap(cause.services, effect.services)) return true;
  return !harmsOnlyItsServices(cause) && overlap(cause.nodes, effect.nodes);
}

/** The disk of a mount names its services, and a disk of the node itself names none. */
function harmsOnlyItsServices({ kind, services }: Finding): boolean {
  if (kind === "disk") return services.length > 0;
  return kind === "frozen-tasks" || PROBLEMS_OF_TASKS.includes(kind);
}

/** True if the full folder of the engine or of skepd lies below the full mount's point. */
function isOnMount(disk: Finding, mount: Finding): boolean {
  if (harmsOnlyItsServices(disk) || !overlap(disk.nodes, mount.nodes)) return false;
  return `${disk.path}/`.startsWith(mount.path === "/" ? "/" : `${mount.path}/`);
}

/** These kinds have one finding for all nodes with the trouble, whose causes may differ. */
const OF_MANY_NODES: readonly ProblemKind[] = ["engine", "edge", "quorum"];

function explainAllNodes(causes: readonly Finding[], { kind, nodes }: Finding): boolean {
  const explained = causes.flatMap((cause) => cause.nodes);
  return !OF_MANY_NODES.includes(kind) || nodes.every((node) => overlap([node], explained));
}

function overlap(some: readonly Subject[], others: readonly Subject[]): boolean {
  return some.some(({ id }) => others.some((other) => other.id === id));
}

function withEffect(cause: Finding, effect: Finding): Finding {
  const [first, second] = effect.services;
  const consequence = { text: effect.title, ...(first && !second && { service: first.id }) };
  // An effect on other nodes may have a second cause, so it keeps its advice.
  const { text: step, command, runsOn } = effect.next;
  // The CLI would lead a command in backticks to the cluster, and not to the node that the step names.
  const mark = runsOn?.kind === "skepd" ? '"' : "`";
  const advice = command === undefined ? step : `${step} Run ${mark}${command}${mark}.`;
  const text = overlap(cause.nodes, effect.nodes) ? effect.cause : `${effect.cause} ${advice}`;
  // It has the last error, or the place of the failing tasks. Teams read all of a quorum's effects.
  const detail = first !== undefined && cause.kind !== "quorum" ? [{ text }] : [];
  const own = cause.services.map((one) => ({
    ...one,
    ...effect.services.find(({ id }) => id === one.id),
  }));
  const added = effect.services.filter((service) => !overlap([service], cause.services));
  const lost = new Set([...(cause.lostManagers ?? []), ...(effect.lostManagers ?? [])]);
  return {
    ...cause,
    ...(lost.size > 0 && { lostManagers: [...lost] }),
    severity: effect.severity === "critical" ? "critical" : cause.severity,
    consequences: [...cause.consequences, consequence, ...detail],
    services: [...own, ...added],
    joinedKeys: [...(cause.joinedKeys ?? []), effect.key],
  };
}
