/** Decides which of the engine's refusals end a task. */
import { ClusterError } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { PartRemoved, TaskRejected, Unreadable } from "../runtime.ts";

/** The words of Docker and Podman. Their statuses for the same cause differ. */
const NO_NETWORK = /\bnetwork (?:\S+ )?(?:not found|does not exist)|no such network/i;
const NO_IMAGE = /no such image|image not known/i;
const NO_CONTAINER = /no such container|marked for removal|container has already been removed/i;

export function lacksNetwork(message: string): boolean {
  return NO_NETWORK.test(message);
}

/** Returns undefined unless the engine misses a container, an image or a network. */
export function asPartRemoved(error: unknown): PartRemoved | undefined {
  if (!(error instanceof EngineError)) return undefined;
  const isMissed = [NO_NETWORK, NO_IMAGE, NO_CONTAINER].some((words) => words.test(error.message));
  return isMissed ? new PartRemoved(error.message, { cause: error }) : undefined;
}

/** Rejects the task if the engine would refuse the request again. Other errors stay as they are. */
export function asRejection(error: unknown): unknown {
  const isFinal = error instanceof EngineError && error.status < 500;
  return isFinal ? new TaskRejected(error.message, { cause: error }) : error;
}

/** For the error of an inspection. */
export function throwAsUnreadable(error: unknown): never {
  const isInternal = error instanceof EngineError && error.status === 500;
  throw isInternal ? new Unreadable(error.message, { cause: error }) : error;
}

export function noContainer(taskId: TaskId): ClusterError {
  return new ClusterError("NOT_FOUND", `No such container: task ${taskId}`);
}
