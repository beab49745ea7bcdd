/** Writes how an update goes on, pauses, goes back or ends. */
import type { Instant } from "../../shared/clock.ts";
import type { Service, UpdateState } from "../../shared/domain/objects.ts";
import type { Plan } from "./context.ts";
import { withVersion } from "./history.ts";
import { automaticallyRolledBack } from "./next-spec.ts";
import { updateRulesOf } from "./policy.ts";

const ENDED: ReadonlySet<UpdateState> = new Set(["completed", "rollback_completed"]);

export function withStatus(
  service: Service,
  state: UpdateState,
  message: string,
  now: Instant,
): Service {
  const startedMs = service.updateStatus?.startedMs ?? now;
  if (!ENDED.has(state)) return { ...service, updateStatus: { state, startedMs, message } };
  return { ...finished(service), updateStatus: { state, startedMs, completedMs: now, message } };
}

/** All tasks have the spec. */
export function finished({ canary, ...service }: Service): Service {
  return { ...service, history: withVersion(service, service.specVersion) };
}

export function putService(plan: Plan, service: Service, after: Service): void {
  plan.act({ table: "service", kind: "update", before: service, after });
}

/** Pauses or rolls back, as the rules for failures say. */
export function failUpdate(plan: Plan, service: Service, because: string): void {
  const { now } = plan.context;
  const isBack = service.updateStatus?.state === "rollback_started";
  const { failureAction } = updateRulesOf(service);
  if (isBack) {
    putService(
      plan,
      service,
      withStatus(service, "rollback_paused", `rollback paused ${because}`, now),
    );
  } else if (failureAction === "rollback" && service.previousSpec !== undefined) {
    const back = automaticallyRolledBack(service, now, `update rolled back ${because}`);
    plan.act(
      { table: "service", kind: "update", before: service, after: back.service },
      { table: "specRevision", kind: "create", after: back.revision },
    );
  } else {
    const paused = withStatus(service, "paused", `update paused ${because}`, now);
    // After a failure, a canary does not go on by itself.
    const isWaiting = service.canary?.phase === "waiting";
    putService(plan, service, isWaiting ? { ...paused, canary: { phase: "replacing" } } : paused);
  }
  plan.view.update = undefined;
}

export function becauseOf(taskId: string): string {
  return `due to failure or early termination of task ${taskId}`;
}
