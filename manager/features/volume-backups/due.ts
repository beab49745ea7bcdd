/** Says when a volume's next backup is due. Times that were missed are made up for by one backup. */

import type { VolumeBackup } from "../../../shared/domain/objects.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { parseCron } from "../cron/cron-times.ts";
import { type BackupSettings, MANUAL } from "./labels.ts";

/** The pauses after the first failures in a row. After more, the schedule is the only retry. */
const RETRIES_MS = [60_000, 5 * 60_000, 15 * 60_000, 60 * 60_000];

/** Returns the text of `VolumeBackup.schedule`. */
export function scheduleOf({ expression, timezone }: BackupSettings): string {
  return expression === MANUAL ? MANUAL : `${expression} (${timezone})`;
}

/** Reading a cron expression is slow, and the duty asks for each record again at each change. */
const ticks: WeakMap<VolumeBackup, Map<Instant, Instant>> = new WeakMap();

/** Returns Infinity if the schedule has no later time. */
function tickAfter(record: VolumeBackup, afterMs: Instant = 0): Instant {
  const known = cached(ticks, record, () => new Map<Instant, Instant>());
  return cached(known, afterMs, () => {
    const [, expression = "", timezone] = /^(.*) \((.*)\)$/s.exec(record.schedule) ?? [];
    return parseCron(expression, timezone)?.next(Math.max(record.sinceMs, afterMs)) ?? Infinity;
  });
}

export function dueMs(record: VolumeBackup): Instant {
  const { endedMs, retryMs = Infinity } = record.outcome ?? {};
  return Math.min(tickAfter(record, endedMs), retryMs);
}

/** Returns for how long the schedule has asked for a backup that has not succeeded. */
export function overdueMs(record: VolumeBackup, now: Instant): number {
  return Math.max(0, now - tickAfter(record, record.last?.endedMs));
}

/** @param failures counts this one too */
export function retryAt(failures: number, now: Instant): Instant | undefined {
  const pauseMs = RETRIES_MS[failures - 1];
  return pauseMs === undefined ? undefined : now + pauseMs;
}
