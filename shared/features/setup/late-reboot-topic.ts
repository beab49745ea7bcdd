/** The topic between manager/features/setup and agent/features/setup. */
import type { Topic } from "../../domain/topic.ts";

/**
 * A node has one empty order while a step of its reboot is overdue. It answers with an empty report
 * of the same key, once no package manager has run there for a while.
 */
export const LATE_REBOOT_TOPIC: Topic<object, object> = {
  name: "late-reboot",
  maxReports: 1,
  parseReport: () => ({}),
};
