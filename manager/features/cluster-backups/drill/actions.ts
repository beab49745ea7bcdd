/** What the leader does for `skep backup drill`. */
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { BackupDrill, DrillOutcome, DrillPlace } from "../../../../shared/domain/objects.ts";
import {
  DRILLS,
  type DrillStatus,
} from "../../../../shared/features/cluster-backups/drills-topic.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import {
  boolean,
  conform,
  object,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { timestamp } from "../../../api/json.ts";
import { lookUpNode } from "../../../api/lookup.ts";
import { newMeta } from "../../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import type { ViewReader } from "../../../topics/duty-views.ts";
import { CRON_LABEL } from "../../cron/labels.ts";
import { RECORD_ID } from "../record.ts";
import { cleanTimes } from "../schedule.ts";
import { DRILLS_VIEW } from "./drills-loop.ts";
import { driller, drillOf, nextDrillMs, orderOf } from "./plan-drill.ts";

const REQUEST = object({
  Node: string,
  Scratch: string,
  Schedule: string,
  Timezone: string,
  Cancel: boolean,
});
const MAX_CHANGED = 100;

/** Starts a drill unless one is under way, cancels that one, or sets the schedule. */
export const changeDrill: AnsweringAction<DrillStatus> = (document) => {
  const { Node, Scratch, Schedule, Timezone, Cancel } = conform(document, REQUEST, "");
  if (Scratch !== undefined && !/^\/[^\0]{0,4000}$/.test(Scratch))
    refuse("Scratch", `${show(Scratch)}: expected an absolute path`);
  const isOff = /^\s*(off|manual|never|none)\s*$/i.test(Schedule ?? "");
  const times = Schedule === undefined || isOff ? undefined : parseTimes(Schedule, Timezone);
  return (tx, now, { newId, views }) => {
    const stored = drillOf(tx);
    const record = stored ?? {
      id: RECORD_ID,
      meta: newMeta(),
      schedule: "",
      timezone: "UTC",
      sinceMs: now,
      place: {},
    };
    const asked: DrillPlace = {
      ...(Node !== undefined && { nodeId: lookUpNode(tx, Node).id }),
      ...(Scratch !== undefined && { scratch: Scratch }),
    };
    if (Cancel) {
      const { run, ...idle } = record;
      if (run === undefined) refuse("", "no drill is under way", "FAILED_PRECONDITION");
      // A scheduled drill would otherwise be due again at once.
      put(tx, { ...idle, sinceMs: now });
    } else if (isOff) {
      // A failure that no drill will follow must not stay a problem.
      const { last: _, ...rest } = record;
      if (stored !== undefined) put(tx, { ...rest, schedule: "", place: {} });
    } else {
      const isPlain = times === undefined && Node === undefined && Scratch === undefined;
      const place = isPlain && isUsable(tx, record.place) ? record.place : asked;
      // A faulty secret or node refuses the request instead of failing the drill.
      orderOf(tx, place);
      const run = { ...place, id: newId(), nodeId: driller(tx, place).id, startedMs: now };
      if (times === undefined && record.run !== undefined && !isPlain)
        refuse(
          "",
          "a drill is under way. Wait for its end, or end it with --cancel",
          "FAILED_PRECONDITION",
        );
      if (
        times !== undefined &&
        nextDrillMs({ ...record, ...times, sinceMs: now }, now) === Infinity
      )
        refuse("Schedule", `${show(Schedule)}: expected a time in the future`);
      if (times !== undefined) put(tx, { ...record, ...times, sinceMs: now, place });
      else if (record.run === undefined) put(tx, { ...record, run });
    }
    return { answer: statusOf(tx, views, now) };
  };
};

export const showDrill: AnsweringAction<DrillStatus> =
  () =>
  (tx, now, { views }) => ({ answer: statusOf(tx, views, now) });

function isUsable(tx: ReadTx, { nodeId }: DrillPlace): boolean {
  return nodeId === undefined || tx.get("node", nodeId)?.status.state === "ready";
}

function put(tx: WriteTx, record: BackupDrill): void {
  if (drillOf(tx) === undefined) tx.create("backupDrill", record);
  else tx.update("backupDrill", record);
}

function parseTimes(
  typed: string,
  zone: string | undefined,
): Pick<BackupDrill, "schedule" | "timezone"> {
  const { expression = "", timezone = "UTC" } = cleanTimes(CRON_LABEL, typed, zone);
  return { schedule: expression, timezone };
}

function statusOf(tx: ReadTx, views: ViewReader, now: Instant): DrillStatus {
  const record = drillOf(tx);
  if (record === undefined) return { Schedule: "", Timezone: "UTC" };
  const { schedule, timezone, run, last } = record;
  const nextMs = nextDrillMs(record, now);
  const node = run && tx.get("node", run.nodeId);
  const report = run && views.read(DRILLS_VIEW)?.(run);
  const Step = report?.state === "running" ? report.message : "";
  return {
    Schedule: schedule,
    Timezone: timezone,
    ...(Number.isFinite(nextMs) && { Next: timestamp(nextMs) }),
    ...(run && { Run: { ID: run.id, Node: node ? hostnameOf(node) : run.nodeId, Step } }),
    ...(last && { Last: describe(tx, last) }),
  };
}

function describe(tx: ReadTx, last: DrillOutcome): NonNullable<DrillStatus["Last"]> {
  const report =
    last.report === undefined ? undefined : DRILLS.parseReport(JSON.parse(last.report), "");
  const { parts = [], omitted = 0, restoreMs = 0 } = report ?? {};
  const stateMs = parts.find(({ name }) => name === "")?.takenMs;
  return {
    Run: last.runId,
    Node: last.hostname,
    StartedAt: timestamp(last.startedMs),
    EndedAt: timestamp(last.endedMs),
    ...(last.error !== undefined && { Error: last.error }),
    RestoreSeconds: restoreMs / 1000,
    Parts: parts.map(({ name, result, takenMs, bytes, restoreMs: ms, note }) => ({
      Name: name,
      Result: result,
      ...(takenMs > 0 && { Time: timestamp(takenMs) }),
      Bytes: bytes,
      Seconds: ms / 1000,
      Note: note,
    })),
    Omitted: omitted,
    Changed: stateMs ? changedSince(tx, stateMs).slice(0, MAX_CHANGED) : [],
  };
}

function changedSince(tx: ReadTx, backupMs: Instant): readonly string[] {
  const services = [...tx.all("service")].filter(({ id, specVersion, meta }) => {
    const revision = tx.get("specRevision", specRevisionId(id, specVersion));
    return (revision?.meta ?? meta).createdMs > backupMs;
  });
  return [
    ...services.map(({ spec }) => `service ${spec.Name}`),
    ...(["secret", "config"] as const).flatMap((kind) =>
      [...tx.all(kind)]
        .filter(({ meta }) => meta.updatedMs > backupMs)
        .map(({ spec }) => `${kind} ${spec.Name}`),
    ),
  ];
}
