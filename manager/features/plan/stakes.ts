/** Says what depends on a node. The report on one node's loss and the notice on all share these rules. */

import type { ApiCaller } from "../../../shared/domain/api/api-caller.ts";
import { failsCheck, serveOf } from "../../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { withState } from "../../../shared/domain/nodes/node-reason.ts";
import type { Node, Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { neverFailsOver } from "../../orchestrator/failover.ts";
import { isJob, isPerNode, modeOf, restartRulesOf } from "../../orchestrator/policy.ts";
import { hasArrived } from "../../orchestrator/turns.ts";
import { edgesIn, sitesIn } from "../../store/sites.ts";
import type { ReadTx } from "../../store/types.ts";
import { type Need, needsOf } from "../../volumes/claim.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { binds, isOnEveryNode, isReachable } from "../../volumes/home.ts";
import { VOLUME_LABEL } from "../../volumes/labels.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { visibleTo } from "../access/reads/visible.ts";
import { rightsOf } from "../access/rights.ts";
import type { Forecast } from "./restores.ts";

/** What a caller may see, and the words for that. */
export type Sight = readonly [tx: ReadTx, who: string, isPartial?: boolean];

export function sightOf(tx: ReadTx, caller: ApiCaller, now: number): Sight {
  const rights = rightsOf(tx, caller, now);
  const isPartial = rights?.seesAll === false;
  const who = isPartial ? "this login's stacks" : "the cluster";
  return [rights === undefined ? tx : visibleTo(tx, rights), who, isPartial];
}

/** Returns the node as the managers store it once it has been silent for too long. */
export function silenced(node: Node, downSinceMs: number): Node {
  return { ...node, downSinceMs, status: withState(node.status, "down", { message: "" }) };
}

export function liveEdges(tx: ReadTx): readonly Node[] {
  return sitesIn(tx).length === 0 ? [] : edgesIn(tx).filter(isReachable);
}

/** A job's tasks come and go, so they do not count. Nor does one that fails where all should serve. */
export function runningTasks(tx: ReadTx, service: Service): readonly Task[] {
  const runs = (task: Task): boolean =>
    isWanted(task) && hasArrived(service, task) && isReachable(tx.get("node", task.nodeId));
  return isJob(modeOf(service.spec)) ? [] : tx.by("task", "service", service.id).filter(runs);
}

/** True if tasks fail where all should serve. A replacement would then hardly pass either. */
export function hasFailing(tx: ReadTx, { id, spec }: Service): boolean {
  return serveOf(spec) === "all" && tx.by("task", "service", id).filter(isWanted).some(failsCheck);
}

/** Undefined if the orchestrator replaces the service's tasks on a silent node. */
export function whyUnreplaced({ spec }: Service): string | undefined {
  if (isPerNode(modeOf(spec))) return "it is a global service, and runs on no other node";
  if (neverFailsOver(spec)) return "it has the label skep.failover=never";
  return restartRulesOf(spec).condition === "none" ? "its restart condition is none" : undefined;
}

export function isOnlyAtHome(home: VolumeHome | undefined): home is VolumeHome {
  return binds(home) && !isOnEveryNode(home);
}

/** Returns the task's volumes whose data only one node has. */
export function dataOf(view: VolumeView, task: Task): readonly Need[] {
  return needsOf(view, task).filter(({ home }) => isOnlyAtHome(home));
}

/** With `skep.volume=anywhere`, the user has said that the service can do without its data. */
export function missesData(view: VolumeView, { spec }: Service, task: Task): boolean {
  return labelOf(spec, VOLUME_LABEL) !== "anywhere" && dataOf(view, task).length > 0;
}

export type Restores = ReadonlyMap<string, Forecast>;

/** Says where and when the task would run again, if Skep would restore all of its data. */
export function takeoverOf(view: VolumeView, task: Task, restores: Restores): string | undefined {
  const takeovers = dataOf(view, task).map(({ name }) => restores.get(name)?.takeover);
  return takeovers.every(Boolean) ? takeovers[0] : undefined;
}

/** Says that a service needs a node, for a task that runs there or for its data. */
export interface Tie {
  readonly nodeId: NodeId;
  readonly serviceId: ServiceId;
  readonly taskId?: TaskId;
}

/** A service that is stopped, drained or crashing still needs the nodes that alone have its data. */
export function idleTies(tx: ReadTx, view: VolumeView, restores: Restores): readonly Tie[] {
  const isIdle = (service: Service): boolean =>
    !isJob(modeOf(service.spec)) &&
    labelOf(service.spec, VOLUME_LABEL) !== "anywhere" &&
    runningTasks(tx, service).length === 0;
  const idle = new Set([...view.services()].filter(isIdle).map(({ id }) => id));
  if (idle.size === 0) return [];
  return [...view.names()].flatMap((name) => {
    const home = currentHome(view, name);
    if (!isOnlyAtHome(home) || !isReachable(tx.get("node", home.nodeId))) return [];
    if (restores.get(name)?.takeover !== undefined) return [];
    const users = view.servicesOf(name).filter(({ id }) => idle.has(id));
    return users.map(({ id }) => ({ nodeId: home.nodeId, serviceId: id }));
  });
}
