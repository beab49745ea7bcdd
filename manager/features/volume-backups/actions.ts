/** What the leader does for `skep volume backup` and `skep volume snapshots`. */

import type { Done } from "../../../shared/contract/common.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import type {
  BackupProgress,
  BackupStart,
  SnapshotList,
} from "../../../shared/features/volume-backups/backup-report.ts";
import { BACKUP_LABEL_NAME } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { dropWarning } from "../../../shared/features/volume-backups/backup-words.ts";
import type { BackupReport } from "../../../shared/features/volume-backups/backups-topic.ts";
import { dropText, reportDrop } from "../../../shared/features/volume-backups/size-drop.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import type { ReadTx } from "../../store/types.ts";
import { accessOf } from "../../volumes/repository-access.ts";
import { warningOf } from "./event.ts";
import { type BackupJob, findJob, nodeOf, obstacleOf, orderOf } from "./jobs.ts";
import { reliesOnDump } from "./labels.ts";
import { askedFor, isNotLocal, NOT_LOCAL, whyNotBackedUp, withAcceptedStop } from "./lapse.ts";
import { leftOutMounts } from "./left-out.ts";
import { BACKUPS_VIEW } from "./listings.ts";
import { homeNamed, readerOf, SECRETS, secretsOf } from "./request.ts";
import { endRun, startRun } from "./runs.ts";

const BACK_UP = object({ Name: string, Cancel: boolean, NewRepository: boolean });
const ACCEPT = object({ Name: string, Change: choice("size", "stop") });
const FOLLOW = object({ Name: string, Run: string });
const LIST = object({
  Name: string,
  Node: string,
  Secrets: SECRETS,
  Prefix: string,
  UntilMs: integer(0, Number.MAX_SAFE_INTEGER),
  Query: string,
});

function jobOf(tx: ReadTx, name: string): BackupJob {
  const job = findJob(tx, name);
  if (job !== undefined) return job;
  const asker = askedFor(tx, tx.all("service")).get(name);
  const inSwarm = asker && isHeldForMigration(asker) ? whyNotBackedUp(tx, asker, name) : undefined;
  const { lapse: stored, serviceId = "" } = tx.get("volumeBackup", name) ?? {};
  // The stored words name the service.
  const isOthers = stored !== undefined && tx.hides("service", serviceId);
  const told = stored?.reason;
  const lapse = inSwarm ?? (isOthers ? "a service of another stack has it" : told);
  const reason = isNotLocal(tx, name) ? NOT_LOCAL : lapse;
  if (reason !== undefined) {
    const message = `cannot back up ${titleOf(name)}, because ${reason}`;
    refuse("", message, "FAILED_PRECONDITION");
  }
  if (tx.get("volumeHome", name)?.used !== true) {
    refuse(
      "",
      `no task has run with ${titleOf(name)}; \`skep volume ls\` lists the volumes`,
      "NOT_FOUND",
    );
  }
  const remedy = `Give its service a schedule in the label ${BACKUP_LABEL_NAME}`;
  return refuse("", `${titleOf(name)} has no backups. ${remedy}`, "FAILED_PRECONDITION");
}

/** Starts a backup unless one is under way, and answers with the run's id. */
export const backUpVolume: AnsweringAction<BackupStart> = (document) => {
  const { Name, Cancel, NewRepository } = conform(document, BACK_UP, "");
  return (tx, now, { newId }) => {
    const name = homeNamed(tx, Name);
    const job = jobOf(tx, name);
    const names = job.homes.map(({ id }) => id);
    const running = names.map((id) => tx.get("volumeBackup", id)?.run).find(Boolean);
    if (Cancel) {
      if (!running) refuse("", `no backup of ${titleOf(name)} is under way`, "FAILED_PRECONDITION");
      endRun(tx, running.id, names, { kind: "cancelled", error: "it was cancelled" }, now);
    }
    if (running !== undefined) {
      return { answer: { Run: running.id, WasUnderWay: true } };
    }
    const [node, obstacle] = [nodeOf(tx, job), obstacleOf(tx, job)];
    if (node === undefined || obstacle !== undefined) {
      refuse("", `cannot back up ${titleOf(name)}: ${obstacle}`, "FAILED_PRECONDITION");
    }
    // A faulty secret refuses the request instead of failing the run.
    orderOf(tx, job);
    const id = newId();
    const allowed = NewRepository === true && { makesRepository: true };
    startRun(tx, job, { id, nodeId: node.id, startedMs: now, isManual: true, ...allowed });
    return { answer: { Run: id, WasUnderWay: false, Volumes: names } };
  };
};

/** The operator says that a drop in size, or the end of a volume's backups, is intended. */
export const acceptChange: AnsweringAction<Done> = (document) => {
  const { Name, Change } = conform(document, ACCEPT, "");
  if (Change === undefined) refuse("Change", "expected size or stop");
  return (tx) => {
    const name = homeNamed(tx, Name);
    const { drop, lapse, ...record } =
      tx.get("volumeBackup", name) ??
      refuse("", `${titleOf(name)} has no backups; \`skep volume ls\` lists them`, "NOT_FOUND");
    if (Change === "size") {
      const problem = `the last backup of ${titleOf(name)} has no drop in size to accept`;
      if (drop === undefined) refuse("", problem, "FAILED_PRECONDITION");
      const acceptedSnapshot = drop.snapshot;
      tx.update("volumeBackup", { ...record, ...(lapse && { lapse }), acceptedSnapshot });
    } else {
      if (findJob(tx, name) !== undefined) {
        const remedy = `To end its backups, first remove the label ${BACKUP_LABEL_NAME} from its service`;
        refuse("", `${titleOf(name)} is still backed up. ${remedy}`, "FAILED_PRECONDITION");
      }
      tx.update("volumeBackup", withAcceptedStop({ ...record, ...(drop && { drop }) }));
    }
    return { answer: {} };
  };
};

