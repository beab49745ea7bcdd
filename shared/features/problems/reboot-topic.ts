/** The topic between manager/features/problems and agent/features/problems/reboot-check. It has no orders. */
import type { Topic } from "../../domain/topic.ts";

/** A node has one empty report for as long as its system asks for a reboot. */
export const NEEDS_REBOOT_TOPIC: Topic<object, object> = {
  name: "needs-reboot",
  maxReports: 1,
  parseReport: () => ({}),
};

/** Packages of Debian and Ubuntu make this file. */
export const REBOOT_REQUIRED = "/run/reboot-required";
