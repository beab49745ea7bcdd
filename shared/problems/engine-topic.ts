/** The topic between manager/problems and agent/engine-check. It has no orders. */
import type { Topic } from "../topic.ts";

/** A node has one empty report for as long as its engine does not answer. */
export const SILENT_ENGINE_TOPIC: Topic<object, object> = {
  name: "silent-engine",
  maxReports: 1,
  parseReport: () => ({}),
};
