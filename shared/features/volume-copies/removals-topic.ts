/**
 * A node tells the leader of each volume that its engine has deleted, whoever has asked for that.
 * The key is the volume's name. An order with that key and time says that the leader has heard.
 */

import type { Topic } from "../../domain/topic.ts";
import type { Instant } from "../../util/clock.ts";
import { conform, integer, object } from "../../util/document.ts";

export interface Removal {
  /** By the node's clock. */
  readonly atMs: Instant;
}

const REMOVAL = object({ atMs: integer(0, Number.MAX_SAFE_INTEGER) });

export const REMOVALS: Topic<Removal, Removal> = {
  name: "volume-removals",
  parseReport: (document) => ({ atMs: conform(document, REMOVAL, "").atMs ?? 0 }),
  maxReports: 1_000,
};
