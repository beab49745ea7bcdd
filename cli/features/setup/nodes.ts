/** Reads the nodes of Docker's API. */
import type { ApiNode } from "../../../shared/domain/api/api-types.ts";

export function nameOf({ ID, Description }: ApiNode): string {
  return Description?.Hostname ?? ID;
}

export function isReady({ Status }: ApiNode): boolean {
  return Status.State === "ready";
}

export function isDown({ Status }: ApiNode): boolean {
  return Status.State === "down";
}

/** A demoted node is a manager until it has left Raft. */
export function isManager({ Spec, ManagerStatus }: ApiNode): boolean {
  return Spec.Role === "manager" || ManagerStatus !== undefined;
}
