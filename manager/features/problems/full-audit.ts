/** Finds that the audit has lost records before their time, within the last day. */
import { TRIM_ACTION } from "../../../shared/features/audit/api.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import { managersLevel } from "../../store/managers-level.ts";
import type { Finding, Scene } from "./finding.ts";
import { namesOf } from "./wording.ts";

export function fullAuditFindings({ tx, now }: Scene): readonly Finding[] {
  const losses = [...tx.all("auditRecord")].filter(
    ({ action, atMs }) => action === TRIM_ACTION && atMs > now - DAY_MS,
  );
  // A manager of 0.4.0 does not know this kind.
  if (losses[0] === undefined || managersLevel(tx) < 5) return [];
  const names = [...new Set(losses.map(({ subject = "" }) => subject))];
  const finding: Finding = {
    key: "full-audit",
    kind: "full-audit",
    severity: "warning",
    title: "The audit is full, and has cut records before their time",
    cause: `It has shortened or removed the newest records of ${namesOf(names)}, who took the most room.`,
    startedMs: losses[0].atMs,
    evidence: {},
    consequences: [],
    next: {
      text: "See what has filled it. If that is ordinary work, save the records, and keep them for less time with skep audit --keep.",
      command: sh`skep audit --who ${names[0] ?? ""}`,
    },
    services: [],
    nodes: [],
  };
  return [finding];
}
