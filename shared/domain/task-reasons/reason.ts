/** Why a task waits, has failed or was rejected. Code decides by `kind`, never by the words. */

import type { ContainerReason } from "./container.ts";
import type { ListeningReason } from "./listening.ts";
import type { FilterName, PlacementReason } from "./placement.ts";
import type { VolumeReason } from "./volumes.ts";

/** The managers have rejected the task. Its error still tells what it waited for, if anything. */
export interface Rejection {
  /** `no-longer-fits`: its node has changed. `cannot-take-over`: the slot's old task runs on. */
  readonly kind: "no-longer-fits" | "cannot-take-over";
  readonly obstacle?: TaskReason;
}

/**
 * INVARIANT: a `task` is a whole id, or its first 12 characters if the reason was read from a text.
 * Such a reason also lacks the optional fields that the text does not tell.
 */
export type TaskReason =
  | ContainerReason
  | ListeningReason
  | VolumeReason
  | PlacementReason
  | Rejection
  /** These two are never stored. The API adds them to a task that has no error of its own. */
  | { readonly kind: "node-down"; readonly node?: string }
  | { readonly kind: "update-held"; readonly obstacle: TaskReason }
  /** The error is all that is known, and nothing depends on it. */
  | { readonly kind: "other" };

export type ReasonKind = TaskReason["kind"];

export function isKind<const Kind extends ReasonKind>(
  reason: TaskReason | undefined,
  ...kinds: readonly Kind[]
): reason is TaskReason & { readonly kind: Kind } {
  return kinds.includes(reason?.kind as Kind);
}

export function isPull(reason: TaskReason | undefined): boolean {
  return isKind(reason, "pulling", "unpacking");
}

/** True if the task waits until another container has ended. */
export function awaitsEnd(reason: TaskReason | undefined): boolean {
  return isKind(reason, "earlier-writer", "leftover-writer", "copy-in-use", "device-in-use");
}

/** True for the ordinary waits between one task of a slot and the next. */
export function isHandover(reason: TaskReason | undefined): boolean {
  return awaitsEnd(reason) || isKind(reason, "home-soon", "nodes-unheard");
}

/** True while a move or a restore holds the task. Those have time limits of their own. */
export function awaitsMove(reason: TaskReason | undefined): boolean {
  return isKind(reason, "volume-moving", "outdated-copy");
}

/** True if one of these filters of the scheduler refuses a node for the task. */
export function isRefusedBy(
  reason: TaskReason | undefined,
  ...filters: readonly FilterName[]
): boolean {
  if (!isKind(reason, "no-node", "node-refuses")) return false;
  return reason.refusals.some(({ filter }) => filters.includes(filter));
}

/** True if the task waits until a node has room for its measured size. */
export function lacksMemory(reason: TaskReason | undefined): boolean {
  return isRefusedBy(reason, "memory");
}

const ROOM_FILTERS: readonly FilterName[] = ["resources", "hostPort", "maxReplicas"];

/** True if the task's data are within reach, but their node has no room for it. */
export function lacksRoomAtHome(reason: TaskReason | undefined): boolean {
  return isKind(reason, "home") && ROOM_FILTERS.some((filter) => filter === reason.filter);
}

/** True if the task lacks resources, a port, a place or an address that other tasks have. */
export function lacksRoom(reason: TaskReason | undefined): boolean {
  return isRefusedBy(reason, ...ROOM_FILTERS) || isKind(reason, "no-address");
}

/** True if the task's node has stopped it, because its health check failed. */
export function wasUnhealthy(reason: TaskReason | undefined): boolean {
  return reason?.kind === "exit" && reason.cause === "unhealthy";
}

/** True if the words continue "its task". Most errors of the scheduler and the engine do not. */
export function isPredicate(reason: TaskReason | undefined): boolean {
  return (
    isHandover(reason) ||
    awaitsMove(reason) ||
    isKind(reason, "home", "disputed", "dump-only", "not-recovered", "services", "migration") ||
    isKind(reason, "silent-path", "slow-engine", "start-period", "not-healthy-yet", "not-listening")
  );
}
