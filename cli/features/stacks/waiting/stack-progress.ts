/** Decides whether the wait for a stack is over. */
import type { Instant } from "../../../../shared/util/clock.ts";
import { judgeService, type ServiceProgress } from "./service-progress.ts";
import type { Snapshot } from "./snapshot.ts";
import type { Watch } from "./watch.ts";

export interface StackProgress {
  /** With `canary`, nothing more happens until a person promotes an update. */
  readonly outcome: "done" | "settling" | "waiting" | "canary" | "failed";
  readonly services: readonly ServiceProgress[];
}

/** @param watch has seen `snapshot` already */
export function judgeStack(watch: Watch, snapshot: Snapshot, now: Instant): StackProgress {
  const services = watch.services.map((change) => judgeService(change, watch, snapshot, now));
  return { outcome: outcomeOf(new Set(services.map(({ state }) => state))), services };
}

function outcomeOf(states: ReadonlySet<ServiceProgress["state"]>): StackProgress["outcome"] {
  if (states.has("failed")) return "failed";
  if (states.has("waiting")) return "waiting";
  if (states.has("blocked")) return states.has("settling") ? "settling" : "failed";
  if (states.has("held") && !states.has("canary")) return "waiting";
  if (states.has("settling")) return "settling";
  return states.has("canary") ? "canary" : "done";
}
