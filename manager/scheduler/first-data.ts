/**
 * Keeps a task from leaving a plain folder that its predecessor may be about to fill. Many programs
 * write their first file when they are told to stop, and the node needs a moment to report that.
 */

import type { Task } from "../../shared/domain/objects.ts";
import { otherError, type TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import { plainFoldersOf } from "../../shared/domain/volumes/plain-folders.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { isLive } from "../volumes/current-home.ts";
import { hasRun } from "../volumes/home.ts";
import { needsHome } from "../volumes/policy.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";

/** The time that a node gets for its look at the folder of a task that has ended. */
const LAST_LOOK_MS = 2_000;
/** A task on a dead share may never stop. */
const MAX_WAIT_MS = 30_000;

type EarlyChoice =
  | { readonly kind: "node"; readonly node: SchedulerNode }
  | { readonly kind: "wait"; readonly reason: TaskError; readonly until: Instant };

/**
 * |   | the last task that ran with the folder | this task                         |
 * |---|----------------------------------------|-----------------------------------|
 * | A | is on a node that is not ready         | is free, and so fails over        |
 * | B | runs on until this one is prepared     | runs on that node, if it can      |
 * | C | is stopping, or has only just ended    | waits for the node's last look    |
 * | D | ended earlier                          | is free                           |
 *
 * @returns undefined if the task is free
 */
export function chooseBeforeFirstData(
  { view, task }: { readonly view: SchedulerView; readonly task: Task },
  fits: (node: SchedulerNode) => boolean,
  now: Instant,
): EarlyChoice | undefined {
  const { volumes } = view;
  const spec = volumes.service(task.serviceId)?.spec;
  if (spec === undefined || !volumes.waits(spec)) return undefined;
  const last = plainFoldersOf(spec, task.serviceId, task.slot)
    .filter((volume) => needsHome(spec, volume))
    .flatMap(({ name }) => volumes.usesOf(name))
    .find((use) => hasRun(use.task))?.task;
  const node = last && view.node(last.nodeId);
  if (last === undefined || node?.node.status.state !== "ready") return undefined;
  if (isLive(last)) return fits(node) && !node.isSick ? { kind: "node", node } : undefined;
  const endedMs = isTerminal(last.status.state) ? last.status.timestampMs : now;
  const until = Math.min(Math.min(endedMs, now) + LAST_LOOK_MS, task.meta.createdMs + MAX_WAIT_MS);
  return until > now ? { kind: "wait", reason: otherError(""), until } : undefined;
}
