/** The leader's duty: it starts the cluster's backup when it is due, gives the order and stores the outcome. */
import { CLUSTER_BACKUPS_TOPIC } from "../../../shared/features/cluster-backups/backups-topic.ts";
import { newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { sleepUntil } from "../volume-backups/due.ts";
import type { BackupsView } from "../volume-backups/listings.ts";
import { noteRepository } from "../volume-backups/place.ts";
import { NEVER, planBackup } from "./plan-backup.ts";
import { backupOf } from "./record.ts";

export const CLUSTER_BACKUPS_VIEW: DutyView<Pick<BackupsView, "reportOf">> = {
  name: "cluster-backups",
};

export function startClusterBackups(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, rng, logger, topics, views } = ports;
  const topic = topics.open(CLUSTER_BACKUPS_TOPIC, (nodeId) => {
    const reports = [...(topic.reportsOf(nodeId)?.values() ?? [])];
    if (reports.some(({ state }) => state === "done" || state === "failed")) wake();
  });
  const reportOf: BackupsView["reportOf"] = (nodeId, key) => topic.reportsOf(nodeId)?.get(key);
  const wake = runDuty(ports, signal, {
    apply: concerns,
    plan: (tx) => {
      const record = backupOf(tx);
      if (record === undefined) return NEVER;
      const report = record.run && reportOf(record.run.nodeId, record.run.id);
      return planBackup(tx, record, { report, newId: () => newId(rng), now: clock.now() });
    },
    execute: async (plan) => {
      // A node drops its report with the order, so the order stands until the outcome is stored.
      if (plan.kind === "write") {
        const { before, next } = plan;
        await store.update((tx) => {
          if (backupOf(tx)?.meta.versionIndex !== before.meta.versionIndex) return;
          tx.update("clusterBackup", next);
          if (before.run && next.last !== before.last) noteRepository(tx, next, before.run.nodeId);
        }, signal);
        const reason = before.run && !next.run && (next.outcome?.error ?? next.outcome?.warning);
        if (reason) logger.warn({ reason }, "the cluster's backup has failed, or has a warning");
        return clock.now();
      }
      if (plan.kind === "wait") {
        topic.order(new Map());
        return sleepUntil(plan.wakeAt, clock.now());
      }
      topic.order(new Map([[plan.nodeId, new Map([[plan.order.runId, plan.order]])]]));
      return null;
    },
    failure: "cannot store the state of the cluster's backups yet",
  });
  views.publish(CLUSTER_BACKUPS_VIEW, { reportOf }, signal);
}

function concerns({ table, before, after }: Change): boolean {
  if (table !== "node") return ["clusterBackup", "backupRepository", "secret"].includes(table);
  return before?.status.state !== after?.status.state || before?.role !== after?.role;
}
