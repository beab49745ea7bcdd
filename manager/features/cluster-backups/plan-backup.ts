/** Decides when the cluster's backup starts and ends, and which manager's node makes it. No I/O, no clock. */
import type { BackupRun, ClusterBackup, Node } from "../../../shared/domain/objects.ts";
import type { ClusterBackupOrder } from "../../../shared/features/cluster-backups/backups-topic.ts";
import type { BackupReport } from "../../../shared/features/volume-backups/backups-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { orRefusal } from "../../volumes/repository-access.ts";
import { dueMs, isFromFuture } from "../volume-backups/due.ts";
import { keepRuleOf, MANUAL } from "../volume-backups/labels.ts";
import { heldSeriesOf, isInFolder, neighboursOf, placeOf } from "../volume-backups/place.ts";
import { retestMs, withRetest } from "../volume-backups/retest.ts";
import { type Ending, endingOf, rescheduled, resultOf } from "../volume-backups/runs.ts";
import { clusterAccess, inOptions, lastInPlace, seriesOf, volumesHash } from "./record.ts";

export type ClusterBackupPlan =
  | { readonly kind: "write"; readonly before: ClusterBackup; readonly next: ClusterBackup }
  | { readonly kind: "order"; readonly nodeId: NodeId; readonly order: ClusterBackupOrder }
  | { readonly kind: "wait"; readonly wakeAt: Instant };

export const NEVER: ClusterBackupPlan = { kind: "wait", wakeAt: Infinity };

export interface PlanFacts {
  /** The report on the record's run, from that run's node. */
  readonly report: BackupReport | undefined;
  readonly newId: () => string;
  readonly now: Instant;
}

export function planBackup(tx: ReadTx, record: ClusterBackup, facts: PlanFacts): ClusterBackupPlan {
  const { newId, now } = facts;
  const write = (next: ClusterBackup): ClusterBackupPlan => ({
    kind: "write",
    before: record,
    next,
  });
  if (record.run !== undefined) {
    const next = followRun(tx, record, record.run, facts);
    return "action" in next
      ? { kind: "order", nodeId: record.run.nodeId, order: next }
      : write(next);
  }
  if (isFromFuture(record, now)) return write(rescheduled(record, record.schedule, now));
  const hasNewVolumes = record.schedule !== MANUAL && record.triedVolumes !== volumesHash(tx);
  const wakeAt = hasNewVolumes
    ? now
    : Math.min(dueMs(record), retestMs(tx, record, record.secrets));
  if (wakeAt > now) return { kind: "wait", wakeAt };
  const node = chooseManager(tx, record);
  if (node === undefined) return NEVER;
  return write(
    started(tx, record, { id: newId(), nodeId: node.id, startedMs: now, isManual: false }),
  );
}

/** Returns the order of a run that goes on, or the record's next state. */
function followRun(
  tx: ReadTx,
  record: ClusterBackup,
  run: BackupRun,
  { report, now }: PlanFacts,
): ClusterBackupOrder | ClusterBackup {
  const node = tx.get("node", run.nodeId);
  const ending = node && endingOf(node, report, [seriesOf(onlyCluster(tx))]);
  if (ending?.kind === "good")
    return withRetest(tx, ended(record, run, ending, now), run, record.secrets);
  if (ending !== undefined) return ended(record, run, ending, now);
  if (run.place !== placeOf(tx, record.secrets))
    return ended(record, run, { kind: "cancelled", error: "its repository has changed" }, now);
  if (node?.role !== "manager" || node.status.state === "down") {
    const other = chooseManager(tx, record);
    if (other !== undefined) return { ...record, run: { ...run, nodeId: other.id } };
    return ended(record, run, { kind: "failed", error: "no manager's node is ready" }, now);
  }
  const order = orRefusal(() => orderOf(tx, record, run));
  if (typeof order !== "string") return order;
  return ended(record, run, { kind: "failed", error: order }, now);
}

function orderOf(tx: ReadTx, record: ClusterBackup, run: BackupRun): ClusterBackupOrder {
  const cluster = onlyCluster(tx);
  const { id: name, secrets } = record;
  const heldSeries = run.makesRepository ? undefined : heldSeriesOf(tx, name, secrets);
  const isFirst = heldSeries === undefined && !run.makesRepository;
  return {
    action: "back-up-cluster",
    name,
    runId: run.id,
    clusterId: cluster.id,
    series: seriesOf(cluster),
    access: clusterAccess(tx, secrets),
    keep: keepRuleOf(record.keep),
    ...(heldSeries !== undefined && { heldSeries }),
    ...(isFirst && { neighbours: neighboursOf(tx, name, secrets, run.nodeId) }),
    deadHosts: [],
  };
}

/**
 * The manager that made the last backup has restic's cache. Each failure passes the turn on,
 * because the cause may be the machine's own; but a folder may exist on that one machine only.
 */
export function chooseManager(tx: ReadTx, record: ClusterBackup): Node | undefined {
  const ready = tx.by("node", "role", "manager").filter(({ status }) => status.state === "ready");
  const at = ready.findIndex(({ id }) => id === record.lastNodeId);
  if (at >= 0 && isInFolder(tx, record.secrets) && lastInPlace(tx, record)) return ready[at];
  return ready[(Math.max(at, 0) + (record.outcome?.failures ?? 0)) % ready.length];
}

export function started(tx: ReadTx, record: ClusterBackup, run: BackupRun): ClusterBackup {
  return {
    ...record,
    run: { ...run, place: placeOf(tx, record.secrets) },
    triedVolumes: volumesHash(tx),
  };
}

export function ended(
  stored: ClusterBackup,
  run: BackupRun,
  ending: Ending,
  now: Instant,
): ClusterBackup {
  const { run: _, ...record } = stored;
  if (ending.kind === "good")
    return {
      ...record,
      ...resultOf(stored, run, ending, 0, now),
      lastNodeId: run.nodeId,
      savedVolumes: record.triedVolumes,
    };
  return {
    ...record,
    ...resultOf(stored, run, { ...ending, error: inOptions(ending.error) }, 0, now),
  };
}
