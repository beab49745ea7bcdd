/** Finds the warnings among the lines of `docker service logs`. */
import {
  ENGINE_ERROR,
  isBeingRemoved,
  keepsNoLog,
} from "../../../shared/features/logs/engine-errors.ts";
import { SHORT_ID_LENGTH } from "../../../shared/features/logs/search.ts";
import type { LogLine } from "./log-line.ts";

/** The API ends a log with these words if a node has failed. */
const INCOMPLETE = "warning: incomplete log stream";
/** The manager joins the nodes' reasons, and a node those of its tasks. */
const BETWEEN_REASONS = /, (?=node \w+)|; (?=task \w+: )/;

export interface StreamWarning {
  readonly text: string;
  /** False if no line exists that could have been read. */
  readonly lacksLines: boolean;
}

/** Returns undefined for a line that a task has printed. */
export function warningOf({ taskId, time, text }: LogLine): StreamWarning | undefined {
  if (Date.parse(time) === 0 && text.startsWith(ENGINE_ERROR))
    return { text: `task ${taskId.slice(0, SHORT_ID_LENGTH)}: ${text}`, lacksLines: true };
  if (taskId !== "" || !text.startsWith(INCOMPLETE)) return undefined;
  const lacksLines = text
    .split(BETWEEN_REASONS)
    .some((reason) => !keepsNoLog(reason) && !isBeingRemoved(reason));
  return { text: text.slice("warning: ".length), lacksLines };
}
