/** Refuses the changes after which no backup could succeed, and warns of what a backup leaves out. */

import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { GoodBackup, Secret, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import {
  BACKUP_LABEL_NAME,
  needsNoBackup,
  SECRET_LABELS,
  SECRET_ROLES,
  type SecretRole,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { stopWarning } from "../../../shared/features/volume-backups/backup-words.ts";
import { storageWarnings } from "../../../shared/features/volume-backups/repository.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { type ServiceId, specRevisionId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { SecretWrite } from "../../api/feature.ts";
import { refuseInUse } from "../../control/in-use.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import { nameKey } from "../../store/schema.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { accessOf, secretsOfLabels, secretsOfService } from "../../volumes/repository-access.ts";
import { sharableVolumes } from "../../volumes/sharing.ts";
import { parseCron } from "../cron/cron-times.ts";
import { whyBlocked } from "./blocked.ts";
import { scheduleOf } from "./due.ts";
import { type BackupJob, jobsOf, volumesToBackUp } from "./jobs.ts";
import { MANUAL, settingsOf } from "./labels.ts";
import { isNotLocal, isOrphaned, whyNotBackedUp, writtenBy } from "./lapse.ts";
import { leftOutMounts } from "./left-out.ts";
import { hasUncheckedPipe } from "./pipefail.ts";
import { whyNoPlace } from "./place.ts";
import { dataChangedMs } from "./retest.ts";

const FIELD = `Labels[${show(BACKUP_LABEL_NAME)}]`;
const WITH_HOME =
  "a volume with a home that it may write: a local named volume of one replica or of replicas that share it, or one with {{.Task.Slot}} in its name";
const TO_SHARE =
  "To let the replicas share a volume, first run one replica that has all files. Then add the others with the label skep.volume=shared";
const BACK_UP = "`skep volume backup`";
const NOW_MANUAL = `its backups now run only when you ask for one with ${BACK_UP}`;
const UNCHECKED_PIPE =
  "skep.backup.command starts another shell for a pipeline, and a failure of its first parts would go unnoticed. Begin that shell's line with `set -o pipefail;`";

export function checkBackups(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  now: Instant,
): readonly string[] {
  if (needsNoBackup(spec)) return [];
  const stopped = stored === undefined ? [] : stopWarnings(tx, spec, stored);
  const settings = settingsOf(spec);
  if (settings === undefined) return [...stopped, ...heirWarnings(tx, spec, stored)];
  const before = stored && settingsOf(stored.spec);
  const { expression, timezone } = settings;
  const isNewSchedule = before === undefined || scheduleOf(before) !== scheduleOf(settings);
  if (isNewSchedule && expression !== MANUAL && !parseCron(expression, timezone)?.next(now)) {
    refuse(FIELD, `${show(expression)}: expected a time in the future`);
  }
  // A new service's id is in no volume's name yet.
  const service = { id: stored?.id ?? ("ID" as ServiceId), spec };
  const names = volumesToBackUp(service).filter((name) => !isNotLocal(tx, name));
  const leftOut = leftOutMounts(tx, service);
  const [first] = names;
  if (first === undefined) {
    const lacking = leftOut.map((mount) => `. A backup would leave out ${mount}`).join("");
    const isSplit = mostReplicas(spec) > 1 && !isPerNode(spec) && sharableVolumes(tx, service)[0];
    const way = isSplit && !sharesHome(spec) ? `. ${TO_SHARE}` : "";
    if (before === undefined) refuse(FIELD, `expected a service with ${WITH_HOME}${lacking}${way}`);
    if (stopped.length > 0) return stopped;
    return [`${spec.Name}: nothing is backed up, because the service lacks ${WITH_HOME}${lacking}`];
  }
  const known = stored && before ? leftOutMounts(tx, stored) : [];
  const { command = [] } = settings;
  const isNewPipe = hasUncheckedPipe(command) && !isSame(command, before?.command ?? []);
  return [
    ...stopped,
    ...leftOut
      .filter((mount) => !known.includes(mount))
      .map((mount) => `${spec.Name}: its backups leave out ${mount}`),
    ...(before && isNewSchedule && expression === MANUAL ? [named(spec, NOW_MANUAL)] : []),
    ...(isNewPipe ? [`${spec.Name}: ${UNCHECKED_PIPE}`] : []),
    ...repositoryWarnings(tx, spec, stored, names),
  ];
}

function named({ Name = "" }: ServiceSpec, warning: string): string {
  return `${Name}: ${warning}`;
}

/** Names the volumes that this spec writes, and that were backed up until their service was removed. */
function heirWarnings(tx: ReadTx, spec: ServiceSpec, stored: Service | undefined): string[] {
  const service = { id: stored?.id ?? ("ID" as ServiceId), spec };
  return writtenBy(tx, service)
    .filter((name) => isOrphaned(tx, tx.get("volumeBackup", name)))
    .map((name) => named(spec, stopWarning(name, whyNotBackedUp(tx, service, name), true)));
}

/** Names each volume that has a job now, and will have none with this spec. */
function stopWarnings(tx: ReadTx, spec: ServiceSpec, stored: Service): readonly string[] {
  const jobs = jobsOf(tx, [stored]);
  if (jobs.length === 0) return [];
  const next = { ...stored, spec };
  const names = jobs.flatMap(({ homes }) => homes.map(({ id }) => id));
  const others = mountersOfNames(tx, [...names, ...volumesToBackUp(stored)]).filter(
    ({ id }) => id !== stored.id,
  );
  // The tasks of the slots that a scaling removes are still there.
  const isScaledAway = ({ service, slot }: BackupJob): boolean =>
    service === next &&
    slot > Math.max(1, mostReplicas(spec)) &&
    mostReplicas(spec) < mostReplicas(stored.spec);
  const kept = jobsOf(tx, [...others, next]).filter((job) => !isScaledAway(job));
  const keptNames = new Set([
    ...kept.flatMap(({ homes }) => homes.map(({ id }) => id)),
    ...(settingsOf(spec) === undefined ? [] : volumesToBackUp(next)),
  ]);
  return jobs
    .flatMap(({ homes }) => homes.filter(({ id }) => !keptNames.has(id)))
    .map(({ id: name }) => {
      const reason = whyNotBackedUp(tx, next, name);
      const hasBackup = tx.get("volumeBackup", name)?.last !== undefined;
      const withoutBackup = `${titleOf(name)} will get no backup, because ${reason}`;
      return named(spec, hasBackup ? stopWarning(name, reason, true) : withoutBackup);
    });
}

function repositoryWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  names: readonly string[],
): readonly string[] {
  const [first = ""] = names;
  const before = stored && settingsOf(stored.spec);
  const owner = stored ? stored.owner : expectedOwner(tx, spec);
  const secrets = secretsOfService(tx, { spec, owner });
  const isKnown = stored && before && isSame(secrets, secretsOfService(tx, stored));
  if (isKnown) return accessWarnings(tx, stored);
  const closed = whyNoPlace(tx, secrets, owner);
  if (closed !== undefined) refuse(FIELD, closed);
  const access = accessOf(tx, secrets, first);
  const inFolder =
    `${spec.Name}: its backups go to a folder of the volume's own node. ` +
    "Unless that folder is on another machine's disk, they are lost with the node";
  return [
    ...(access.location.startsWith("/") ? [inFolder] : []),
    ...storageWarnings(access).map((text) => `${spec.Name}: ${text}`),
    ...sharedWarnings(tx, spec, stored, names),
  ];
}

/** The secrets' data may have changed while the labels stay, as from a folder to SFTP without a key. */
export function accessWarnings(tx: ReadTx, service: Service): readonly string[] {
  const fault = whyBlocked(tx, service);
  return fault === undefined ? [] : [named(service.spec, `its backups will fail: ${fault}`)];
}

/** A new service gets its owner only when it is stored. A login's may lack its stack's label. */
function expectedOwner(tx: ReadTx, { Name = "", Labels }: ServiceSpec): string | undefined {
  const label = Labels?.[STACK_LABEL];
  const isIts = (id: string): boolean =>
    label === undefined ? Name.startsWith(`${id}_`) : id === label;
  return [...tx.all("ownedStack")].find(({ id }) => isIts(id))?.owner;
}

function sharedWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  names: readonly string[],
): readonly string[] {
  return mountersOfNames(tx, names).flatMap((other) => {
    if (other.id === stored?.id || settingsOf(other.spec) === undefined) return [];
    const name = volumesToBackUp(other).find((one) => names.includes(one));
    if (name === undefined) return [];
    const both = `${spec.Name} and ${shown(tx, "service", other.spec.Name)} both back up ${titleOf(name)}`;
    return [`${both}. Only the labels of the older service count for it`];
  });
}

