/** The topic between manager/features/problems and agent/features/problems/engine-check. It has no orders. */
import type { Topic } from "../../domain/topic.ts";

/** A node has one empty report for as long as its engine does not answer. */
export const SILENT_ENGINE_TOPIC: Topic<object, object> = {
  name: "silent-engine",
  maxReports: 1,
  parseReport: () => ({}),
};
