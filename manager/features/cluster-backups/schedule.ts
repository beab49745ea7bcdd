/** Sets, shows and removes the schedule of the cluster's backups. */

import type { Done } from "../../../shared/contract/common.ts";
import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import type { Label } from "../../../shared/domain/labels/service-labels.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { BackupSecrets, ClusterBackup } from "../../../shared/domain/objects.ts";
import type {
  ScheduleChange,
  ScheduleReport,
} from "../../../shared/features/cluster-backups/schedule-report.ts";
import { SECRET_ROLES } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { storageWarnings } from "../../../shared/features/volume-backups/repository.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { boolean, conform, object, refuse, show, string } from "../../../shared/util/document.ts";
import { bareText } from "../../../shared/util/typed-text.ts";
import type { AnsweringAction } from "../../api/action.ts";
import type { SecretWrite } from "../../api/feature.ts";
import { cleanValue } from "../../control/respell-labels.ts";
import type { ChangeRule } from "../../judge/change.ts";
import { newMeta } from "../../store/new-meta.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { reportBackup } from "../../volumes/last-backup.ts";
import { secretsOfLabels, secretsOfService } from "../../volumes/repository-access.ts";
import { parseCron } from "../cron/cron-times.ts";
import { TIMEZONE_LABEL } from "../cron/labels.ts";
import { zoneIn } from "../cron/respell-cron.ts";
import { dueMs, partsOf, scheduleOf } from "../volume-backups/due.ts";
import {
  DEFAULT_KEEP,
  KEEP_LABEL,
  MANUAL,
  SCHEDULE_LABEL,
  settingsOf,
} from "../volume-backups/labels.ts";
import { placeOf } from "../volume-backups/place.ts";
import { SECRETS } from "../volume-backups/request.ts";
import { rescheduled } from "../volume-backups/runs.ts";
import { mayBeOnCluster } from "./on-cluster.ts";
import {
  backupOf,
  clusterAccess,
  lastInPlace,
  RECORD_ID,
  requireSchedule,
  volumesHash,
} from "./record.ts";

const SET = object({
  Schedule: string,
  Timezone: string,
  Keep: string,
  Secrets: SECRETS,
  Teams: boolean,
  Stacks: boolean,
});
const ON_CLUSTER =
  "the place is a folder, or an address of this cluster. Unless it leads to another machine's disk, the backups are lost with the cluster";
const SAME_PASSWORD =
  "has the same password for its backups, so a worker that holds its volume could read the cluster's keys. If you don't trust every worker, give --password a secret of its own";

export const BACKUP_PASSWORD: ChangeRule = {
  id: "backup-password",
  verdict: "asks",
  protects: "the stacks' backups",
  finds:
    "change the password of the cluster's backups, from which the stacks' backup passwords are derived",
  instead: "keep the password, or first run `restic key add` on each repository and accept",
  check: ({ written, before: earlier, after: tx }) =>
    written.flatMap(({ table, before, after }) => {
      if (table !== "clusterBackup" || before === undefined || after === undefined) return [];
      if (passwordOf(earlier, before.secrets) === passwordOf(tx, after.secrets)) return [];
      const ahead = "Continue only if each has it";
      return stacksAtStake(tx, after.secrets).map((text) => ({
        kind: "cluster",
        name: "backups",
        text,
        ahead,
      }));
    }),
};

/** Accepts the spellings that the label of a volume's backups accepts, and returns the clean one. */
function cleanOption(field: string, label: Label, typed: string | undefined): string | undefined {
  if (typed === undefined) return undefined;
  const clean = cleanValue(label, typed);
  if (typeof clean === "string" && label.parse(clean) !== undefined) return clean.trim();
  const why = typeof clean === "string" ? "" : `; ${clean.problem}`;
  return refuse(field, `${show(typed)}: expected ${label.expected}${why}`);
}

/** The schedule's text may name the time zone too. */
export function cleanTimes(
  label: Label,
  schedule: string | undefined,
  timezone: string | undefined,
): { readonly expression: string | undefined; readonly timezone: string | undefined } {
  const expression = cleanOption("Schedule", label, schedule);
  const [zone, inSchedule] = [timezone, zoneIn(bareText(schedule ?? ""))].map((typed) =>
    cleanOption("Timezone", TIMEZONE_LABEL, typed),
  );
  if (zone !== undefined && (inSchedule ?? zone).toLowerCase() !== zone.toLowerCase())
    refuse(
      "Timezone",
      `${show(zone)}: the schedule names ${inSchedule}: expected only one of them`,
    );
  return { expression, timezone: zone ?? inSchedule };
}

export const setSchedule: AnsweringAction<ScheduleChange> = (document) => {
  const given = conform(document, SET, "");
  const { expression, timezone } = cleanTimes(SCHEDULE_LABEL, given.Schedule, given.Timezone);
  const keep = cleanOption("Keep", KEEP_LABEL, given.Keep);
  return (tx, now) => {
    const stored = backupOf(tx);
    const before = stored && partsOf(stored.schedule);
    const times = {
      expression:
        expression ??
        before?.expression ??
        refuse("Schedule", `expected ${SCHEDULE_LABEL.expected}`),
      timezone: timezone ?? before?.timezone ?? "UTC",
    };
    const schedule = scheduleOf(times);
    const isNew = schedule !== stored?.schedule;
    if (isNew && schedule !== MANUAL && !parseCron(times.expression, times.timezone)?.next(now))
      refuse("Schedule", `${show(times.expression)}: expected a time in the future`);
    const secrets = mergeSecrets(stored?.secrets, given.Secrets);
    clusterAccess(tx, secrets);
    const settings = { keep: keep ?? stored?.keep ?? DEFAULT_KEEP, secrets };
    const { servesTeams, servesStacks, ...rest }: ClusterBackup = stored
      ? { ...(isNew ? rescheduled(stored, schedule, now) : stored), ...settings }
      : {
          id: RECORD_ID,
          meta: newMeta(),
          schedule,
          sinceMs: now,
          triedVolumes: volumesHash(tx),
          savedVolumes: "",
          ...settings,
        };
    const record = {
      ...rest,
      ...((given.Teams ?? servesTeams) && { servesTeams: true }),
      ...((given.Stacks ?? servesStacks) && { servesStacks: true }),
    };
    const users = usersOfPlace(tx);
    if (stored === undefined) tx.create("clusterBackup", record);
    else tx.update("clusterBackup", record);
    const Warnings = warningsOf(tx, secrets);
    const remaining = new Set(usersOfPlace(tx));
    const ShutOut = users.filter((name) => !remaining.has(name));
    return { answer: { ...reportOf(tx, record, now), Warnings, ShutOut } };
  };
};

