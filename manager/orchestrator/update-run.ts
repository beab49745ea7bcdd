/**
 * The state of a rolling update, like Swarm's updater. Each worker (an entry of `inFlight`)
 * replaces an outdated slot, waits until the new task runs, then for the configured delay. A new
 * leader continues, but forgets counted failures, as in Swarm.
 */

import type { UpdateFailure } from "../../shared/domain/specs/update-reason.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";

export interface UpdateRun {
  readonly specVersion: number;
  /** Outdated slots at the start, for the failure ratio. */
  readonly total: number;
  /** The next slot is last. */
  queue: string[];
  /** The task that each slot's worker waits for. */
  readonly inFlight: Map<string, TaskId>;
  /** Workers whose task runs, and when their delay began. */
  readonly resting: Map<string, Instant>;
  /** When each new task was first seen to have arrived: see turns.ts. */
  readonly made: Map<TaskId, Instant | null>;
  /** The new tasks that replace a running one. */
  readonly relieving: Set<TaskId>;
  readonly failed: Set<TaskId>;
  /** The slots that get a second try, because a node rejected their new task. */
  readonly retried: Set<string>;
  /** The slots that keep their old task, because no new one could be prepared, with the reason. */
  readonly refused: Map<string, UpdateFailure>;
  idleSince: Instant | null;
  /** When a new task last began to run. */
  progressMs: Instant;
}

/** @param starting the new tasks of an earlier leader's workers, by slot */
export function newUpdateRun(
  specVersion: number,
  stale: readonly string[],
  starting: ReadonlyMap<string, TaskId>,
): UpdateRun {
  return {
    specVersion,
    total: stale.length,
    queue: stale.filter((key) => !starting.has(key)).reverse(),
    inFlight: new Map(starting),
    resting: new Map(),
    made: new Map([...starting.values()].map((id) => [id, null])),
    relieving: new Set(),
    failed: new Set(),
    retried: new Set(),
    refused: new Map(),
    idleSince: null,
    progressMs: 0,
  };
}

/** Returns `now` if that time is not known, as after an election. */
export function lastArrivalOf({ made }: UpdateRun, now: Instant): Instant {
  if (made.size === 0) return now;
  return made.values().reduce((last: Instant, arrived) => Math.max(last, arrived ?? now), 0);
}
