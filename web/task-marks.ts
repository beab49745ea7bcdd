/** Groups task states into a few marks that are easy to tell apart. Each is also a CSS class. */
import { isTerminal, isWanted } from "../shared/domain/task-state.ts";
import type { LiveNode, LiveTask } from "../shared/features/live/protocol.ts";

export const MARKS = ["running", "starting", "waiting", "failed", "ended"] as const;
export type Mark = (typeof MARKS)[number];

/**
 * Marks a task as out of touch if it should run but its node is down. The managers keep such a
 * task, but do not know whether it runs.
 */
export function onItsNode(task: LiveTask, node: LiveNode | undefined): LiveTask {
  const isWaitedFor = !isTerminal(task.state) && isWanted({ desiredState: task.desired });
  if (node?.state !== "down" || !isWaitedFor) return task;
  return { ...task, outOfTouch: true, message: `node ${node.name} is down` };
}

export function markOf({ state, desired, unhealthy, node, outOfTouch, reason }: LiveTask): Mark {
  if (outOfTouch) return "waiting";
  switch (state) {
    case "new":
    case "pending":
      return "waiting";
    case "assigned":
    case "accepted":
    case "preparing":
    case "ready":
    case "starting":
      return node === "" ? "waiting" : "starting";
    case "running":
      // The task stops, or its node is down.
      if (!isWanted({ desiredState: desired }) || reason?.kind === "node-shutdown") return "ended";
      return unhealthy ? "failed" : "running";
    case "failed":
    case "rejected":
    case "orphaned":
      return "failed";
    case "complete":
    case "shutdown":
    case "remove":
      return "ended";
  }
}
