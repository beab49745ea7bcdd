/** The labels that fit the edges to what a site's application needs. */
import { DURATION, type Label, lacks, SWITCH } from "../../domain/labels/service-labels.ts";

export const STRIP_LABEL: Label<"on" | "off"> = {
  name: "skep.http.strip",
  ...SWITCH,
  misplaced: (spec) => lacks(spec, "skep.http"),
  otherWords: ["stripprefix", "httpstripprefix", "httpstrippath"],
  about:
    "With `on`, tasks get a request [without its route's path](../guides/https.md#stripping-the-path).",
};

/** HAProxy ends a request after an hour of silence. */
export const MAX_WAIT_MS: number = 30 * 60_000;

/** The value is a number of milliseconds. */
export const WAIT_LABEL: Label<number> = {
  name: "skep.http.wait",
  ...DURATION,
  expected: "a duration from 1s to 30m, like 2m",
  examples: ["2m"],
  parse: (text) => {
    const ms = DURATION.parse(text);
    return typeof ms === "number" && ms <= MAX_WAIT_MS ? Math.round(ms) : undefined;
  },
  misplaced: (spec) => lacks(spec, "skep.http"),
  about:
    "A request [waits this long](../guides/autoscaling.md#zero) for a task that starts, instead of 30 s.",
};
