/** The label that gives a slow task time to become healthy. The task's agent reads it. */
import { formatGoDuration, parseDuration } from "../../util/duration.ts";
import { DURATION, type Label } from "./service-labels.ts";

export const START_TIMEOUT_LABEL: Label<number> = {
  name: "skep.start.timeout",
  level: 3,
  ...DURATION,
  otherWords: ["startperiod", "starttime", "healthtimeout"],
  about: "A new task has that long to [become healthy](../guides/updates.md#slow-starts).",
};

/** The error of a starting task that has time left, because `docker service ps` shows no other text. */
export const NOT_HEALTHY_YET: string = `not healthy yet; waits up to ${START_TIMEOUT_LABEL.name}`;

const IN_START_PERIOD = "waits for its health check, which may take ";

/** Only a task's node knows the health check of its image. */
export function startPeriodText(ms: number): string {
  return `${IN_START_PERIOD}${formatGoDuration(ms)}`;
}

/** Returns 0 for any other error. */
export function startPeriodIn(err: string): number {
  const rest = err.startsWith(IN_START_PERIOD) ? err.slice(IN_START_PERIOD.length) : "";
  return parseDuration(rest) ?? 0;
}
