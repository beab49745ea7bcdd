/** Parses the Docker API's calls on one container, which may be a task's on another node. */

import { decodeUriPart } from "../../shared/util/uri-part.ts";

export type ContainerCall =
  | { readonly kind: "container"; readonly name: string; readonly action: string }
  /** `id` is the id by which the engine knows the exec session. */
  | { readonly kind: "exec"; readonly id: string; readonly task: string; readonly action: string };

/**
 * `start`, `update`, `rename` and `rm` are left out, since the agent decides about those.
 * `forward` and `listening` are Skep's own.
 */
export const CONTAINER_ACTIONS: ReadonlySet<string> = new Set([
  ...["archive", "attach", "changes", "exec", "export", "forward", "json", "kill", "logs"],
  ...["listening", "pause", "resize", "restart", "stats", "stop", "top", "unpause", "wait"],
]);
const CONTAINER = /^\/containers\/([^/]+)\/([a-z]+)(?:\/ws)?\/*$/;
const EXEC = /^\/exec\/([^/.]+)(?:\.([^/]*))?\/(json|resize|start)\/*$/;

/** @param path has no API version and no query */
export function containerCallOf(path: string): ContainerCall | undefined {
  const [, name = "", action = ""] = CONTAINER.exec(path) ?? [];
  if (CONTAINER_ACTIONS.has(action))
    return { kind: "container", name: decodeUriPart(name) ?? "", action };
  const [, id, task = "", step = ""] = EXEC.exec(path) ?? [];
  return id === undefined ? undefined : { kind: "exec", id, task, action: step };
}

/** Names the task in the id of an exec session, so that every manager finds the session's node. */
export function execIdOf(id: string, task: string): string {
  return `${id}.${task}`;
}

/** Matches a task's name, which has a dot, or an id, which Docker shortens to 12 characters. */
const TASK_OR_ID = /\.|^[0-9a-z-]{12,}$/;

/** @returns undefined when only this node's engine can know the container */
export function taskMeantBy(call: ContainerCall): string | undefined {
  if (call.kind === "exec") return call.task || undefined;
  return TASK_OR_ID.test(call.name) ? call.name : undefined;
}

/** @returns the path with the engine's own id of the container or exec session */
export function pathAtEngine(path: string, call: ContainerCall, containerId: string): string {
  const id = call.kind === "exec" ? call.id : containerId;
  return path.replace(/^(\/[a-z]+\/)[^/]+/, `$1${encodeURIComponent(id)}`);
}
