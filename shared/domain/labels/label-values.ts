/**
 * Reads the `skep.*` labels of a service. A release that did not know a label stored it with any
 * value, on any service. Such a value must change nothing, so read labels with `labelOf`.
 */

import { cached } from "../../util/cached.ts";
import type { ServiceSpec } from "../spec.ts";
import { type Label, OFF } from "./service-labels.ts";

export interface Reading {
  readonly value?: unknown;
  readonly invalidText?: string;
  readonly problem?: string;
}

const ABSENT: Reading = {};

/** Each label of a spec is parsed once, because the orchestrator asks again for every task. */
const readings: WeakMap<ServiceSpec, Map<Label, Reading>> = new WeakMap();

/** Returns undefined if the service lacks the label, or if `labelProblems` names it. */
export function labelOf<Value>(spec: ServiceSpec, label: Label<Value>): Value | undefined {
  return readingOf(spec, label).value as Value | undefined;
}

export function readingOf(spec: ServiceSpec, label: Label): Reading {
  const text = spec.Labels?.[label.name];
  if (text === undefined || (text === OFF && label.isProtection)) return ABSENT;
  const ofSpec = cached(readings, spec, () => new Map<Label, Reading>());
  return cached(ofSpec, label, (): Reading => {
    const value = label.parse(text);
    if (value === undefined) return { invalidText: text };
    const problem = label.misplaced?.(spec);
    return problem === undefined ? { value } : { problem };
  });
}
