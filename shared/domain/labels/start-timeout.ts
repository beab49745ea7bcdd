/** The label that gives a slow task time to become healthy. The task's agent reads it. */
import { DURATION, type Label } from "./service-labels.ts";

export const START_TIMEOUT_LABEL: Label<number> = {
  name: "skep.start.timeout",
  level: 3,
  ...DURATION,
  otherWords: ["startperiod", "starttime", "healthtimeout"],
  about: "A new task has that long to [become healthy](../guides/updates.md#slow-starts).",
};
