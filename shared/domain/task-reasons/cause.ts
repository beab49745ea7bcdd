/** Words a task's reason without the advice that follows it in the task's error. */

import { isKind, type TaskReason } from "./reason.ts";
import { faultSentence, VOLUME_WORDS } from "./volumes.ts";

/** Undefined unless the reason's advice is shown as a choice. */
export function causeOf(reason: TaskReason | undefined): string | undefined {
  if (isKind(reason, "volume-fault")) return faultSentence(reason);
  if (isKind(reason, "home")) return VOLUME_WORDS.home(reason, "");
  if (isKind(reason, "split-homes")) return VOLUME_WORDS["split-homes"](reason, "");
  return isKind(reason, "disputed") ? VOLUME_WORDS.disputed(reason, "") : undefined;
}
