/** Says what the stage of a service's migration from a Docker Swarm means for the core. */

import type { NodeId } from "../../util/ids.ts";
import type { MigrationPlace, Service } from "../objects.ts";

type Migrating = Pick<Service, "migration">;

export const HELD_REASON = "waits for `skep migrate move`: the Docker Swarm still runs it";

/** Nodes get this among a service's labels. It is no label of a spec. */
export const TAKES_PORTS_LABEL = "skep.takes-ports";

/** True if no task of the service may start. */
export function isHeldForMigration({ migration }: Migrating): boolean {
  return migration?.stage === "held" || migration?.stage === "prepared";
}

export function leavesPortsToSwarm({ migration }: Migrating): boolean {
  return migration !== undefined && migration.stage !== "serving";
}

/** While a service is on its way, each slot keeps to the node that has its data. */
export function pinnedNodeOf(service: Migrating, slot: number): NodeId | undefined {
  return migratedPlaceOf(service, slot)?.nodeId;
}

export function migratedPlaceOf(
  { migration }: Migrating,
  slot: number,
): MigrationPlace | undefined {
  if (migration?.heading === undefined || migration.heading === "out") return undefined;
  return migration.places.find((place) => place.slot === slot);
}
