/** Reads the label `skep.scale`, and says how many replicas a service has. */

import { HTTP_LABEL } from "../../features/sites/labels.ts";
import type { Unclear } from "../../util/typed-text.ts";
import { labelOf } from "../labels/label-values.ts";
import type { Label } from "../labels/service-labels.ts";
import type { Service } from "../objects.ts";
import { DEFAULTS, type ServiceSpec } from "../spec.ts";
import { isPerNode } from "./service-mode.ts";

export interface Range {
  readonly min: number;
  readonly max: number;
}

export const SIGNALS = ["cpu", "memory", "requests", "redis", "promql"] as const;
export type SignalName = (typeof SIGNALS)[number];

export const RANGE_LABEL: Label<Range> = {
  name: "skep.scale",
  otherWords: ["autoscale", "autoscaling", "hpa"],
  expected: "the least and the most replicas, like 2..20",
  examples: ["2..20", "0..10"],
  parse: parseRange,
  respell: respellRange,
  misplaced: whyNotScalable,
  about: "The number of replicas [follows the load](../guides/autoscaling.md) within this range.",
};

export function rangeOf(spec: ServiceSpec): Range | undefined {
  return labelOf(spec, RANGE_LABEL);
}

export function rangeText({ min, max }: Range): string {
  return `${min}..${max}`;
}

export function withinRange({ min, max }: Range, replicas: number): number {
  return Math.min(max, Math.max(min, replicas));
}

/** True if the service may have no task, and an edge must hold a request until one runs. */
export function wakes(spec: ServiceSpec): boolean {
  return rangeOf(spec)?.min === 0 && labelOf(spec, HTTP_LABEL) !== undefined;
}

/** With `skep.scale`, the spec's own number is only the count that the service starts with. */
export function writtenReplicas({ Mode }: ServiceSpec): number {
  return Mode?.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas;
}

/** The number of replicas that a replicated service should have at present. */
export function wantedReplicas({ scale, spec }: Pick<Service, "scale" | "spec">): number {
  return scale?.replicas ?? writtenReplicas(spec);
}

/** The number of replicas that a replicated service can reach without another request. */
export function mostReplicas(spec: ServiceSpec): number {
  return rangeOf(spec)?.max ?? writtenReplicas(spec);
}

/** Like `mostReplicas`, but for a job the number of tasks that run at a time. */
export function mostTasks(spec: ServiceSpec): number {
  const job = spec.Mode?.ReplicatedJob;
  return job ? (job.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent) : mostReplicas(spec);
}

/** True if the service never runs two tasks at a time, except during an update. */
export function hasOneTask(spec: ServiceSpec): boolean {
  return !isPerNode(spec) && mostTasks(spec) <= 1;
}

function parseRange(text: string): Range | undefined {
  const [, min, max] = /^(0|[1-9]\d{0,6})\.\.([1-9]\d{0,6})$/.exec(text) ?? [];
  const range = { min: Number(min), max: Number(max) };
  return range.min <= range.max ? range : undefined;
}

function respellRange(text: string): string | Unclear {
  if (/^\d{1,7}$/.test(text)) {
    return { problem: `write both ends, like 1..${Math.max(2, Number(text))}` };
  }
  const ends = /^\[?(\d{1,7})\s*(?:\.{2,3}|[-–—…:,]|to)\s*(\d{1,7})\]?$/i.exec(text);
  if (ends === null) return text;
  const [min, max] = [Number(ends[1]), Number(ends[2])];
  if (min > max) return { problem: `the smaller number comes first: write ${max}..${min}` };
  if (max > 0) return rangeText({ min, max });
  return { problem: "to stop the service, use `skep autoscale pin SERVICE 0`" };
}

function whyNotScalable({ Mode = {}, Labels = {} }: ServiceSpec): string | undefined {
  if (Mode.Global !== undefined) {
    return "a global service has one task on each node: expected the mode replicated";
  }
  if (Mode.GlobalJob !== undefined || Mode.ReplicatedJob !== undefined) {
    return "a job runs to its end: expected the mode replicated";
  }
  const { name } = RANGE_LABEL;
  const has = (signal: SignalName | "queue"): boolean => Labels[`${name}.${signal}`] !== undefined;
  const { min = 1, max = 1 } = parseRange(Labels[name] ?? "") ?? {};
  const isRouted = Labels[HTTP_LABEL.name] !== undefined;
  if (min === 0 && !isRouted && !has("redis") && !has("queue")) {
    return (
      `nothing would wake the service at 0 replicas: expected the label ${HTTP_LABEL.name}, ` +
      `${name}.queue or ${name}.redis too, or the range 1..${max}`
    );
  }
  if (SIGNALS.some(has) || has("queue") || (min === 0 && max === 1)) return undefined;
  return `expected a signal too, like ${name}.cpu=70%, or .memory, .requests, .queue, .redis or .promql`;
}
