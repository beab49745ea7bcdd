/**
 * Reads the `skep.*` labels of a service. A release that did not know a label stored it with any
 * value, on any service. Such a value must change nothing, so read labels with `labelOf`.
 */
import { cached } from "../cached.ts";
import { show } from "../document.ts";
import { SERVICE_LABELS } from "./service-labels.ts";
import type { ServiceSpec } from "./spec.ts";

/** Undefined if the service lacks the label, or if `labelProblem` finds one. */
export function labelOf(spec: ServiceSpec, label: string): string | undefined {
  return labelProblem(spec, label) === undefined ? spec.Labels?.[label] : undefined;
}

/** By spec, because the orchestrator asks for each task, and a cron expression is slow to parse. */
const problems: WeakMap<ServiceSpec, ReadonlyMap<string, string>> = new WeakMap();

/** Says why a known label of this service is invalid. Undefined if it is valid or absent. */
export function labelProblem(spec: ServiceSpec, label: string): string | undefined {
  if (spec.Labels?.[label] === undefined) return undefined;
  return cached(problems, spec, () => findProblems(spec)).get(label);
}

function findProblems(spec: ServiceSpec): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const [label, { accepts, expected }] of Object.entries(SERVICE_LABELS)) {
    const value = spec.Labels?.[label];
    if (value === undefined) continue;
    const problem = accepts(value)
      ? misplaced(spec, label)
      : `${show(value)}: expected ${expected}`;
    if (problem !== undefined) found.set(label, problem);
  }
  return found;
}

/** Some labels need a mode of the service, or another label. */
function misplaced({ Mode = {}, Labels = {} }: ServiceSpec, label: string): string | undefined {
  const isJob = Mode.ReplicatedJob !== undefined || Mode.GlobalJob !== undefined;
  const needs = (other: string): string | undefined =>
    Labels[other] === undefined ? `expected the label ${other} too` : undefined;
  if (label.startsWith("skep.cron")) {
    if (isJob) return needs("skep.cron");
    const mode = Mode.Global === undefined ? "replicated" : "global";
    return `${mode}: expected a service of the mode replicated-job or global-job`;
  }
  if (label.startsWith("skep.update.") && isJob) {
    return "expected no job, because a job has no rolling updates";
  }
  return label === "skep.update.canary.wait" ? needs("skep.update.canary") : undefined;
}
