/** Refuses the label `skep.backup.restore` where it can't work, and warns where it won't for long. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { boundFolderOf, localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { Described } from "../../../shared/domain/volumes/storage.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { formatDuration, formatGoDuration } from "../../../shared/util/duration.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ServiceCheck } from "../../api/feature.ts";
import { neverFailsOver } from "../../orchestrator/failover.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { REPLICATED_LABEL, RESTORE_LABEL, VOLUME_LABEL } from "../../volumes/labels.ts";
import { isBorrower, needsHome, restoresOnLoss } from "../../volumes/policy.ts";
import { type CronTimes, parseCron } from "../cron/cron-times.ts";
import { MANUAL, settingsOf } from "../volume-backups/labels.ts";
import { holdsData } from "../volume-backups/left-out.ts";

const LABEL = RESTORE_LABEL.name;
const FIELD = `Labels[${show(LABEL)}]`;
/** So many times of a schedule show its longest gap, also that over a weekend. */
const TIMES_READ = 50;
/** Those times take milliseconds to find, and the services of a deploy often have one schedule. */
const gaps: WeakMap<ReadTx, Map<string, number>> = new WeakMap();

/** Says why no restore could bring this service back. Each text continues "because". */
export function unfitReasons({ id, spec }: Described): readonly string[] {
  const volumes = localVolumesOf(spec, id, 1);
  const written = (spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).filter(holdsData);
  const folders = new Set([
    ...written.flatMap(({ Type = "bind", Source = "", VolumeOptions }) => {
      const driver = VolumeOptions?.DriverConfig;
      return Type === "bind" ? Source : (boundFolderOf(driver?.Name, driver?.Options) ?? []);
    }),
    ...volumes.flatMap((one) => (one.folder && needsHome(spec, one) ? shownName(one.name) : [])),
  ]);
  const named = volumes.filter(({ folder }) => folder === undefined);
  const settings = settingsOf(spec);
  return [
    ...[...folders].map(
      (path) =>
        `it needs ${path} of its node, and Skep restores only volumes. Use a named volume, or a config for a file`,
    ),
    named.length === 0 && "it has no local named volume",
    ...named.map(
      (volume) =>
        !needsHome(spec, volume) &&
        `each of its nodes has its own volume ${volume.name}. Run one replica, or put {{.Task.Slot}} in the name`,
    ),
    labelOf(spec, REPLICATED_LABEL) === "on" &&
      `with ${REPLICATED_LABEL.name} the other replicas have newer data than a backup`,
    labelOf(spec, VOLUME_LABEL) === "anywhere" &&
      `with ${VOLUME_LABEL.name}=anywhere its tasks start without their data`,
    settings === undefined &&
      named.some(({ writes }) => writes) &&
      "it has no backups. Give it a schedule in the label skep.backup",
    settings?.pauseMs === 0 &&
      "its backups pause no task, so their files may be inconsistent. Set skep.backup.pause=1m",
  ].filter((reason) => typeof reason === "string");
}

export const checkRestoreLabel: ServiceCheck = (tx, spec, stored, now) => {
  if (isBorrower(spec)) return [];
  // A new service's id is in no volume's name yet.
  const service = { id: stored?.id ?? ("ID" as ServiceId), spec };
  if (!restoresOnLoss(spec)) return checkUnlabelled(tx, service, stored);
  const before = stored && restoresOnLoss(stored.spec) ? stored : undefined;
  const known = before ? unfitReasons(before) : [];
  const reason = unfitReasons(service).find((one) => !known.includes(one));
  if (reason !== undefined)
    refuse(FIELD, `${spec.Name} can't be restored automatically, because ${reason}`);
  const lacking = sharersOf(tx, service).filter(({ other }) => !restoresOnLoss(other.spec));
  // Otherwise two existing services could never get the label one after the other.
  const isAtRest = (other: Service): boolean => isStopped(other) || mostReplicas(other.spec) === 0;
  for (const { other, volume } of lacking) {
    if (isAtRest(other) || (before && volumeNames(before).includes(volume))) continue;
    const name = shown(tx, "service", other.spec.Name);
    const deploy = "`skep stack deploy`";
    const remedy = `Give both the label in one ${deploy}, or stop ${name} until it has the label`;
    refuse(FIELD, `${name} shares volume ${volume}, and lacks the label. ${remedy}`);
  }
  const earlier = before ? warningsOf(tx, before.spec, now) : [];
  return [
    ...lacking.map(({ other, volume }) =>
      lackWarning(volume, shown(tx, "service", other.spec.Name)),
    ),
    ...warningsOf(tx, spec, now).filter((one) => !earlier.includes(one)),
  ].map((text) => `${spec.Name}: ${text}`);
};

/** A service may drop the label, or the last of two could never do so. */
function checkUnlabelled(tx: ReadTx, service: Described, stored: Service | undefined): string[] {
  const { Name = "" } = service.spec;
  return sharersOf(tx, service)
    .filter(({ other }) => restoresOnLoss(other.spec))
    .map(({ other, volume }) => {
      if (stored && volumeNames(stored).includes(volume))
        return `${Name}: ${lackWarning(volume, Name)}`;
      const name = shown(tx, "service", other.spec.Name);
      return refuse(
        FIELD,
        `${Name} shares volume ${volume} with ${name}, and lacks its label. Expected the label on both`,
      );
    });
}

function lackWarning(volume: string, service: string): string {
  return `volume ${volume} is not restored automatically while ${service} lacks the label ${LABEL}`;
}

function volumeNames({ id, spec }: Described): readonly string[] {
  return localVolumesOf(spec, id, 1).flatMap(({ name, folder }) => (folder ? [] : name));
}

/** Returns the other services that mount one of its volumes, each with the first such volume. */
function sharersOf(tx: ReadTx, service: Described): readonly { other: Service; volume: string }[] {
  const own = volumeNames(service);
  return mountersOfNames(tx, own).flatMap((other) => {
    if (other.id === service.id || isBorrower(other.spec)) return [];
    const volume = volumeNames(other).find((name) => own.includes(name));
    return volume === undefined ? [] : { other, volume };
  });
}

function warningsOf(tx: ReadTx, spec: ServiceSpec, now: Instant): readonly string[] {
  if (neverFailsOver(spec)) return [`${LABEL} restores nothing while skep.failover is never`];
  const { expression, timezone } = settingsOf(spec) ?? {};
  const maxAgeMs = labelOf(spec, RESTORE_LABEL) ?? 0;
  const allows = `${LABEL} allows an age of ${formatGoDuration(maxAgeMs)}`;
  if (expression === undefined) return [];
  if (expression === MANUAL) return [`its backups have no schedule, but ${allows}`];
  const known = cached(gaps, tx, () => new Map<string, number>());
  const key = `${now} ${timezone} ${expression}`;
  const gapMs = cached(known, key, () => longestGapMs(parseCron(expression, timezone), now));
  if (gapMs < maxAgeMs) return [];
  return [
    `its backups are up to ${formatDuration(gapMs)} apart, but ${allows}. Back up more often, or allow a greater age`,
  ];
}

function longestGapMs(times: CronTimes | undefined, now: Instant): number {
  let gapMs = 0;
  for (let at = times?.next(now), read = 0; at !== undefined && read < TIMES_READ; read++) {
    const next = times?.next(at);
    gapMs = Math.max(gapMs, (next ?? at) - at);
    at = next;
  }
  return gapMs;
}
