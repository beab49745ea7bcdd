/** Validates the `skep.*` labels that a request adds to a service or changes. */

import { labelProblems, showLabel } from "../../shared/domain/labels/label-problems.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import {
  harmfulGuessProblem,
  isUnknownLabel,
  nearMissOf,
  unknownLabelWarning,
} from "../../shared/domain/labels/unknown-labels.ts";
import type { Labels, ServiceSpec } from "../../shared/domain/spec.ts";
import { refuse } from "../../shared/util/document.ts";
import { bareText } from "../../shared/util/typed-text.ts";
import { ALL_SPECS, type ChangeRule, eachService } from "../judge/change.ts";
import { cleanValue, fieldOf } from "./respell-labels.ts";

/** A spec may have thousands of labels. */
const MAX_WARNINGS = 10;

/** Accepts what the stored spec has already, because an earlier release may have stored anything. */
export function checkServiceLabels(
  spec: ServiceSpec,
  known: readonly Label[],
  stored: ServiceSpec = {},
): void {
  const problems = labelProblems(spec, known);
  const storedProblems = labelProblems(stored, known);
  for (const [label, value] of Object.entries(spec.Labels ?? {})) {
    const before = stored.Labels?.[label];
    const problem = problems.get(label);
    const isOld = value === before && storedProblems.has(label);
    if (problem !== undefined && !isOld) refuse(fieldOf(label), problem);
  }
  const before = stored.TaskTemplate?.ContainerSpec?.Labels;
  const added = amongContainerLabels(spec, known).find(({ key, value }) => value !== before?.[key]);
  if (added !== undefined) refuse(added.field, added.problem);
}

export function mistypedLabel(known: readonly Label[]): ChangeRule {
  const intents = ALL_SPECS.filter((intent) => intent !== "rollback");
  return {
    id: "mistyped-label",
    verdict: "refuses",
    protects: "what a label is meant to do",
    finds: "add a label that Skep does not know, and that resembles one of its own",
    instead: "correct the label, or give it another prefix",
    code: "INVALID_ARGUMENT",
    check: eachService([...intents, "run"], ({ asked, stored }) => [
      ...addedLabels(asked, stored?.spec).flatMap(([key, value]) => {
        const text = nameProblem(key, value, known);
        return text === undefined ? [] : { field: fieldOf(key), text };
      }),
      ...addedLabels(containerOf(asked), containerOf(stored?.spec)).flatMap(([key]) => {
        const text = harmfulGuessProblem(key, known);
        return text === undefined ? [] : { field: containerFieldOf(key), text };
      }),
    ]),
  };
}

type Labelled = { readonly Labels?: Labels } | undefined;

const containerOf = (spec: ServiceSpec | undefined): Labelled => spec?.TaskTemplate?.ContainerSpec;

function addedLabels(asked: Labelled, stored: Labelled): readonly [string, string][] {
  return Object.entries(asked?.Labels ?? {}).filter(([key]) => stored?.Labels?.[key] === undefined);
}

function nameProblem(label: string, value: string, known: readonly Label[]): string | undefined {
  const meant = nearMissOf(label, known, value);
  return meant === undefined
    ? harmfulGuessProblem(label, known)
    : `unknown label: did you mean ${meant}?`;
}

const containerFieldOf = (key: string): string => `TaskTemplate.ContainerSpec.${fieldOf(key)}`;

interface MisplacedLabel {
  readonly key: string;
  readonly value: string;
  readonly field: string;
  readonly problem: string;
}

/** Finds the labels of services that the container has, unless the service has the same value. */
function amongContainerLabels(
  spec: ServiceSpec,
  known: readonly Label[],
): readonly MisplacedLabel[] {
  return Object.entries(spec.TaskTemplate?.ContainerSpec?.Labels ?? {}).flatMap(([key, value]) => {
    const name = nearMissOf(key, known, value) ?? key;
    const label = known.find((one) => one.name === name);
    if (label === undefined || spec.Labels?.[name] === cleanValue(label, value)) return [];
    const problem =
      `${showLabel(name, value)}: expected ${name} among the service's labels, not the container's: ` +
      "use --label, or deploy.labels in a stack file";
    return [{ key, value, field: containerFieldOf(key), problem }];
  });
}

/** Names the unknown labels that the request sets, and the useless ones that the service keeps. */
export function labelWarnings(
  spec: ServiceSpec,
  known: readonly Label[],
  stored: ServiceSpec = {},
): readonly string[] {
  const problems = labelProblems(spec, known);
  const isNamed = ([name, value]: readonly [string, string]): boolean =>
    problems.has(name) ||
    (isUnknownLabel(name, known) && value !== stored.Labels?.[name]) ||
    nameProblem(name, value, known) !== undefined;
  const named = Object.entries(spec.Labels ?? {}).filter(isNamed);
  const misplaced = amongContainerLabels(spec, known);
  const warnings = [
    ...named.slice(0, MAX_WARNINGS).map(([name, value]) => {
      const problem = problems.get(name);
      if (problem === undefined) return `${fieldOf(name)}: ${unknownLabelWarning(name, known)}`;
      const kept = `${problem}. The service keeps the label, but Skep cannot use it`;
      return `${fieldOf(name)}: ${kept}${hintFor(name, value, known)}`;
    }),
    ...misplaced.map(({ field, problem }) => `${field}: ${problem}`),
  ].slice(0, MAX_WARNINGS);
  const more = named.length + misplaced.length - warnings.length;
  return more === 0
    ? warnings
    : [...warnings, `Labels: Skep cannot use ${more} more skep.* labels`];
}

/** A stored `true` stays without effect, although a request that sets `true` gets `on`. */
function hintFor(name: string, value: string, known: readonly Label[]): string {
  const label = known.find((one) => one.name === name);
  const clean = label && cleanValue(label, value);
  const setsOthers = Object.keys(label?.implies?.(bareText(value)) ?? {}).length > 0;
  return typeof clean === "string" && clean !== value && !setsOthers
    ? `. Set it to ${showLabel(name, clean)}`
    : "";
}
