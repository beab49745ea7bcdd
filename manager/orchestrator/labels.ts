/** The labels that change how the orchestrator updates and replaces a service's tasks. */
import {
  CHECK_INTERVAL_LABEL,
  SERVE_LABEL,
  STANDBY_LABEL,
} from "../../shared/domain/labels/check-labels.ts";
import { FAILOVER_LABEL } from "../../shared/domain/labels/failover-label.ts";
import { DURATION, type Label, lacks } from "../../shared/domain/labels/service-labels.ts";
import { START_TIMEOUT_LABEL } from "../../shared/domain/labels/start-timeout.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Unclear } from "../../shared/util/typed-text.ts";

export type CanarySize = { readonly tasks: number } | { readonly percent: number };

function needsUpdates({ Mode }: ServiceSpec): string | undefined {
  const isJob = Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined;
  return isJob ? "expected no job, because a job has no rolling updates" : undefined;
}

function parseCanarySize(text: string): CanarySize | undefined {
  if (/^[1-9]\d{0,6}$/.test(text)) return { tasks: Number(text) };
  return /^([1-9]\d?|100)%$/.test(text) ? { percent: Number.parseInt(text, 10) } : undefined;
}

function respellCanarySize(text: string): string | Unclear {
  const [, digits, percent] = /^(\d*[.,]?\d+)\s*(%|percent)?$/i.exec(text) ?? [];
  if (digits === undefined) return text;
  const count = Number(digits.replace(",", "."));
  if (count === 0) return { problem: "remove the label for updates without a canary" };
  if (percent !== undefined) {
    if (Number.isInteger(count)) return `${count}%`;
    return { problem: `a part is a whole percentage, like ${Math.ceil(count)}%` };
  }
  if (/^\d+$/.test(digits)) return String(count);
  const part = count > 1 ? Math.ceil(count) : Math.ceil(Number((count * 100).toFixed(6)));
  return { problem: `write ${Math.ceil(count)} for tasks, or ${part}% for a part` };
}

export const CANARY_LABEL: Label<CanarySize> = {
  name: "skep.update.canary",
  expected: "a number of tasks from 1, or a part from 1% to 100%",
  examples: ["1", "10%"],
  parse: parseCanarySize,
  respell: respellCanarySize,
  misplaced: needsUpdates,
  about: "An update replaces [so many tasks first](../guides/updates.md), and waits.",
};

export const CANARY_WAIT_LABEL: Label<number> = {
  name: "skep.update.canary.wait",
  ...DURATION,
  misplaced: (spec) => needsUpdates(spec) ?? lacks(spec, CANARY_LABEL.name),
  about: "The update continues automatically when the canary has been healthy for that long.",
};

export const UPDATE_TIMEOUT_LABEL: Label<number> = {
  name: "skep.update.timeout",
  ...DURATION,
  misplaced: needsUpdates,
  about:
    "An update ends [when it is stuck](../guides/updates.md#updates-that-are-stuck) for that long.",
};

export const ORCHESTRATOR_LABELS: readonly Label[] = [
  CANARY_LABEL,
  CANARY_WAIT_LABEL,
  UPDATE_TIMEOUT_LABEL,
  FAILOVER_LABEL,
  START_TIMEOUT_LABEL,
  CHECK_INTERVAL_LABEL,
  SERVE_LABEL,
  STANDBY_LABEL,
];
