/** The topic between manager/features/problems and agent/stats. It has no orders. */

import { conform, integer, object, refuse } from "../../util/document.ts";
import type { Topic } from "../topic.ts";

/**
 * A node has one report, with the task's id as its key, for each running task in which the kernel
 * has recently killed a process for lack of memory.
 */
export interface OomKills {
  /** All such kills since the task's start. */
  readonly count: number;
}

const REPORT = object({ count: integer(1, Number.MAX_SAFE_INTEGER) });

export const OOM_KILLS_TOPIC: Topic<object, OomKills> = {
  name: "oom-kills",
  maxReports: 1_000,
  parseReport(document) {
    const { count } = conform(document, REPORT, "");
    return { count: count ?? refuse("count", "missing: expected a number of processes") };
  },
};