/** Describes a run that is still stored as under way. */
export function progressOf(report: BackupReport | undefined): BackupProgress {
  const { state = "queued", doneBytes = 0, totalBytes = 0, message } = report ?? {};
  // The outcome counts only once it is stored.
  const State = state === "done" || state === "failed" ? "pruning" : state;
  return {
    State,
    DoneBytes: doneBytes,
    TotalBytes: totalBytes,
    ...(State === state && message && { Message: message }),
  };
}

export const followBackup: AnsweringAction<BackupProgress> = (document) => {
  const { Name, Run = "" } = conform(document, FOLLOW, "");
  return (tx, _now, { views }) => {
    const record = tx.get("volumeBackup", homeNamed(tx, Name));
    const { run, outcome, last } = record ?? {};
    if (run?.id === Run)
      return { answer: progressOf(views.read(BACKUPS_VIEW)?.reportOf(run.nodeId, run.id)) };
    if (record === undefined || outcome === undefined) {
      refuse("Run", `${show(Run)}: no such backup`, "NOT_FOUND");
    }
    const job = findJob(tx, record.id);
    const LeftOut = job === undefined ? [] : leftOutMounts(tx, job.service);
    const warnings = [
      warningOf(record),
      (job && skippedCommand(job)) ?? "",
      ...othersDrops(tx, job, record.id),
    ];
    const Message = warnings.filter(Boolean).join("; ");
    // With a dense schedule, this may be the outcome of a later run.
    const answer: BackupProgress =
      outcome.error !== undefined || last === undefined
        ? { State: "failed", Message: outcome.error ?? "" }
        : {
            State: "done",
            Snapshot: last.snapshot,
            TotalBytes: last.bytes,
            PausedSeconds: last.pausedMs / 1000,
            ...(Message && { Message }),
            ...(LeftOut.length > 0 && { LeftOut }),
          };
    return { answer };
  };
};

function skippedCommand({ service, settings }: BackupJob): string | undefined {
  if (settings.command === undefined || !isStopped(service)) return undefined;
  return `${service.spec.Name} is stopped, so skep.backup.command did not run, and a dump among the files is an earlier one`;
}

/** The command that backs up one volume backs up the others of its task too. */
function othersDrops(tx: ReadTx, job: BackupJob | undefined, name: string): readonly string[] {
  return (job?.homes ?? []).flatMap(({ id }) => {
    const drop = id === name ? undefined : tx.get("volumeBackup", id)?.drop;
    return drop === undefined ? [] : dropWarning(id, dropText(drop));
  });
}

/** The client repeats the request with the answer's `Query`, until the answer has `Snapshots` or `Error`. */
export const listSnapshots: AnsweringAction<SnapshotList> = (document) => {
  const { Name, Node, Secrets, Prefix = "", UntilMs, Query } = conform(document, LIST, "");
  if (!/^[0-9a-f]{0,64}$/.test(Prefix))
    refuse("Prefix", `${show(Prefix)}: expected a snapshot's id`);
  if (Query !== undefined && !/^list-\w{1,64}$/.test(Query)) {
    refuse("Query", `${show(Query)}: expected the Query of an earlier answer`);
  }
  return (tx, _now, { views, newId }) => {
    const name = homeNamed(tx, Name);
    const access = accessOf(tx, secretsOf(tx, name, Secrets), name);
    const node = readerOf(tx, name, Node);
    const id = Query ?? `list-${newId()}`;
    const { acceptedSnapshot } = tx.get("volumeBackup", name) ?? {};
    const accepted = acceptedSnapshot !== undefined && { acceptedSnapshot };
    const until = UntilMs !== undefined && { untilMs: UntilMs };
    const order = { action: "list", access, prefix: Prefix, ...accepted, ...until } as const;
    const report = views.read(BACKUPS_VIEW)?.list(id, { nodeId: node.id, order });
    if (report === undefined) return { answer: { Query: id } };
    const home = tx.get("volumeHome", name);
    // A manager that runs no tasks may lack restic, or the folder of the backups.
    const isStandIn = Node === undefined && node.id !== home?.nodeId && !report.snapshots?.length;
    const hint = isStandIn ? ". With --node, another node reads the repository" : "";
    const message = `${hostnameOf(node)}: ${report.message}${hint}`;
    if (report.state === "failed") return { answer: { Query: id, Error: message } };
    const Snapshots = (report.snapshots ?? []).map(({ id: ID, takenMs, bytes, series, how }) => ({
      ID,
      Time: new Date(takenMs).toISOString(),
      Bytes: bytes,
      Series: series,
      IsOfPresentData: series === home?.series,
      ...(how && { How: how }),
    }));
    const warning = report.message !== undefined && { Warning: message };
    const drops = report.drops ?? [];
    const dropped = drops.length > 0 && { Drops: drops.map(reportDrop) };
    const dump = reliesOnDump(askedFor(tx, tx.all("service")).get(name)) && { ReliesOnDump: true };
    return { answer: { Query: id, Snapshots, ...dropped, ...dump, ...warning } };
  };
};
