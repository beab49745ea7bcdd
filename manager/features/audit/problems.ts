/** Finds the audit's early losses of the last day. */

import { TRIM_ACTION } from "../../../shared/features/audit/api.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import type { Finding, Scene } from "../../checks/finding.ts";
import { newFinding } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";

export function fullAuditFindings({ tx, now }: Scene): readonly Finding[] {
  const losses = [...tx.all("auditRecord")].filter(
    ({ action, atMs }) => action === TRIM_ACTION && atMs > now - DAY_MS,
  );
  if (losses[0] === undefined) return [];
  const names = [...new Set(losses.map(({ subject = "" }) => subject))];
  const finding = newFinding({
    key: "full-audit",
    kind: "full-audit",
    severity: "warning",
    title: "The audit log is full, and has shortened or removed records early",
    cause: `It has shortened or removed the newest records of ${namesOf(names)}, who used the most space.`,
    startedMs: losses[0].atMs,
    next: {
      text: "See what has filled it. If that is ordinary work, save the records, and keep them for less time with `skep audit --keep`.",
      command: sh`skep audit --who ${names[0] ?? ""}`,
    },
  });
  return [finding];
}
