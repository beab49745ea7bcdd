/** Decides which of the engine's refusals end a task. */
import { EngineError } from "../../engine/client-driver.ts";
import { TaskRejected } from "../runtime.ts";

/** Rejects the task if the engine would refuse the request again. Other errors stay as they are. */
export function asRejection(error: unknown): unknown {
  const isFinal = error instanceof EngineError && error.status < 500;
  return isFinal ? new TaskRejected(error.message, { cause: error }) : error;
}
