/** Validates the `skep.*` labels that a request adds to a service or changes. */
import { refuse, show } from "../../shared/document.ts";
import { labelProblems } from "../../shared/domain/label-values.ts";
import type { Label } from "../../shared/domain/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  isUnknownLabel,
  nearMissOf,
  unknownLabelWarning,
} from "../../shared/domain/unknown-labels.ts";

/** A spec may have thousands of labels. */
const MAX_WARNINGS = 10;

const fieldOf = (label: string): string => `Labels[${show(label)}]`;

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
    const meant = before === undefined ? nearMissOf(label, known, value) : undefined;
    if (meant !== undefined) refuse(fieldOf(label), `unknown label: did you mean ${meant}?`);
    const problem = problems.get(label);
    const isOld = value === before && storedProblems.has(label);
    if (problem !== undefined && !isOld) refuse(fieldOf(label), problem);
  }
}

/** Names the unknown labels that the request sets, and the invalid ones that the service keeps. */
export function labelWarnings(
  spec: ServiceSpec,
  known: readonly Label[],
  stored: ServiceSpec = {},
): readonly string[] {
  const problems = labelProblems(spec, known);
  const isNewUnknown = (label: string): boolean =>
    isUnknownLabel(label, known) && spec.Labels?.[label] !== stored.Labels?.[label];
  const labels = Object.keys(spec.Labels ?? {}).filter(
    (label) => isNewUnknown(label) || problems.has(label),
  );
  const warnings = labels.slice(0, MAX_WARNINGS).map((label) => {
    const problem = problems.get(label);
    const words = problem && `${problem}. The service keeps the label, but Skep cannot use it`;
    return `${fieldOf(label)}: ${words ?? unknownLabelWarning(label, known)}`;
  });
  const more = labels.length - warnings.length;
  return more === 0
    ? warnings
    : [...warnings, `Labels: Skep cannot use ${more} more skep.* labels`];
}
