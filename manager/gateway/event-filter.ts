/** Encodes and filters Swarm's events for the API. Pure. */

import type { Filters } from "../../shared/node/docker-query.ts";
import type { SwarmEvent } from "../api/event.ts";
import { allLabels, anyExact } from "./list-filters.ts";

/** Swarm's events never match these. */
const LOCAL_FILTERS = ["container", "image", "plugin", "daemon"] as const;
const OBJECT_FILTERS = ["node", "service", "network", "secret", "config", "volume"] as const;

export function eventMatches(filters: Filters, event: SwarmEvent): boolean {
  if (LOCAL_FILTERS.some((name) => filters.has(name))) return false;
  return (
    anyExact(filters, "scope", "swarm") &&
    anyExact(filters, "type", event.type) &&
    anyExact(filters, "event", event.action) &&
    OBJECT_FILTERS.every((kind) => objectMatches(filters, kind, event)) &&
    allLabels(filters, "label", event.attributes)
  );
}

function objectMatches(
  filters: Filters,
  kind: (typeof OBJECT_FILTERS)[number],
  event: SwarmEvent,
): boolean {
  const wanted = filters.get(kind);
  if (wanted === undefined) return true;
  if (event.type !== kind) return false;
  const name = event.attributes["name"];
  return wanted.some((value) => value === name || (value !== "" && event.id.startsWith(value)));
}

/** Nanoseconds are text, because they exceed a number's precision. */
export function encodeEvent(event: SwarmEvent, prefix: string): Uint8Array {
  const nanos = `${event.timeMs}${String(event.timeNanos).padStart(6, "0")}`;
  const rest = JSON.stringify({
    Type: event.type,
    Action: event.action,
    Actor: { ID: event.id, Attributes: event.attributes },
    scope: "swarm",
    time: Math.floor(event.timeMs / 1000),
  });
  return Buffer.from(`${prefix}${rest.slice(0, -1)},"timeNano":${nanos}}\n`);
}
