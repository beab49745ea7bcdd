/** What agent/features/problems/disks and manager/features/problems agree on about disks that fail. */
import type { Topic } from "../../domain/topic.ts";

/** The `cause` of a failing result of the probe `disk`. */
export type DiskFault = "error" | "read-only" | "hang";

export const DISK_PROBE_PERIOD_MS = 10_000;
/**
 * How long the leader waits after a node's report. This is longer than a period, so that all nodes
 * with the same fault have reported it.
 */
export const DISK_FAULT_GRACE_MS = 12_000;
/** A node reports a write that has taken this long, so the leader acts after 30 s in all. */
export const DISK_HANG_MS: number = 30_000 - DISK_FAULT_GRACE_MS;

/**
 * While a disk fails, its node has an empty report for each task whose container has no writable
 * volume, with the task's id as its key. The managers don't know an image's `VOLUME`.
 */
export const TASKS_WITHOUT_VOLUMES_TOPIC: Topic<object, object> = {
  name: "tasks-without-volumes",
  maxReports: 1_000,
  parseReport: () => ({}),
};
