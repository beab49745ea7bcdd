/**
 * Reads the `skep.*` labels of a service. A release that did not know a label stored it with any
 * value, on any service. Such a value must change nothing, so read labels with `labelOf`.
 */

import { cached } from "../../util/cached.ts";
import { show } from "../../util/document.ts";
import type { ServiceSpec } from "../spec.ts";
import { HIDDEN, labelsWithoutValues } from "../specs/private-fields.ts";
import { type Label, OFF } from "./service-labels.ts";

interface Reading {
  readonly value?: unknown;
  readonly problem?: string;
}

/** Such a label takes the name of a secret, and a wrong value is often the secret's content. */
const NAMES_SECRET = /\.(?:auth|tls|secret|password|credentials|repository|ssh-key)$/;

const ABSENT: Reading = {};

/** Each label of a spec is parsed once, because the orchestrator asks again for every task. */
const readings: WeakMap<ServiceSpec, Map<Label, Reading>> = new WeakMap();

/** Returns undefined if the service lacks the label, or if `labelProblems` names it. */
export function labelOf<Value>(spec: ServiceSpec, label: Label<Value>): Value | undefined {
  return readingOf(spec, label).value as Value | undefined;
}

/** Returns the problem of each known label that is invalid, by name and in the spec's order. */
export function labelProblems(
  spec: ServiceSpec,
  known: readonly Label[],
): ReadonlyMap<string, string> {
  const problems = new Map<string, string>();
  for (const name of Object.keys(spec.Labels ?? {})) {
    const label = known.find((one) => one.name === name);
    const problem = label && readingOf(spec, label).problem;
    if (problem !== undefined) problems.set(name, problem);
  }
  return problems;
}

/** Quotes a label's value for a refusal, unless it is private, such as a hook or a password's hash. */
export function showLabel(name: string, value: string): string {
  const isOpen = !NAMES_SECRET.test(name) && labelsWithoutValues({ [name]: value })[name] === value;
  return isOpen ? show(value) : HIDDEN;
}

function readingOf(spec: ServiceSpec, label: Label): Reading {
  const text = spec.Labels?.[label.name];
  if (text === undefined || (text === OFF && label.isProtection)) return ABSENT;
  const ofSpec = cached(readings, spec, () => new Map<Label, Reading>());
  return cached(ofSpec, label, (): Reading => {
    const value = label.parse(text);
    if (value === undefined) {
      return { problem: `${showLabel(label.name, text)}: expected ${label.expected}` };
    }
    const problem = label.misplaced?.(spec);
    return problem === undefined ? { value } : { problem };
  });
}
