/** The label that makes a job a one-off run of another service (manager/features/run/README.md). */

import { jsonIn } from "../../util/json.ts";
import type { ServiceSpec } from "../spec.ts";
import { labelOf } from "./label-values.ts";
import { type Label, STACK_LABEL } from "./service-labels.ts";

/** A run is removed when its client is gone, when its command has ended, or a day after that. */
export const RUN_ENDS = ["client", "command", "day"] as const;
export type RunEnd = (typeof RUN_ENDS)[number];

export interface Run {
  /** The name of the service that the run is a copy of. The cluster need not have that service. */
  readonly Service: string;
  readonly Stack?: string;
  readonly End: RunEnd;
  /** The run writes the service's volumes in place of its tasks, which wait for the run's end. */
  readonly IsSoleWriter?: boolean;
}

export const RUN_ID_LENGTH = 6;
/** A service's name has at most 63 characters. */
const MAX_STEM = 63 - "-run-".length - RUN_ID_LENGTH;

export function runName(service: string, id: string): string {
  return `${service.slice(0, MAX_STEM)}-run-${id}`;
}

export const RUN_LABEL: Label<Run> = {
  name: "skep.run",
  expected: "the value that `skep run` sets",
  examples: ['{"Service":"shop_web","Stack":"shop","End":"client"}'],
  parse: parseRun,
  // An earlier release stored this label with any value, and such a service must never be removed.
  misplaced: ({ Name = "", Labels, Mode }) => {
    const { Service = "" } = parseRun(Labels?.["skep.run"] ?? "") ?? {};
    const isRun = Mode?.ReplicatedJob && Name === runName(Service, Name.slice(-RUN_ID_LENGTH));
    return isRun ? undefined : "only `skep run` sets this label";
  },
  about: "Marks the job of a [one-off run](../guides/daily.md#run-a-command). `skep run` sets it.",
};

function parseRun(text: string): Run | undefined {
  const document: Partial<Record<keyof Run, unknown>> = Object(jsonIn(text));
  const { Service, Stack = "", End } = document;
  const isValid =
    typeof Service === "string" && typeof Stack === "string" && RUN_ENDS.some((one) => one === End);
  return isValid ? (document as Run) : undefined;
}

/** Returns undefined for any other service. */
export function runOf(spec: ServiceSpec | undefined): Run | undefined {
  return spec && labelOf(spec, RUN_LABEL);
}

/** A run has no label of its stack, so that no deploy sees it. Its names are still the stack's. */
export function stackOrRunsStack(spec: ServiceSpec): string | undefined {
  return spec.Labels?.[STACK_LABEL] ?? runOf(spec)?.Stack;
}
