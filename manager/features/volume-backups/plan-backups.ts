/** Decides which backups start and end, and which node has which order. No I/O, no clock. */

import type {
  BackupRun,
  Service,
  VolumeBackup,
  VolumeHome,
} from "../../../shared/domain/objects.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import type {
  BackupOrder,
  BackupReport,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { isBoundSeries } from "../../../shared/features/volume-backups/repository.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isAt } from "../../volumes/home.ts";
import { orRefusal, secretsOfService } from "../../volumes/repository-access.ts";
import { dueMs, isFromFuture, scheduleOf } from "./due.ts";
import {
  type BackupJob,
  homeObstacle,
  isStill,
  jobsOf,
  nodeOf,
  obstacleOf,
  orderOf,
} from "./jobs.ts";
import { holdsOnlyDump, MANUAL } from "./labels.ts";
import { askedFor, isAccepted, isNotLocal, isOrphaned, lapseOf } from "./lapse.ts";
import { retestMs } from "./retest.ts";
import { type Ending, endingOf, endRun, type Scheduled, setSchedule, startRun } from "./runs.ts";

export type BackupWrite =
  | ({ readonly kind: "schedule"; readonly before: VolumeBackup | undefined } & Scheduled)
  | { readonly kind: "remove"; readonly name: string; readonly before: VolumeBackup }
  | { readonly kind: "series"; readonly home: VolumeHome; readonly series: string }
  | { readonly kind: "start"; readonly job: BackupJob; readonly nodeId: NodeId }
  | {
      readonly kind: "end";
      readonly runId: string;
      readonly names: readonly string[];
      readonly ending: Ending;
    };

export interface BackupsPlan {
  readonly jobs: readonly BackupJob[];
  readonly writes: readonly BackupWrite[];
  readonly orders: readonly { readonly run: BackupRun; readonly order: BackupOrder }[];
  readonly wakeAt: Instant;
}

export type ReportOf = (run: BackupRun) => BackupReport | undefined;

/** @param services at least those that have backups */
export function planBackups(
  tx: ReadTx,
  services: readonly Service[],
  reportOf: ReportOf,
  now: Instant,
): BackupsPlan {
  const jobs = jobsOf(tx, services);
  const jobOf = new Map(jobs.flatMap((job) => job.homes.map(({ id }) => [id, job])));
  const records = [...tx.all("volumeBackup")];
  const writes: BackupWrite[] = [];
  const orders: BackupsPlan["orders"][number][] = [];
  let wakeAt = Infinity;
  for (const [runId, ofRun] of Map.groupBy(records, ({ run }) => run?.id ?? "")) {
    const [{ run, id } = { id: "" }] = ofRun;
    if (run === undefined) continue;
    const names = ofRun.map((record) => record.id);
    const next = followRun(tx, run, names, jobOf.get(id), reportOf(run));
    if ("action" in next) orders.push({ run, order: next });
    else writes.push({ kind: "end", runId, names, ending: next });
  }
  const askers = askedFor(tx, services);
  for (const name of new Set([...records.map(({ id }) => id), ...askers.keys()])) {
    const write = jobOf.has(name) ? undefined : planWithoutJob(tx, name, askers.get(name));
    if (write !== undefined) writes.push(write);
  }
  for (const job of jobs) {
    const schedule = scheduleOf(job.settings);
    const own = job.homes.flatMap(({ id }) => tx.get("volumeBackup", id) ?? []);
    const serviceId = job.service.id;
    const stale = job.homes
      .map(({ id: name }) => ({ name, before: tx.get("volumeBackup", name) }))
      .filter(({ before }) => !hasSchedule(before, { schedule, serviceId }, now));
    for (const one of stale) writes.push({ kind: "schedule", ...one, schedule, serviceId });
    const continued = continuedSeries(tx, job);
    writes.push(...continued);
    if (stale.length + continued.length > 0 || own.some(({ run }) => run !== undefined)) continue;
    const secrets = secretsOfService(tx, job.service);
    const times = own.flatMap((record) => [dueMs(record), retestMs(tx, record, secrets)]);
    const due = isUnguarded(job, own) ? now : Math.min(...times);
    const nodeId = nodeOf(tx, job)?.id;
    if (due > now) wakeAt = Math.min(wakeAt, due);
    else if (nodeId !== undefined && obstacleOf(tx, job) === undefined && !isStarting(tx, job)) {
      writes.push({ kind: "start", job, nodeId });
    }
  }
  return { jobs, writes, orders, wakeAt };
}

/** A dump's source does not change when its task gets a new volume on another node. */
function continuedSeries(tx: ReadTx, { service, homes }: BackupJob): readonly BackupWrite[] {
  if (!holdsOnlyDump(service)) return [];
  return homes.flatMap((home) => {
    const { series } = tx.get("volumeBackup", home.id)?.last ?? {};
    // `skep volume forget` leaves a former place without a node.
    const hasMoved = home.series === undefined && !!home.former?.nodeId;
    return hasMoved && series && !isBoundSeries(series) ? { kind: "series", home, series } : [];
  });
}

