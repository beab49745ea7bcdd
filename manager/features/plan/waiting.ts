/** Groups the tasks that are not running yet by their reason, and explains it node by node. */

import type { NodeAnswer, WaitingTasks } from "../../../shared/domain/api/plan-report.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { HELD_REASON, isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { compareTaskStates, isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { isOutOfTouch } from "../../orchestrator/failover.ts";
import { updateRulesOf } from "../../orchestrator/policy.ts";
import { explainNodes } from "../../scheduler/explain-nodes.ts";
import type { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { tieFactsOf } from "../../volumes/ties.ts";
import { awaitedDeploy } from "../secret-rollouts/due.ts";
import { hostnameOf, slotLabel } from "./display-names.ts";

const MAX_NAMES = 100;

/** For an address, a port, a node, or a volume that its node lacks. */
export function isWaiting(task: Task): boolean {
  const { state, err } = task.status;
  const isHeldByAgent = state === "preparing" && task.volumes !== undefined && err !== undefined;
  return isWanted(task) && (compareTaskStates(state, "assigned") < 0 || isHeldByAgent);
}

export type WaitAdvice = Pick<WaitingTasks, "Cause" | "Choice">;

export function waitingTasks(
  tx: ReadTx,
  tasks: readonly Task[],
  view: SchedulerView,
  now: Instant,
  advise?: (task: Task) => WaitAdvice,
): readonly WaitingTasks[] {
  const groups = Map.groupBy(tasks, (task) =>
    JSON.stringify([reasonOf(tx, task, now), task.specVersion, task.status.state]),
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const waitsToStart = tx.get("service", first.serviceId as ServiceId)?.waitsFor !== undefined;
    const forNode = first.status.state === "pending" && !waitsToStart;
    const names = group.map((task) => slotLabel(tx, undefined, task)).sort(compareNames);
    return [
      {
        Tasks: names.slice(0, MAX_NAMES),
        Count: group.length,
        Reason: reasonOf(tx, first, now),
        ...(isWaiting(first) && advise?.(first)),
        ...(forNode && { Nodes: nodesFor(group, explainNodes(view, first, now)) }),
      },
    ];
  });
}

/** A held update has no tasks yet, so the service stands for them. */
export function waitingUpdate(service: Service): readonly WaitingTasks[] {
  if (isHeldForMigration(service)) {
    return [{ Tasks: [service.spec.Name ?? service.id], Count: 1, Reason: HELD_REASON }];
  }
  const Reason = isHeld(service) ? service.hold?.reason : undefined;
  return Reason === undefined
    ? []
    : [{ Tasks: [`the update of ${service.spec.Name}`], Count: 1, Reason }];
}

/** Says when a service of a stack takes new secrets or configs if its deploy does not bring them. */
export function waitingRollouts(
  tx: ReadTx,
  service: Service,
  now: Instant,
): readonly WaitingTasks[] {
  const wait = awaitedDeploy(tx, service, now);
  if (wait === undefined) return [];
  const seconds = Math.max(0, Math.ceil((wait.untilMs - now) / 1000));
  const Reason =
    `for its update by the deploy that changed ${wait.files.join(", ")}; ` +
    `if none comes, it takes the new data in ${seconds} s`;
  return [{ Tasks: [service.spec.Name ?? service.id], Count: 1, Reason }];
}

/** A global service's tasks have their nodes from the start. */
function nodesFor(tasks: readonly Task[], all: readonly NodeAnswer[]): readonly NodeAnswer[] {
  const own = new Set<string>(tasks.map(({ nodeId }) => nodeId));
  return own.has("") ? all : all.filter(({ ID }) => own.has(ID));
}

function reasonOf(tx: ReadTx, task: Task, now: Instant): string {
  const { state, err = "", message } = task.status;
  if (isWaiting(task)) return err === "" ? message : err;
  if (isOutOfTouch(task, tx.get("node", task.nodeId))) return err;
  const at = `${state} on ${hostnameOf(tx, undefined, task.nodeId)}`;
  const startsInMs = (task.startAfterMs ?? now) - now;
  if (task.desiredState === "ready" && startsInMs > 0) {
    return `${at}, starts in ${Math.ceil(startsInMs / 1000)} s, after its restart delay`;
  }
  const old = task.replaces === undefined ? undefined : tx.get("task", task.replaces);
  if (old !== undefined && task.desiredState === "ready" && isOnNode(old) && err === "") {
    if (!isWanted(old)) return `${at}: starts when the old task has ended`;
    const service = tx.get("service", task.serviceId);
    return service !== undefined && updateRulesOf(service, tieFactsOf(tx)).startFirst
      ? `${at}: start-first runs as stop-first, because it fits only in its old task's place`
      : `${at}: the old task runs until this one is prepared`;
  }
  return `${at}: ${err === "" ? message : err}`;
}
