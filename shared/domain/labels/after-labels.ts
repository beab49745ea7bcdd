/** The labels that make a service's first start, and its updates, wait for other services. */

import type { ServiceSpec } from "../spec.ts";
import { labelOf } from "./label-values.ts";
import { type Label, STACK_LABEL, SWITCH } from "./service-labels.ts";
import { CONDITIONS, type Dependency, parseAfter, respellAfter } from "./start-condition.ts";

export const AFTER_LABEL: Label<readonly Dependency[]> = {
  name: "skep.after",
  otherWords: ["dependson"],
  expected: `SERVICE:CONDITION,… with the conditions ${CONDITIONS.join(", ")}`,
  examples: ["db:healthy", "db:started,migrate:completed"],
  parse: parseAfter,
  respell: respellAfter,
  about: "The service starts only after [these services](../guides/updates.md#start-in-order).",
};

/** The label is valid without `skep.after`, so that `--label-rm skep.after` releases a service. */
export const AFTER_UPDATES_LABEL: Label<"on" | "off"> = {
  name: "skep.after.updates",
  ...SWITCH,
  about: "[Updates wait too](../guides/updates.md#update-in-order) for what `skep.after` names.",
};

/** Returns what the service waits for, with its stack's name before each service's. */
export function dependenciesOf(spec: ServiceSpec): readonly Dependency[] {
  const stack = spec.Labels?.[STACK_LABEL] ?? "";
  const dependencies = labelOf(spec, AFTER_LABEL) ?? [];
  if (stack === "") return dependencies;
  return dependencies.map((one) => ({ ...one, service: `${stack}_${one.service}` }));
}

/** Returns what the service's updates wait for. */
export function updateDependenciesOf(spec: ServiceSpec): readonly Dependency[] {
  return labelOf(spec, AFTER_UPDATES_LABEL) === "on" ? dependenciesOf(spec) : [];
}

/** True if one of the dependencies asks for the completion of the service with that name. */
export function awaitsCompletion(dependencies: readonly Dependency[], name = ""): boolean {
  return dependencies.some(
    (one) => one.condition === "completed" && one.service.toLowerCase() === name.toLowerCase(),
  );
}

/** The reason of a wait, such as `waits for db: healthy, migrate: completed`. */
export function describeDependencies(dependencies: readonly Dependency[]): string {
  return `waits for ${dependencies.map((one) => `${one.service}: ${one.condition}`).join(", ")}`;
}
