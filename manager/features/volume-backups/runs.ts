/** The writes that start and end a run, and that keep each volume's record up to date. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { BackupRun, Node, VolumeBackup, VolumeHome } from "../../../shared/domain/objects.ts";
import type { BackupReport } from "../../../shared/features/volume-backups/backups-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { newMeta } from "../../store/new-meta.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { WriteTx } from "../../store/types.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { retryAt, scheduleOf } from "./due.ts";
import { type BackupJob, isStill } from "./jobs.ts";
import { noteRepository, placeOf } from "./place.ts";
import { withRetest } from "./retest.ts";

export type Ending =
  /** The report has a snapshot for each of the names. */
  | { readonly kind: "good"; readonly report: BackupReport }
  | { readonly kind: "failed"; readonly error: string }
  /** A run that was cancelled counts as no failure, and is not tried again. */
  | { readonly kind: "cancelled"; readonly error: string };

export interface Scheduled {
  readonly name: string;
  /** Empty if the volume has no job. */
  readonly schedule: string;
  readonly serviceId?: ServiceId;
  /** Why the volume has no job, unless that is intended. */
  readonly lapse?: string;
}

export function setSchedule(tx: WriteTx, scheduled: Scheduled, now: Instant): void {
  const { name: id, schedule, serviceId, lapse: reason } = scheduled;
  const stored = tx.get("volumeBackup", id);
  const guards = {
    ...(serviceId !== undefined && { serviceId }),
    ...(reason !== undefined && { lapse: { reason, sinceMs: stored?.lapse?.sinceMs ?? now } }),
  };
  if (stored === undefined) {
    tx.create("volumeBackup", { id, meta: newMeta(), schedule, sinceMs: now, ...guards });
    return;
  }
  const { lapse: _, ...record } = stored;
  tx.update("volumeBackup", { ...rescheduled(record, schedule, now), ...guards });
}

/** The schedule counts from now. Times of a clock that was ahead would delay it, so they go. */
export function rescheduled<Stored extends VolumeBackup>(
  record: Stored,
  schedule: string,
  now: Instant,
): Stored {
  const { retryMs, ...outcome } = record.outcome ?? { runId: "", endedMs: 0, failures: 0 };
  const { last } = record;
  return {
    ...record,
    schedule,
    sinceMs: now,
    ...(record.outcome && { outcome: { ...outcome, endedMs: Math.min(outcome.endedMs, now) } }),
    ...(last && { last: { ...last, endedMs: Math.min(last.endedMs, now) } }),
  };
}

/**
 * Returns undefined while the node works on the run.
 * @param series those of the order, in its order
 */
export function endingOf(
  node: Node,
  report: BackupReport | undefined,
  series: readonly (string | undefined)[],
): Ending | undefined {
  if (report?.state === "failed")
    return { kind: "failed", error: `${hostnameOf(node)}: ${report.message ?? "no reason"}` };
  if (report?.state !== "done") return undefined;
  const isWhole = series.every((one, index) => report.snapshots?.[index]?.series === one);
  const error = `${hostnameOf(node)} reported no snapshot`;
  return isWhole ? { kind: "good", report } : { kind: "failed", error };
}

/**
 * The cluster from which this one was recovered may still exist, and its snapshots may be the
 * better ones. In a series of its own, a recovered volume removes none of them.
 */
function beginsSeries(tx: WriteTx, { id, series, isBound }: VolumeHome): boolean {
  const { atMs = 0, lostNodes } = theCluster(tx)?.restored ?? {};
  const { endedMs = 0, series: known = series } = tx.get("volumeBackup", id)?.last ?? {};
  return (
    series === undefined ||
    (lostNodes !== undefined && !isBound && endedMs < atMs && known === series)
  );
}

/** A new series gets the run's id. */
export function startRun(tx: WriteTx, job: BackupJob, begun: BackupRun): void {
  const { id: serviceId } = job.service;
  const place = placeOf(tx, secretsOfService(tx, job.service));
  const run = { ...begun, place, ...(isStill(job) && { isStill: true }) };
  for (const home of job.homes) {
    const { id } = home;
    if (beginsSeries(tx, home)) tx.update("volumeHome", { ...home, series: run.id });
    const scheduled = { name: id, schedule: scheduleOf(job.settings), serviceId };
    if (!tx.get("volumeBackup", id)) setSchedule(tx, scheduled, run.startedMs);
    const record = tx.get("volumeBackup", id);
    if (record !== undefined) tx.update("volumeBackup", { ...record, run, serviceId });
  }
}

/** @param names the run's volumes, in the order's order */
export function endRun(
  tx: WriteTx,
  runId: string,
  names: readonly string[],
  ending: Ending,
  now: Instant,
): void {
  for (const [index, name] of names.entries()) {
    const stored = tx.get("volumeBackup", name);
    if (stored?.run?.id !== runId) continue;
    const { run, ...record } = stored;
    const next = { ...record, ...resultOf(stored, run, ending, index, now) };
    const snapshot = ending.kind === "good" && ending.report.snapshots?.[index];
    if (!snapshot) {
      tx.update("volumeBackup", next);
      continue;
    }
    const service = stored.serviceId && tx.get("service", stored.serviceId);
    const secrets = service ? secretsOfService(tx, service) : {};
    const { drop: _, ...sound } = withRetest(tx, next, run, secrets);
    const drop = ending.report.drops?.find((one) => one.snapshot === snapshot.id);
    tx.update("volumeBackup", drop === undefined ? sound : { ...sound, drop });
    noteRepository(tx, next, run.nodeId);
  }
}

export function resultOf(
  record: VolumeBackup,
  run: BackupRun,
  ending: Ending,
  index: number,
  endedMs: Instant,
): Pick<VolumeBackup, "outcome" | "last"> {
  const ended = { runId: run.id, endedMs };
  const before = record.outcome?.failures ?? 0;
  if (ending.kind === "cancelled") {
    return { outcome: { ...ended, failures: before, error: ending.error } };
  }
  if (ending.kind === "failed") {
    const failures = before + 1;
    // Whoever asks for a backup sees its failure, and expects no later pause from it.
    const retryMs = run.isManual ? record.outcome?.retryMs : retryAt(failures, endedMs);
    return { outcome: { ...ended, failures, error: ending.error, ...(retryMs && { retryMs }) } };
  }
  const { snapshots, message: warning, pausedMs = 0 } = ending.report;
  const { id: snapshot = "", series = "", bytes = 0, takenMs = 0 } = snapshots?.[index] ?? {};
  const place = run.place !== undefined && { place: run.place };
  // The node's clock may be wrong.
  const plausibleMs = Math.min(Math.max(takenMs, run.startedMs), endedMs);
  return {
    outcome: { ...ended, failures: 0, ...(warning && { warning }) },
    last: {
      snapshot,
      series,
      takenMs: plausibleMs,
      endedMs,
      bytes,
      pausedMs,
      ...place,
      ...(run.isStill && { stillRun: run.id }),
    },
  };
}
