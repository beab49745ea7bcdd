/** Which segments of the history a time, a size and an age mean. */

import { migrateLiveState } from "../../../shared/domain/migration/live-history.ts";
import {
  applyChanges,
  emptyMaps,
  liveMaps,
  liveState,
} from "../../../shared/features/live/live-tables.ts";
import type { LiveLine, StateLine } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { HistoryFrame } from "./history-frames.ts";

export type ChangesLine = Extract<LiveLine, { kind: "changes" }>;

/** Begins with a whole state, and ends where the next begins. */
export interface Segment {
  readonly fromMs: Instant;
  readonly index: number;
  readonly bytes: number;
}

/** Sorts like its parts. */
export function segmentName({ fromMs, index }: Pick<Segment, "fromMs" | "index">): string {
  const padded = (value: number): string => String(value).padStart(16, "0");
  return `${padded(index)}-${padded(fromMs)}`;
}

export function parseSegmentName(name: string): Omit<Segment, "bytes"> | undefined {
  const [, index, fromMs] = /^(\d{16})-(\d{16})$/.exec(name) ?? [];
  if (index === undefined || fromMs === undefined) return undefined;
  return { index: Number(index), fromMs: Number(fromMs) };
}

/** The newest that had begun: clocks of different leaders may differ. */
export function segmentAt<S extends Segment>(segments: readonly S[], time: Instant): S | undefined {
  return segments.findLast(({ fromMs }) => fromMs <= time);
}

/** Those before the last `maxAgeMs`, then the oldest until the others take at most `maxBytes`. */
export function expiredSegments<S extends Segment>(
  segments: readonly S[],
  limits: { readonly now: Instant; readonly maxAgeMs: number; readonly maxBytes: number },
): readonly S[] {
  const oldest = segmentAt(segments, limits.now - limits.maxAgeMs);
  let expired = oldest === undefined ? 0 : segments.indexOf(oldest);
  let bytes = segments.slice(expired).reduce((sum, segment) => sum + segment.bytes, 0);
  // The last one is being written.
  while (bytes > limits.maxBytes && expired < segments.length - 1) {
    bytes -= segments[expired++]?.bytes ?? 0;
  }
  return segments.slice(0, expired);
}

/** The state after the last line that is not newer than `time`. */
export function stateAt(lines: readonly string[], time: Instant): StateLine | undefined {
  const end = lines.findLastIndex((line) => timeOf(line) <= time) + 1;
  let maps = emptyMaps();
  let last: { readonly index: number; readonly atMs: Instant } | undefined;
  for (const text of lines.slice(0, end)) {
    const line = JSON.parse(text) as StateLine | ChangesLine;
    if (line.kind === "state") maps = liveMaps(line.state);
    else applyChanges(maps, line.changes);
    last = line;
  }
  if (last === undefined) return undefined;
  return {
    kind: "state",
    index: last.index,
    atMs: last.atMs,
    state: migrateLiveState(liveState(maps)),
  };
}

/** A manager marks this often that its list of problems still holds. */
export const LIST_MARK_MS = 10_000;

/**
 * Returns the frame with the list of problems that held at `time`. Undefined if the frames around
 * that time are too far apart, because the manager did not run or could not write then.
 *
 * @param frames lists and marks, in the order in which they were written
 */
export function listFrameAt<Frame extends Pick<HistoryFrame, "atMs" | "sealed">>(
  frames: readonly Frame[],
  time: Instant,
  now: Instant,
): Frame | undefined {
  const end = frames.findLastIndex(({ atMs }) => atMs <= time) + 1;
  const [before, nextMs] = [frames[end - 1], frames[end]?.atMs ?? now];
  if (before === undefined || nextMs - before.atMs > 1.5 * LIST_MARK_MS) return undefined;
  return frames.slice(0, end).findLast(({ sealed }) => sealed.length > 0);
}

/** Most lines need not be parsed. */
function timeOf(line: string): Instant {
  return Number(/^\{"kind":"\w+","index":\d+,"atMs":(\d+)/.exec(line)?.[1]);
}
