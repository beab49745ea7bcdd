/** Derives Docker's events from the store's changes. As in Swarm, tasks have none. */
import type { Instant } from "../../shared/clock.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import { DEFAULTS } from "../../shared/domain/spec.ts";
import { isSame } from "../is-same.ts";
import { changedRuns } from "../orchestrator/schedule.ts";
import { hasEvents } from "../store/schema.ts";
import type { Change, EventTable } from "../store/types.ts";
import { homeEvent } from "../volumes/event.ts";

export interface SwarmEvent {
  readonly type: EventTable | "volume";
  readonly action: "create" | "update" | "remove";
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly timeMs: Instant;
  /** Below the millisecond. */
  readonly timeNanos: number;
}

type Attributes = Record<string, string>;

/** A service's first update has no old state. */
function addChange(
  attributes: Attributes,
  name: string,
  before: string | number = "",
  after: string | number = "",
): void {
  if (before === after) return;
  if (before !== "") attributes[`${name}.old`] = String(before);
  attributes[`${name}.new`] = String(after);
}

function imageOf(service: Service): string {
  return service.spec.TaskTemplate?.ContainerSpec?.Image ?? "";
}

function replicasOf(service: Service): number | undefined {
  const mode = service.spec.Mode;
  if (mode?.Replicated === undefined) return undefined;
  return mode.Replicated.Replicas ?? DEFAULTS.replicated.Replicas;
}

function serviceAttributes(before: Service, after: Service): Attributes {
  const attributes: Attributes = { name: after.spec.Name ?? "" };
  addChange(attributes, "image", imageOf(before), imageOf(after));
  const [old, wanted] = [replicasOf(before), replicasOf(after)];
  if (old !== undefined && wanted !== undefined) {
    addChange(attributes, "replicas", old, wanted);
  }
  addChange(attributes, "updatestate", before.updateStatus?.state, after.updateStatus?.state);
  addChange(attributes, "rebalance", before.rebalance?.state, after.rebalance?.state);
  addChange(attributes, "moved", before.rebalance?.moved, after.rebalance?.moved);
  addChange(attributes, "waitsfor", before.waitsFor, after.waitsFor);
  addSchedule(attributes, before, after);
  return attributes;
}

/** The start or the end of a scheduled job's run, or a pause. */
function addSchedule(attributes: Attributes, before: Service, after: Service): void {
  const isPaused = after.schedule?.paused ?? false;
  if (isPaused !== (before.schedule?.paused ?? false)) {
    attributes["schedule"] = isPaused ? "paused" : "resumed";
  }
  const run = changedRuns(before, after).at(-1);
  if (run === undefined) return;
  attributes["run"] = run.result;
  if (run.tickMs !== undefined) attributes["run.due"] = new Date(run.tickMs).toISOString();
}

function nodeName(node: Node): string {
  return node.spec.Name || node.description?.hostname || "";
}

function nodeAttributes(before: Node, after: Node): Attributes {
  const attributes: Attributes = { name: nodeName(after) };
  const availability = (node: Node): string => node.spec.Availability ?? "active";
  addChange(attributes, "availability", availability(before), availability(after));
  addChange(attributes, "role", before.role, after.role);
  addChange(attributes, "state", before.status.state, after.status.state);
  return attributes;
}

type Named = Extract<Change, { table: EventTable }>;

function attributesOf(change: Named): Attributes {
  if (change.kind === "update") {
    if (change.table === "service") return serviceAttributes(change.before, change.after);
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

function describe(change: Change): Pick<SwarmEvent, "type" | "action" | "attributes"> | undefined {
  if (!isNamed(change) || isAllocation(change)) return undefined;
  return { type: change.table, action: change.kind, attributes: attributesOf(change) };
}

/** The same on every manager. */
export interface ChangePlace {
  readonly index: number;
  readonly order: number;
}

/** All managers derive the same events, except for the time of a removal, which is `now`. */
export function eventsOf(change: Change, place: ChangePlace, now: Instant): readonly SwarmEvent[] {
  const described = change.table === "volumeHome" ? homeEvent(change) : describe(change);
  if (described === undefined) return [];
  return [
    {
      ...described,
      id: (change.after ?? change.before).id,
      timeMs: change.after === undefined ? now : change.after.meta.updatedMs || now,
      timeNanos: (place.index * 100 + place.order) % 1_000_000,
    },
  ];
}
