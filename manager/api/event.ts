/** The parts of `docker events` that features contribute. */
import type { Instant } from "../../shared/util/clock.ts";
import type { EventTable } from "../store/types.ts";

export type EventAttributes = Readonly<Record<string, string>>;

/** An event without its id and time, which the change supplies. */
export interface FeatureEvent {
  readonly type: EventTable | "volume" | "certificate";
  readonly action: "create" | "update" | "remove";
  readonly attributes: EventAttributes;
}

/** Returns `NAME.old` and `NAME.new` if the value changed. An empty old value is left out. */
export function changeOf(
  name: string,
  before: string | number = "",
  after: string | number = "",
): EventAttributes {
  if (before === after) return {};
  return {
    ...(before !== "" && { [`${name}.old`]: String(before) }),
    [`${name}.new`]: String(after),
  };
}

export interface SwarmEvent extends FeatureEvent {
  readonly id: string;
  readonly timeMs: Instant;
  /** Below the millisecond. */
  readonly timeNanos: number;
  /** The team that had the object then. Clients don't get it. */
  readonly owner?: string;
}
