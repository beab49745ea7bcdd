/** The label that gives a slow task time to become healthy. The task's agent reads it. */
import type { ServiceSpec } from "../spec.ts";
import { labelOf } from "./label-values.ts";
import { DURATION, type Label } from "./service-labels.ts";

export const START_TIMEOUT_LABEL: Label<number> = {
  name: "skep.start.timeout",
  ...DURATION,
  otherWords: ["startperiod", "starttime", "healthtimeout"],
  about: "A new task has that long to [become healthy](../guides/updates.md#slow-starts).",
};

/** `skep up` gives a new service this long. */
export const DEFAULT_START_TIMEOUT_MS: number = 10 * 60_000;

/** True if a short time has become the default, as it does in a plain `skep up`. */
export function isTimeReset(then: ServiceSpec, now: ServiceSpec): boolean {
  const [thenMs, nowMs] = [then, now].map((spec) => labelOf(spec, START_TIMEOUT_LABEL));
  return nowMs === DEFAULT_START_TIMEOUT_MS && thenMs !== undefined && thenMs < nowMs;
}

export function withTimeOf(other: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const { name } = START_TIMEOUT_LABEL;
  return { ...spec, Labels: { ...spec.Labels, [name]: other.Labels?.[name] ?? "" } };
}

/** For a task that was stopped before it was healthy: names the limit, and where it comes from. */
export function startLimitText(spec: ServiceSpec): string | undefined {
  const limitMs = labelOf(spec, START_TIMEOUT_LABEL);
  if (!limitMs) return undefined;
  const { name } = START_TIMEOUT_LABEL;
  const origin =
    limitMs === DEFAULT_START_TIMEOUT_MS
      ? "the default of `skep up`"
      : "set as a label or by a deploy's --timeout";
  return `It had ${spec.Labels?.[name]} to become healthy (${name}, ${origin}).`;
}
