/** Derives Docker's events from the store's changes. As in Swarm, tasks have none. */

import type { Node, Service } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { SwarmEvent } from "../api/event.ts";
import { changeOf, type EventAttributes, type FeatureEvent } from "../api/event.ts";
import type { ManagerFeature } from "../api/feature.ts";
import { hasEvents } from "../store/schema.ts";
import type { Change, EventTable } from "../store/types.ts";

type Features = readonly ManagerFeature[];

function imageOf(service: Service): string {
  return service.spec.TaskTemplate?.ContainerSpec?.Image ?? "";
}

function replicasOf(service: Service): number | undefined {
  const isReplicated = service.spec.Mode?.Replicated !== undefined || service.scale !== undefined;
  return isReplicated ? wantedReplicas(service) : undefined;
}

function serviceAttributes(before: Service, after: Service, features: Features): EventAttributes {
  const [old, wanted] = [replicasOf(before), replicasOf(after)];
  return Object.assign(
    { name: after.spec.Name ?? "" },
    changeOf("image", imageOf(before), imageOf(after)),
    old === undefined || wanted === undefined ? {} : changeOf("replicas", old, wanted),
    changeOf("updatestate", before.updateStatus?.state, after.updateStatus?.state),
    ...features.map(({ serviceEvent }) => serviceEvent?.(before, after)),
  );
}

function nodeName(node: Node): string {
  return node.spec.Name || node.description?.hostname || "";
}

function nodeAttributes(before: Node, after: Node): EventAttributes {
  const availability = (node: Node): string => node.spec.Availability ?? "active";
  return {
    name: nodeName(after),
    ...changeOf("availability", availability(before), availability(after)),
    ...changeOf("role", before.role, after.role),
    ...changeOf("state", before.status.state, after.status.state),
  };
}

type Named = Extract<Change, { table: EventTable }>;

function attributesOf(change: Named, features: Features): EventAttributes {
  if (change.kind === "update") {
    if (change.table === "service") return serviceAttributes(change.before, change.after, features);
    if (change.table === "node") return nodeAttributes(change.before, change.after);
  }
  if (change.table === "node") return { name: nodeName(change.after ?? change.before) };
  return { name: (change.after ?? change.before).spec.Name ?? "" };
}

function isNamed(change: Change): change is Named {
  return hasEvents(change.table);
}

/** Changes by the allocator alone cause no event. */
function isAllocation(change: Named): boolean {
  if (change.kind !== "update") return false;
  if (change.table === "node") return !isSame(change.before.attachments, change.after.attachments);
  const { table, before, after } = change;
  return (
    table === "service" &&
    before.specVersion === after.specVersion &&
    isSame(before.updateStatus, after.updateStatus) &&
    !isSame(before.endpoint, after.endpoint)
  );
}

function describe(change: Change, features: Features): readonly FeatureEvent[] {
  if (!isNamed(change)) return features.flatMap(({ event }) => event?.(change) ?? []);
  if (isAllocation(change)) return [];
  return [{ type: change.table, action: change.kind, attributes: attributesOf(change, features) }];
}

/** A change has the same place on every manager. */
export interface ChangePlace {
  readonly index: number;
  readonly order: number;
}

/** All managers derive the same events, except for the time of a removal, which is `now`. */
export function eventsOf(
  change: Change,
  place: ChangePlace,
  now: Instant,
  features: Features,
): readonly SwarmEvent[] {
  // Most changes are a task's.
  if (change.table === "task") return [];
  return describe(change, features).map((described) => ({
    ...described,
    id: (change.after ?? change.before).id,
    timeMs: change.after === undefined ? now : change.after.meta.updatedMs || now,
    timeNanos: (place.index * 100 + place.order) % 1_000_000,
  }));
}
