/**
 * Says how long a service waits for its tasks on a node that is down. The node may be cut off
 * while its containers run, so the managers give it up in stages:
 *
 * | silence | what happens |
 * |---|---|
 * | 3 s | the node is down; services with several replicas and no data get replacements |
 * | 15 s | the other services get replacements, unless `skep.failover` names another time |
 * | beyond 15 s | a task ends once its replacement runs |
 *
 * While the machine still answers, the only writer of a shared storage gets none (`Plan.givesUpAt`).
 */

import { FAILOVER_LABEL } from "../../shared/domain/labels/failover-label.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { absenceOf, isAnswering } from "../../shared/domain/nodes/node-absence.ts";
import { removalOf } from "../../shared/domain/nodes/node-removal.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { writesData } from "../../shared/domain/specs/writes-data.ts";
import { taskError, withError } from "../../shared/domain/task-reasons/words.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type NodeId, specRevisionId } from "../../shared/util/ids.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { isScheduled } from "../features/cron/labels.ts";
import type { FrozenTx, ReadTx } from "../store/types.ts";
import { mayWriteTwice, SILENCE_IT } from "../volumes/sole-writers.ts";
import { type TieFacts, tieFactsOf, waitsForData } from "../volumes/ties.ts";
import { isJob, isPerNode, modeOf, replicasOf } from "./policy.ts";

export interface FailoverContext {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly now: Instant;
  /** When this manager began to lead, or its clock last jumped. */
  readonly leadingSince: Instant;
}

export const AT_ONCE: Instant = Number.NEGATIVE_INFINITY;
export const NEVER: number = Number.POSITIVE_INFINITY;
/** As in Swarm. */
const PATIENT_MS = 15_000;
/** No failover is sooner, because it takes this long to notice silence. */
const DETECTION_MS = 3_000;
/** The least that a gap has lasted when its node is down: it may begin just before a heartbeat. */
const GAP_BEFORE_DOWN_MS = 1_500;
/** From down: the rest of a gap of 15 s, and time for the agent to connect again. */
const KEEP_MS = 16_000;
/** Without a leader no node can return, so each gets time to find the new one. */
const NEW_LEADER_MS = 6_000;

export function neverFailsOver(spec: ServiceSpec): boolean {
  return labelOf(spec, FAILOVER_LABEL) === "never";
}

/** How long the service's node may be silent before its task gets a replacement. */
export function failoverMsOf(spec: ServiceSpec, node: Node | undefined): number {
  // To remove a node is the operator's word that the machine is off.
  if (node === undefined) return 0;
  const chosenMs = labelOf(spec, FAILOVER_LABEL);
  if (chosenMs === "never") return NEVER;
  const absence = absenceOf(node);
  if (absence === "gone") return 0;
  if (chosenMs !== undefined) return chosenMs;
  if (writesData(spec)) return PATIENT_MS;
  const replicas = rangeOf(spec)?.max ?? replicasOf({ spec }, 1);
  const isPatient = isJob(modeOf(spec)) || replicas < 2;
  return isPatient && absence === "silent" ? PATIENT_MS : 0;
}

export function hasWriter(tx: ReadTx, { id }: Node): boolean {
  return tx.by("task", "node", id).some((task) => {
    const revision = tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion));
    return isOnNode(task) && writesData(revision?.spec ?? {});
  });
}

/** Whether the task was told to run, and its node is down and may come back with it. */
export function isOutOfTouch(task: Task, node: Node | undefined): boolean {
  const absence = absenceOf(node);
  if (absence === undefined || absence === "gone") return false;
  return isWanted(task) && task.desiredState !== "ready" && isOnNode(task);
}

/** When the service stops waiting for a task whose node is down. */
export function failsOverAt(spec: ServiceSpec, task: Task, context: FailoverContext): Instant {
  const node = context.nodes.get(task.nodeId);
  return afterWait(node, failoverMsOf(spec, node), context);
}

/** When clients give a task up. No failover comes for one that waits for its volume. */
export function connectionsEndAt(
  service: Service | undefined,
  task: Task,
  context: FailoverContext & TieFacts,
): Instant {
  const node = context.nodes.get(task.nodeId);
  const limitMs = !service || waitsForData(service, context) ? PATIENT_MS : NEVER;
  return afterWait(node, Math.min(failoverMsOf(service?.spec ?? {}, node), limitMs), context);
}

function afterWait(node: Node | undefined, failoverMs: number, context: FailoverContext): Instant {
  if (failoverMs === 0) return AT_ONCE;
  return afterDown(node, failoverMs <= DETECTION_MS ? 0 : failoverMs - GAP_BEFORE_DOWN_MS, context);
}

/** Until then a task whose node is down keeps its place, even if its replacement runs. */
export function keptUntil(task: Task, context: FailoverContext): Instant {
  const node = context.nodes.get(task.nodeId);
  return absenceOf(node) === "silent" ? afterDown(node, KEEP_MS, context) : AT_ONCE;
}

function afterDown(node: Node | undefined, ms: number, context: FailoverContext): Instant {
  const { now, leadingSince } = context;
  const stored = node?.downSinceMs ?? leadingSince;
  // An earlier leader's clock may have been ahead.
  const downSince = stored > now ? leadingSince : stored;
  return Math.max(downSince + ms, leadingSince + Math.min(ms, NEW_LEADER_MS));
}

/**
 * Shows tasks as users see them. If one may still run on a node that is down, its error says what
 * happens next, because `docker service ps` shows no other text. Each node is looked up once.
 */
export function absenceExplainer(tx: FrozenTx): (task: Task) => Task {
  const downNodes = new Map<NodeId, Node | null>();
  const ifDown = (node: Node | undefined): Node | null =>
    node?.status.state === "down" ? node : null;
  return (task) => {
    const node = cached(downNodes, task.nodeId, () => ifDown(tx.get("node", task.nodeId)));
    if (node === null || !isOnNode(task)) return task;
    const service = tx.get("service", task.serviceId);
    const err = service && describeAbsence(tx, service, task, node);
    if (err === undefined) return task;
    const error = taskError({ kind: "node-down", node: node.id }, err);
    return { ...task, status: withError(task.status, error) };
  };
}

function describeAbsence(
  tx: FrozenTx,
  service: Service,
  task: Task,
  node: Node,
): string | undefined {
  const { spec } = service;
  const name = node.description?.hostname ?? node.id;
  const down = `node ${name} is down`;
  if (neverFailsOver(spec)) {
    const removal = node.role === "manager" ? removalOf(node) : `docker node rm ${shellWord(name)}`;
    const remedy = `if the machine is off: ${removal}`;
    return `${down}, and with ${FAILOVER_LABEL.name}=never nothing replaces the task; ${remedy}`;
  }
  if (!isOutOfTouch(task, node)) return undefined;
  const failoverMs = failoverMsOf(spec, node);
  if (isScheduled(spec)) return `${down}; the run is not started again`;
  const runsOnce = spec.TaskTemplate?.RestartPolicy?.Condition === "none";
  if (isPerNode(modeOf(spec)) || runsOnce) return `${down}; the task waits for it`;
  if (waitsForData(service, tieFactsOf(tx))) {
    return `${down}; the task's data are there, so it waits (\`skep volume ls\`)`;
  }
  if (isAnswering(node) && mayWriteTwice(service, tieFactsOf(tx)))
    return `${down}, but its machine still answers, so no second writer starts. ${SILENCE_IT}`;
  const when = failoverMs <= DETECTION_MS ? "" : ` after ${Math.round(failoverMs / 1000)} s`;
  return `${down}; unless it returns, another task takes over${when}`;
}
