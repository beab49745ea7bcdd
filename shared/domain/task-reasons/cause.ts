/** Words a task's reason without the advice that follows it in the task's error. */

import { isKind, type TaskReason } from "./reason.ts";
import { CHOICE_WORDS, faultSentence } from "./volumes.ts";

/** Undefined unless the reason's advice is shown as a choice. */
export function causeOf(reason: TaskReason | undefined): string | undefined {
  if (isKind(reason, "volume-fault")) return faultSentence(reason);
  if (isKind(reason, "home")) return CHOICE_WORDS.home(reason, "");
  if (isKind(reason, "split-homes")) return CHOICE_WORDS["split-homes"](reason, "");
  return isKind(reason, "disputed") ? CHOICE_WORDS.disputed(reason, "") : undefined;
}
