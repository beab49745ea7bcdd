/** Decides when a drill starts, which node has its order, and how it ends. No I/O, no clock. */

import { certifiedRole } from "../../../../shared/domain/nodes/certified-role.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type {
  BackupDrill,
  DrillOutcome,
  DrillPlace,
  DrillRun,
  Node,
} from "../../../../shared/domain/objects.ts";
import type {
  DrillOrder,
  DrillReport,
} from "../../../../shared/features/cluster-backups/drills-topic.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { parseCron } from "../../cron/cron-times.ts";
import { lastInPlace, RECORD_ID, requireSchedule, scheduleAccess } from "../record.ts";

export type DrillStep =
  | { readonly kind: "wait"; readonly until: Instant }
  | { readonly kind: "order"; readonly run: DrillRun; readonly order: DrillOrder }
  | { readonly kind: "write"; readonly before: BackupDrill; readonly after: BackupDrill };

/** A new leader's nodes are ready again within this time. */
const NODES_MS = 60_000;

export function drillOf(tx: ReadTx): BackupDrill | undefined {
  return tx.get("backupDrill", RECORD_ID);
}

/** Times that were missed are made up for by one drill. Times of a clock that was ahead don't count. */
export function nextDrillMs(
  { schedule, timezone, sinceMs, last }: BackupDrill,
  now: Instant,
): Instant {
  const past = [sinceMs, last?.endedMs ?? 0].filter((ms) => ms <= now + NODES_MS);
  const times = schedule === "" ? undefined : parseCron(schedule, timezone);
  return times?.next(Math.max(0, ...past)) ?? Infinity;
}

/** An order opens every secret of the cluster, so only a manager may get one. */
export function driller(tx: ReadTx, { nodeId }: DrillPlace): Node {
  const isFit = (node: Node): boolean =>
    certifiedRole(node) === "manager" && node.status.state === "ready";
  const managers = tx.by("node", "role", "manager").filter(isFit);
  // That one has restic, and reaches the repository.
  const usual = managers.find(({ id }) => id === requireSchedule(tx).lastNodeId) ?? managers[0];
  const node = nodeId === undefined ? usual : managers.find(({ id }) => id === nodeId);
  if (node !== undefined) return node;
  const named = nodeId && tx.get("node", nodeId);
  const which =
    nodeId === undefined ? "there is none" : `${named ? hostnameOf(named) : nodeId} is none`;
  return refuse("", `a drill needs a manager that is ready, and ${which}`, "FAILED_PRECONDITION");
}

/** Throws a ClusterError if the cluster has no schedule of backups, or a secret is faulty. */
export function orderOf(tx: ReadTx, { scratch }: DrillPlace): DrillOrder {
  const last = lastInPlace(tx, requireSchedule(tx));
  return {
    access: scheduleAccess(tx),
    ...(last && { last }),
    ...(scratch !== undefined && { scratch }),
  };
}

export interface DrillInput {
  readonly now: Instant;
  readonly leadingSince: Instant;
  /** The id of a run that starts now. */
  readonly newId: string;
  readonly reportOf: (run: DrillRun) => DrillReport | undefined;
}

export function planDrill(tx: ReadTx, input: DrillInput): DrillStep {
  const before = drillOf(tx);
  if (before === undefined) return { kind: "wait", until: Infinity };
  const { now, leadingSince, newId, reportOf } = input;
  const { run, ...idle } = before;
  const write = (after: BackupDrill): DrillStep => ({ kind: "write", before, after });
  const node = run && tx.get("node", run.nodeId);
  const end = (outcome: Pick<DrillOutcome, "error" | "report">): DrillStep => {
    const { id: runId = newId, startedMs = now } = run ?? {};
    const hostname = node === undefined ? "" : hostnameOf(node);
    return write({ ...idle, last: { runId, hostname, startedMs, endedMs: now, ...outcome } });
  };
  try {
    if (run === undefined) {
      const dueMs = nextDrillMs(before, now);
      if (dueMs > now) return { kind: "wait", until: dueMs };
      const isUnknown = ({ status }: Node): boolean => !["ready", "down"].includes(status.state);
      if (now < leadingSince + NODES_MS && tx.by("node", "role", "manager").some(isUnknown))
        return { kind: "wait", until: leadingSince + NODES_MS };
      const place = placeNow(tx, before.place);
      const begun = { ...place, id: newId, nodeId: driller(tx, place).id, startedMs: now };
      return write({ ...before, run: begun });
    }
    // The backup from which this cluster was restored may have been made during a drill.
    if (run.startedMs < (onlyCluster(tx).restored?.atMs ?? 0) && node?.role !== "manager")
      return write(idle);
    const report = reportOf(run);
    if (report?.state === "done") return end({ report: JSON.stringify(report) });
    if (report?.state === "failed")
      return end({ error: report.message, report: JSON.stringify(report) });
    if (node === undefined || node.status.state === "down" || certifiedRole(node) !== "manager")
      return end({ error: "its node went down, or is no manager any more" });
    return { kind: "order", run, order: orderOf(tx, run) };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return end({ error: error.message });
  }
}

/** The schedule outlives a node that was removed or demoted. Its scratch folder was that node's. */
function placeNow(tx: ReadTx, place: DrillPlace): DrillPlace {
  return place.nodeId === undefined || tx.get("node", place.nodeId)?.role === "manager"
    ? place
    : {};
}
