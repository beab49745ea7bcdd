/** Writes how an update goes on, pauses, goes back or ends. */

import type { Service, Task, UpdateState } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import type { Plan } from "./context.ts";
import { withVersion } from "./history.ts";
import { automaticallyRolledBack } from "./next-spec.ts";
import { type UpdateRules, updateRulesOf } from "./policy.ts";

const MAX_REASON_LENGTH = 600;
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
export function failUpdate(
  plan: Plan,
  service: Service,
  because: string,
  failureAction: UpdateRules["failureAction"] = updateRulesOf(service).failureAction,
): void {
  const { now } = plan.context;
  const isBack = service.updateStatus?.state === "rollback_started";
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

/** Begins with Swarm's words. A rejected task has no log, so its reason follows. */
export function becauseOf({ id, status: { state, err } }: Task): string {
  const reason = state === "rejected" && err ? `: ${plainLine(err, MAX_REASON_LENGTH)}` : "";
  return `due to failure or early termination of task ${id}${reason}`;
}