/** Other secrets take any data, because a change of the storage changes several, one by one. */
export function checkSecret(tx: ReadTx, write: SecretWrite): void {
  const { stored } = write;
  const { Name = "" } = stored.spec;
  const usersAs = (roles: readonly SecretRole[]): readonly Service[] =>
    [...tx.all("service")].filter(({ spec }) => namesSecret(tx, spec, roles, stored));
  if (write.kind === "remove") {
    const users = usersAs(SECRET_ROLES).map(({ spec }) => spec.Name ?? "");
    if (users.length > 0) refuseInUse(tx, "secret", Name, users.sort());
  } else if (utf8Text(write.data).trim() !== utf8Text(stored.data).trim()) {
    keepPassword(tx, stored, usersAs(["password"]));
  }
}

function namesSecret(
  tx: ReadTx,
  spec: ServiceSpec,
  roles: readonly SecretRole[],
  { spec: { Name } }: Secret,
): boolean {
  const secrets = settingsOf(spec) && secretsOfLabels(tx, spec);
  return secrets !== undefined && roles.some((role) => nameKey(secrets[role]) === nameKey(Name));
}

/** Returns the spec that the service had during the backup, if the kept revisions prove it. */
function specDuring(tx: ReadTx, service: Service, backup: GoodBackup): ServiceSpec | undefined {
  for (let version = service.specVersion; ; version--) {
    const revision = tx.get("specRevision", specRevisionId(service.id, version));
    if (revision === undefined) return undefined;
    const { createdMs } = revision.meta;
    if (createdMs <= backup.endedMs) return createdMs <= backup.takenMs ? revision.spec : undefined;
  }
}

/** Nobody can read a secret's earlier data. A password that has made no backup may be a typo. */
function keepPassword(tx: ReadTx, secret: Secret, users: readonly Service[]): void {
  if (users.length === 0) return;
  const sinceMs = dataChangedMs(tx, secret);
  const hasBackup = [...tx.all("volumeBackup")].some(({ serviceId, last }) => {
    const user = users.find(({ id }) => id === serviceId);
    if (user === undefined || last === undefined || last.endedMs < sinceMs) return false;
    // Only the last backup has a record, so each spec before it may have made one too.
    const earlier = tx
      .by("specRevision", "service", user.id)
      .flatMap(({ meta, spec }) => (meta.createdMs <= last.endedMs ? spec : []));
    const specs = [specDuring(tx, user, last) ?? user.spec, ...earlier];
    return specs.some((spec) => namesSecret(tx, spec, ["password"], secret));
  });
  if (!hasBackup) return;
  const harm = `secret '${secret.spec.Name}' may be the only key to a volume's backups`;
  const remedy =
    "Keep its data. To change the password, add the new one to each repository with `restic key add`, " +
    `and name another secret in ${SECRET_LABELS.password.name}`;
  refuse("", `${harm}. ${remedy}`, "FAILED_PRECONDITION");
}