/** Returns the names of the services that back up to the cluster's place. */
function usersOfPlace(tx: ReadTx): readonly string[] {
  return [...tx.all("service")]
    .filter((one) => settingsOf(one.spec) !== undefined && secretsOfService(tx, one).team)
    .map(({ spec }) => spec.Name ?? "");
}

function warningsOf(tx: ReadTx, secrets: BackupSecrets): readonly string[] {
  const sharer = [...tx.all("service")].find(
    ({ spec }) => nameKey(secretsOfLabels(tx, spec).password) === nameKey(secrets.password),
  );
  const hasWorkers = tx.by("node", "role", "worker").length > 0;
  return [
    ...(mayBeOnCluster(tx, secrets) ? [ON_CLUSTER] : []),
    ...storageWarnings(clusterAccess(tx, secrets)),
    ...(sharer && hasWorkers ? [`${sharer.spec.Name} ${SAME_PASSWORD}`] : []),
  ];
}

function passwordOf(tx: ReadTx, { password = "" }: BackupSecrets): string {
  return utf8Text(tx.by("secret", "name", password)[0]?.data ?? new Uint8Array()).trim();
}

/** Says which stacks have repositories in the place, if any. */
function stacksAtStake(tx: ReadTx, secrets: BackupSecrets): readonly string[] {
  const prefix = placeOf(tx, { ...secrets, team: "" });
  const stacks = [...tx.all("backupRepository")].flatMap(({ place }) =>
    place.startsWith(prefix) ? place.slice(prefix.length) : [],
  );
  if (stacks.length === 0) return [];
  return [
    `a new password changes those of the stacks' backups too (${[...new Set(stacks)].sort().join(", ")}). ` +
      "A repository stops opening unless it has its new one, by `restic key add`",
  ];
}

function mergeSecrets(stored: BackupSecrets = {}, given: BackupSecrets = {}): BackupSecrets {
  const names = SECRET_ROLES.map((role) => [role, given[role] ?? stored[role]]);
  return Object.fromEntries(names.filter(([, name]) => name));
}

/** A backup that is under way ends. The snapshots stay. */
export const removeSchedule: AnsweringAction<Done> = () => (tx) => {
  const { id, servesTeams, servesStacks } = requireSchedule(tx);
  if (servesTeams || servesStacks) {
    const users = servesTeams ? "teams" : "stacks";
    const close = servesTeams
      ? "`skep backup schedule --no-teams`"
      : "`skep backup schedule --no-stacks`";
    const remedy = `To end those too, first run ${close}`;
    refuse("", `${users}' backups use its place. ${remedy}`, "FAILED_PRECONDITION");
  }
  tx.remove("clusterBackup", id);
  return { answer: {} };
};

export function reportOf(tx: ReadTx, record: ClusterBackup, now: Instant): ScheduleReport {
  const { schedule, keep, secrets, run, outcome, lastNodeId } = record;
  const last = lastInPlace(tx, record);
  const node = last && lastNodeId && tx.get("node", lastNodeId);
  const nextMs = Math.max(dueMs(record), now);
  return {
    Schedule: schedule,
    Keep: keep,
    Secrets: secrets,
    ...(record.servesTeams && { Teams: true }),
    ...(record.servesStacks && { Stacks: true }),
    IsRunning: run !== undefined,
    ...(Number.isFinite(nextMs) && { Next: new Date(nextMs).toISOString() }),
    ...(last && { Last: reportBackup(last) }),
    ...(node && { Node: hostnameOf(node) }),
    ...(outcome?.error && { Error: outcome.error }),
    ...(outcome?.warning && { Warning: outcome.warning }),
  };
}

/** New data would erase the password, which may be the only key to the stacks' backups. */
export function checkSecret(tx: ReadTx, write: SecretWrite): void {
  const { Name = "" } = write.stored.spec;
  const { secrets = {} } = backupOf(tx) ?? {};
  if (!Object.values(secrets).map(nameKey).includes(nameKey(Name))) return;
  if (write.kind !== "remove") {
    const isNewKey =
      nameKey(Name) === nameKey(secrets.password) &&
      utf8Text(write.data).trim() !== passwordOf(tx, secrets);
    const [risk] = isNewKey ? stacksAtStake(tx, secrets) : [];
    const change = "skep backup schedule --password SECRET";
    const remedy = `So keep this secret, and name another: ${change}`;
    if (risk) refuse("", `secret '${Name}': ${risk}. ${remedy}`, "FAILED_PRECONDITION");
    return;
  }
  const schedule = "`skep backup schedule`";
  const remedy = `Give ${schedule} another one first, or remove the schedule`;
  refuse("", `secret '${Name}' is in use by the cluster's backups. ${remedy}`);
}
