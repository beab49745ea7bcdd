/** Fetches the last week's events and problems once, and adds what the page learns after that. */
import { useMemo } from "preact/hooks";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import type { TimelineEvent } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import { connection, now, recentEvents } from "../../cluster.ts";
import { formatWhen } from "../../format.ts";
import { useAnswer } from "../answer-client.ts";
import { lastingIds } from "../timeline/timeline-client.ts";

export interface Week {
  /** The oldest first. */
  readonly events: readonly TimelineEvent[];
  readonly problems: readonly Problem[];
  /** What an empty list says. */
  readonly none: string;
}

export function useWeek(): Week {
  const today = Math.floor(now.peek() / DAY_MS) * DAY_MS;
  const path =
    `/skep/v1/live/timeline?from=${today - 7 * DAY_MS}&to=${today + DAY_MS}&buckets=1` as const;
  // The stream tells neither when a problem ended, nor what happened while it was lost.
  const { value, problem } = useAnswer(path, `${connection.value.kind} ${lastingIds.value}`);
  const added = recentEvents.value;
  return useMemo(
    () => ({
      events: [...(value?.events ?? []), ...added].sort((a, b) => a.atMs - b.atMs),
      problems: value?.problems ?? [],
      none: problem ?? (value === undefined ? "Loading…" : noneSince(value.recordedFromMs)),
    }),
    [value, problem, added],
  );
}

function noneSince(recordedFromMs: Instant): string {
  const isShort = now.peek() - recordedFromMs < 7 * DAY_MS;
  return isShort
    ? `None since ${formatWhen(recordedFromMs, now.peek())}.`
    : "None in the last week.";
}
