/** The topic between manager/features/problems and agent/features/problems/freeze-check. It has no orders. */
import type { Topic } from "../../domain/topic.ts";
import { choice, conform, object } from "../../util/document.ts";

/** A node has one report, with the task's id as its key, for each running task that is frozen. */
export interface FrozenTask {
  /** Absent until the node has looked. `held` is Skep's own pause, and the seconds after it. */
  readonly how?: "paused" | "stopped" | "held";
}

const REPORT = object({ how: choice("paused", "stopped", "held") });

export const FROZEN_TASKS_TOPIC: Topic<object, FrozenTask> = {
  name: "frozen-tasks",
  maxReports: 1_000,
  parseReport(document) {
    const { how } = conform(document, REPORT, "");
    return how === undefined ? {} : { how };
  },
};
