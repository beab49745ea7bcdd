/** Writes how an update goes on, pauses, goes back or ends. */

import type { Service, Task, UpdateState } from "../../shared/domain/objects.ts";
import {
  failureText,
  type UpdateFailure,
  type UpdateReason,
} from "../../shared/domain/specs/update-reason.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { wayOpenedBy } from "../../shared/features/sites/rule-labels.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import type { Plan } from "./context.ts";
import { isFinished, withVersion } from "./history.ts";
import { automaticallyRolledBack } from "./next-spec.ts";
import { runsToAnEnd } from "./one-shot.ts";
import { type UpdateRules, updateRulesOf } from "./policy.ts";
import type { Slot } from "./service-view.ts";

const MAX_REASON_LENGTH = 600;
const ENDED: ReadonlySet<UpdateState> = new Set(["completed", "rollback_completed"]);

export function withStatus(
  service: Service,
  state: UpdateState,
  message: string,
  now: Instant,
  reason?: UpdateReason,
): Service {
  const startedMs = service.updateStatus?.startedMs ?? now;
  const { requests: stored } = service.updateStatus ?? {};
  // Only an update that goes on compares its versions.
  const goesOn = state === "updating" || reason?.kind === "canary-waits";
  const requests = stored?.verdict === "suspected" && !goesOn ? undefined : stored;
  const why = { ...(reason && { reason }), ...(requests && { requests }) };
  const updateStatus = { state, startedMs, message, ...why };
  if (!ENDED.has(state)) return { ...service, updateStatus };
  return { ...finished(service), updateStatus: { ...updateStatus, completedMs: now } };
}

/** Adds what a site's requests say about its update now. */
export function withRequests({ context }: Plan, service: Service): Service {
  const { updateStatus: status } = service;
  if (status === undefined) return service;
  const requests = context.requestVerdicts?.verdictOf(service, context.now);
  return requests ? { ...service, updateStatus: { ...status, requests } } : service;
}

/** Continues a paused update. Its timeout counts from now. */
export function resumed(
  { updateStatus, ...service }: Service,
  state: UpdateState,
  message: string,
  now: Instant,
): Service {
  if (service.hold === undefined) return withStatus(service, state, message, now);
  return withStatus(service, state, service.hold.reason, now, { kind: "awaits-services" });
}

/** All tasks have the spec. */
export function finished({ canary, ...service }: Service): Service {
  return { ...service, history: withVersion(service, service.specVersion) };
}

export function putService(plan: Plan, service: Service, after: Service): void {
  plan.act({ table: "service", kind: "update", before: service, after });
}

export function complete(plan: Plan, service: Service): void {
  const state = service.updateStatus?.state;
  if (state === "updating") setStatus(plan, service, "completed", "update completed");
  else if (state === "rollback_started") {
    setStatus(plan, service, "rollback_completed", "rollback completed");
  }
  // The change replaced no task.
  else if (!isFinished(service)) putService(plan, service, finished(service));
}

export function setStatus(plan: Plan, service: Service, state: UpdateState, message: string): void {
  const judged = withRequests(plan, service);
  putService(plan, service, withStatus(judged, state, message, plan.context.now));
}

/** Pauses or rolls back, as the rules for failures say. */
export function failUpdate(
  plan: Plan,
  service: Service,
  failure: UpdateFailure,
  failureAction: UpdateRules["failureAction"] = updateRulesOf(service).failureAction,
): void {
  const { now } = plan.context;
  const because = `${failure.kind === "task-failed" ? "due to" : "because"} ${failureText(failure)}`;
  const judged = failure.kind === "more-errors" ? withRequests(plan, service) : service;
  const isBack = service.updateStatus?.state === "rollback_started";
  const goesBack = failureAction === "rollback" && service.previousSpec !== undefined;
  const obstacle = goesBack ? whyNotBack(plan, service) : undefined;
  if (isBack) {
    putService(
      plan,
      service,
      withStatus(service, "rollback_paused", `rollback paused ${because}`, now, failure),
    );
  } else if (goesBack && obstacle === undefined) {
    const back = automaticallyRolledBack(judged, now, `update rolled back ${because}`, failure);
    plan.act(
      { table: "service", kind: "update", before: service, after: back.service },
      { table: "specRevision", kind: "create", after: back.revision },
    );
  } else {
    const message = `update paused ${because}${obstacle === undefined ? "" : `. ${obstacle}`}`;
    const paused = withStatus(judged, "paused", message, now, failure);
    // After a failure, a canary does not go on by itself.
    const isWaiting = service.canary?.phase === "waiting";
    putService(plan, service, isWaiting ? { ...paused, canary: { phase: "replacing" } } : paused);
  }
  plan.view.update = undefined;
}

function whyNotBack({ view, context }: Plan, service: Service): string | undefined {
  const isRunning = ({ tasks }: Slot): boolean =>
    tasks.some(
      (task) =>
        isWanted(task) && task.status.state === "running" && !view.isDirty(task, context.nodes),
    );
  if (runsToAnEnd(service.spec) && context.isAwaited?.(service)) {
    if ([...view.slots.values()].some(isRunning)) return "A rollback would stop a running attempt";
  }
  const { spec, previousSpec = spec, previousSpecVersion = 0 } = service;
  const since = [...view.revisions.values()].filter((one) => one.specVersion > previousSpecVersion);
  const way = wayOpenedBy(previousSpec, spec, [spec, ...since.map((one) => one.spec)]);
  const next = "Deploy a version that works, with the present labels and ports";
  return way && `A rollback would open the site to all, because the previous spec ${way}. ${next}`;
}

export function becauseOf({ id, status: { state, err } }: Task): UpdateFailure {
  const detail = state === "rejected" && err && { detail: plainLine(err, MAX_REASON_LENGTH) };
  return { kind: "task-failed", taskId: id, ...detail };
}
