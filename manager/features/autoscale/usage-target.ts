/** Reads how much CPU or memory each task should use, as an amount or as a part of its resources. */
import {
  type Label,
  type LabelValues,
  SIZE,
} from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { parseSize } from "../../../shared/util/size.ts";
import type { Unclear } from "../../../shared/util/typed-text.ts";
import { TOLERANCE } from "./rule.ts";

export type Resource = "cpu" | "memory";

/** An amount is in cores or in bytes. */
export type UsageTarget = { readonly percent: number } | { readonly amount: number };

/** A larger number without a unit is almost surely a percentage. */
const MAX_CORES = 16;
const MIN_BYTES = 1 << 20;

function parsePercent(text: string): UsageTarget | undefined {
  return /^[1-9]\d{0,3}%$/.test(text) ? { percent: Number.parseInt(text, 10) } : undefined;
}

function respellPercent(text: string, isAmount: boolean): string | Unclear {
  if (!isAmount && /^([1-9]\d?|100)$/.test(text)) return { problem: `for a part, write ${text}%` };
  return text.replace(/\s*(%|percent)$/i, "%");
}

function parseCores(text: string): UsageTarget | undefined {
  if (/^[1-9]\d{0,5}m$/.test(text)) return { amount: Number.parseInt(text, 10) / 1_000 };
  const amount = /^\d{1,2}(\.\d{1,3})?$/.test(text) ? Number(text) : 0;
  return amount > 0 && amount <= MAX_CORES ? { amount } : undefined;
}

function parseBytes(text: string): UsageTarget | undefined {
  const amount = parseSize(text) ?? 0;
  return amount >= MIN_BYTES ? { amount } : undefined;
}

export const CPU_TARGETS: LabelValues<UsageTarget> = {
  expected: "a part of a task's reservation or limit like 70%, or cores like 0.5 or 500m",
  examples: ["70%", "0.5"],
  parse: (text) => parsePercent(text) ?? parseCores(text),
  respell: (text) => respellPercent(text.replace(/^0?[.,]/, "0."), parseCores(text) !== undefined),
};

export const MEMORY_TARGETS: LabelValues<UsageTarget> = {
  expected: "a part of a task's reservation or limit like 70%, or a size from 1m",
  examples: ["70%", "256m"],
  parse: (text) => parsePercent(text) ?? parseBytes(text),
  respell: (text) => {
    if (/^\d+$/.test(text) && Number(text) > 100) {
      return { problem: `the unit is missing: for mebibytes, write ${text}m` };
    }
    const size = SIZE.respell?.(text) ?? text;
    return typeof size === "string" ? respellPercent(size, false) : size;
  },
};

/** Returns 0 if the spec has no such value. */
function given(spec: ServiceSpec, kind: "Reservations" | "Limits", resource: Resource): number {
  const { NanoCPUs = 0, MemoryBytes = 0 } = spec.TaskTemplate?.Resources?.[kind] ?? {};
  return resource === "cpu" ? NanoCPUs / 1e9 : MemoryBytes;
}

/** Returns cores or bytes. A part is of the reservation, as in Kubernetes, or else of the limit. */
export function amountOf(spec: ServiceSpec, resource: Resource, target: UsageTarget): number {
  if ("amount" in target) return target.amount;
  const whole = given(spec, "Reservations", resource) || given(spec, "Limits", resource);
  return (whole * target.percent) / 100;
}

/** Says why the label's target could never add a replica. */
export function whyNoTarget(
  spec: ServiceSpec,
  resource: Resource,
  label: Label<UsageTarget>,
): string | undefined {
  const text = spec.Labels?.[label.name] ?? "";
  const target = label.parse(text);
  if (target === undefined) return undefined;
  const amount = amountOf(spec, resource, target);
  if (amount === 0) {
    const example = resource === "cpu" ? "cores like 0.5" : "a size like 256m";
    return (
      `${text} needs a reservation or a limit: expected --reserve-${resource} or --limit-${resource} ` +
      `(deploy.resources in a stack file), or ${example}`
    );
  }
  const limit = given(spec, "Limits", resource);
  if (limit === 0 || amount * (1 + TOLERANCE) < limit) return undefined;
  return `${text}: the ${resource} limit keeps a task from using clearly more: expected at most 90% of the limit`;
}
