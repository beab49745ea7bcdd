/**
 * Names an object in a refusal or a warning. Ports, hosts, subnets and volumes are shared, so their
 * checks see the whole cluster, and may find an object of a stack that the client does not see.
 */
import type { Task } from "../../shared/domain/objects.ts";
import { HIDDEN } from "../../shared/domain/specs/private-fields.ts";
import type { NamedTable, ReadTx } from "./types.ts";

export type Viewer = Pick<ReadTx, "hides">;

/** @param key the object's name or id */
export function shown(viewer: Viewer, table: NamedTable, key = ""): string {
  return viewer.hides(table, key) ? HIDDEN : key;
}

/** @param key the task's name or id */
export function shownTask(viewer: Viewer, { serviceName }: Task, key: string): string {
  return viewer.hides("service", serviceName) ? HIDDEN : key;
}