/** `skep.backup.restore` needs one backup of all volumes, so the first does not wait for the schedule. */
function isUnguarded(job: BackupJob, records: readonly VolumeBackup[]): boolean {
  if (!isStill(job) || job.settings.expression === MANUAL) return false;
  // A database that is still being created is of no use in a backup.
  if (job.task !== undefined && job.task.status.state !== "running") return false;
  if (records.some(({ outcome }) => outcome?.error !== undefined)) return false;
  return records.some(({ last }) => last?.stillRun === undefined);
}

function planWithoutJob(
  tx: ReadTx,
  name: string,
  wanting: Service | undefined,
): BackupWrite | undefined {
  const asker = isNotLocal(tx, name) ? wanting : undefined;
  const before = tx.get("volumeBackup", name);
  const { run, schedule, last, lapse: known } = before ?? {};
  if (run !== undefined) return undefined;
  const ended = { kind: "schedule", name, before, schedule: "" } as const;
  const lapse = lapseOf(tx, before, asker);
  if (lapse !== undefined) {
    const { owner, reason } = lapse;
    const isKnown = known?.reason === reason && !isOrphaned(tx, before);
    return isKnown ? undefined : { ...ended, serviceId: owner.id, lapse: reason };
  }
  // The last backup of a removed stack's volume stays known as long as the volume does.
  const isOfUse = last !== undefined && tx.get("volumeHome", name)?.series === last.series;
  // Without its record, a volume that is asked for in vain would be a problem again. Each new task
  // finds out again what kind of volume it is.
  const holdsAcceptance = wanting !== undefined && last === undefined && isAccepted(before);
  if (!isOfUse && !holdsAcceptance && asker === undefined)
    return before && { kind: "remove", name, before };
  return schedule === "" && known === undefined ? undefined : ended;
}

function hasSchedule(
  record: VolumeBackup | undefined,
  { schedule, serviceId }: Omit<Scheduled, "name">,
  now: Instant,
): boolean {
  if (record?.schedule !== schedule || (record.serviceId ?? serviceId) !== serviceId) return false;
  return !isFromFuture(record, now);
}

/** A backup that was missed is due as soon as the node is back, but its command needs the task. */
function isStarting(tx: ReadTx, { service, settings, task, homes }: BackupJob): boolean {
  // After an automatic restore, a backup that reads everything would prolong the outage.
  const moves = homes.flatMap(({ id }) => tx.by("volumeMove", "volume", id));
  if (moves.some(({ loss, step }) => loss !== undefined && step === "starting")) return true;
  if (settings.command === undefined || isStopped(service)) return false;
  return task === undefined ? service.waitsFor !== undefined : task.status.state !== "running";
}

/** Returns the order of a run that goes on, or how the run ends. */
function followRun(
  tx: ReadTx,
  run: BackupRun,
  names: readonly string[],
  whole: BackupJob | undefined,
  report: BackupReport | undefined,
): BackupOrder | Ending {
  const homes = names.flatMap((name) => whole?.homes.find(({ id }) => id === name) ?? []);
  const isThere = homes.every(
    (home) => home.series !== undefined && isAt(home, run.nodeId, (id) => tx.get("node", id)),
  );
  if (whole === undefined || homes.length < names.length || !isThere) {
    return { kind: "cancelled", error: "the volume's service or home has changed" };
  }
  const node = tx.get("node", run.nodeId);
  if (node === undefined) return { kind: "failed", error: "its node was removed" };
  const series = homes.map((home) => home.series);
  const ending = endingOf(node, report, series);
  if (ending !== undefined) return ending;
  const job = { ...whole, homes };
  const order = homeObstacle(tx, job) ?? orRefusal(() => orderOf(tx, job));
  return typeof order === "string" ? { kind: "failed", error: order } : order;
}

/** Leaves out a write whose reason has gone since the plan. */
export function writeBackup(tx: WriteTx, write: BackupWrite, runId: string, now: Instant): void {
  switch (write.kind) {
    case "schedule":
      if (tx.get("volumeBackup", write.name) === write.before) setSchedule(tx, write, now);
      break;
    case "remove":
      if (tx.get("volumeBackup", write.name) === write.before)
        tx.remove("volumeBackup", write.name);
      break;
    case "series":
      if (tx.get("volumeHome", write.home.id) === write.home)
        tx.update("volumeHome", { ...write.home, series: write.series });
      break;
    case "end":
      endRun(tx, write.runId, write.names, write.ending, now);
      break;
    case "start": {
      const { job, nodeId } = write;
      const isIdle = job.homes.every(
        (home) =>
          (home.isBound || tx.get("volumeHome", home.id) === home) &&
          !tx.get("volumeBackup", home.id)?.run,
      );
      if (!isIdle || obstacleOf(tx, job) !== undefined) break;
      startRun(tx, job, { id: runId, nodeId, startedMs: now, isManual: false });
      break;
    }
  }
}
