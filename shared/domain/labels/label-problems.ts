/** Words what is wrong with a service's `skep.*` labels, and quotes no private value. */

import { show } from "../../util/document.ts";
import type { ServiceSpec } from "../spec.ts";
import { HIDDEN, labelsWithoutValues } from "../specs/private-fields.ts";
import { readingOf } from "./label-values.ts";
import type { Label } from "./service-labels.ts";

/** Such a label takes the name of a secret, and a wrong value is often the secret's content. */
const NAMES_SECRET = /\.(?:auth|tls|secret|password|credentials|repository|ssh-key)$/;

/** Returns the problem of each known label that is invalid, by name and in the spec's order. */
export function labelProblems(
  spec: ServiceSpec,
  known: readonly Label[],
): ReadonlyMap<string, string> {
  const problems = new Map<string, string>();
  for (const name of Object.keys(spec.Labels ?? {})) {
    const label = known.find((one) => one.name === name);
    if (label === undefined) continue;
    const { invalidText, problem } = readingOf(spec, label);
    if (invalidText !== undefined) {
      problems.set(name, `${showLabel(name, invalidText)}: expected ${label.expected}`);
    } else if (problem !== undefined) problems.set(name, problem);
  }
  return problems;
}

/** Quotes a label's value for a refusal, unless it is private, such as a hook or a password's hash. */
export function showLabel(name: string, value: string): string {
  const isOpen = !NAMES_SECRET.test(name) && labelsWithoutValues({ [name]: value })[name] === value;
  return isOpen ? show(value) : HIDDEN;
}
