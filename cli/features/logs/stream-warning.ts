/** Finds the warnings among the lines of `docker service logs`. */

import {
  isBeingRemoved,
  isEngineError,
  keepsNoLog,
} from "../../../shared/features/logs/engine-errors.ts";
import { SHORT_ID_LENGTH } from "../../../shared/features/logs/search.ts";
import { incompleteLogIn } from "./incomplete-log.ts";
import type { LogLine } from "./log-line.ts";

export interface StreamWarning {
  readonly text: string;
  /** False if no line exists that could have been read. */
  readonly lacksLines: boolean;
}

/** Returns undefined for a line that a task has printed. */
export function warningOf({ taskId, time, text }: LogLine): StreamWarning | undefined {
  if (Date.parse(time) === 0 && isEngineError(text))
    return { text: `task ${taskId.slice(0, SHORT_ID_LENGTH)}: ${text}`, lacksLines: true };
  const log = taskId === "" ? incompleteLogIn(text) : undefined;
  if (log === undefined) return undefined;
  const lacksLines = log.reasons.some((reason) => !keepsNoLog(reason) && !isBeingRemoved(reason));
  return { text: log.text, lacksLines };
}
