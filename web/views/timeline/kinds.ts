/** The names that the page shows for the kinds of events. */
import { TIMELINE_KINDS, type TimelineKind } from "../../../shared/features/live/protocol.ts";
import { formatCount } from "../../format.ts";

export const KIND_NAMES: Readonly<Record<TimelineKind, readonly [one: string, many: string]>> = {
  deploy: ["deploy", "deploys"],
  failure: ["failure", "failures"],
  health: ["health change", "health changes"],
  node: ["node change", "node changes"],
  election: ["election", "elections"],
};

/** Returns a text like "1 deploy, 3 failures", or "nothing happened". */
export function describeCounts(countOf: (kind: TimelineKind) => number): string {
  const parts = TIMELINE_KINDS.filter((kind) => countOf(kind) > 0).map((kind) =>
    formatCount(countOf(kind), ...KIND_NAMES[kind]),
  );
  return parts.join(", ") || "nothing happened";
}
