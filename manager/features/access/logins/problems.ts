/** Finds the logins that wait for root, and the audit's early losses of the last day. */

import { TRIM_ACTION } from "../../../../shared/features/audit/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { theCluster } from "../../../store/the-cluster.ts";

const WARNING = {
  severity: "warning",
  evidence: {},
  consequences: [],
  services: [],
  nodes: [],
} as const;

export function waitingLoginFindings({ tx, now }: Scene): readonly Finding[] {
  const { uiTokens = [], succession } = theCluster(tx) ?? {};
  const all = [...tx.all("access"), ...uiTokens];
  const names = all.filter((one) => one.waits && one.expiresMs > now).map(({ name }) => name);
  if (names.length === 0) return [];
  const [kind, startedMs] = ["waiting-logins", succession?.atMs ?? now] as const;
  const title = "Logins are refused until root confirms them";
  const cause = `The cluster has gone back to an older state, which lacks any later removal or change of ${namesOf(names)}.`;
  const text =
    "Remove those that should be gone with `skep access rm`. Then confirm the others, as root on a manager or over ssh.";
  const next = {
    text,
    command: sh`skep access confirm`,
    runsOn: { kind: "manager-root" },
  } as const;
  return [{ ...WARNING, key: kind, kind, title, cause, startedMs, next, needsAction: true }];
}

export function fullAuditFindings({ tx, now }: Scene): readonly Finding[] {
  const losses = [...tx.all("auditRecord")].filter(
    ({ action, atMs }) => action === TRIM_ACTION && atMs > now - DAY_MS,
  );
  if (losses[0] === undefined) return [];
  const names = [...new Set(losses.map(({ subject = "" }) => subject))];
  const [kind, startedMs] = ["full-audit", losses[0].atMs] as const;
  const title = "The audit is full, and has cut records before their time";
  const cause = `It has shortened or removed the newest records of ${namesOf(names)}, who took the most room.`;
  const text =
    "See what has filled it. If that is ordinary work, save the records, and keep them for less time with `skep audit --keep`.";
  const next = { text, command: sh`skep audit --who ${names[0] ?? ""}` };
  return [{ ...WARNING, key: kind, kind, title, cause, startedMs, next }];
}
