/** The leader's duty: it starts the backups that are due, gives the orders and stores the outcomes. */

import type { Service } from "../../../shared/domain/objects.ts";
import { mountsLocalVolume } from "../../../shared/domain/volumes/local-volumes.ts";
import {
  BACKUPS,
  type BackupOrder,
  type ListOrder,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { MIRRORS } from "../../../shared/features/volume-backups/mirrors-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import { type NodeId, newId, type ServiceId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { sleepUntil } from "./due.ts";
import { newOutcome, warningOf } from "./event.ts";
import { settingsOf } from "./labels.ts";
import { BACKUPS_VIEW, type BackupsView, Listings } from "./listings.ts";
import { MIRRORS_VIEW, mirrorOrders } from "./mirrors.ts";
import { planBackups, type ReportOf, writeBackup } from "./plan-backups.ts";
import { Relister } from "./relist.ts";

export function startBackups(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, rng, logger, topics, views } = ports;
  /** Only the services that have backups. */
  const services = new Map<ServiceId, Service>();
  const put = (id: ServiceId, service: Service | undefined): boolean => {
    const had = services.delete(id);
    if (service !== undefined && settingsOf(service.spec) !== undefined) services.set(id, service);
    return had || services.has(id);
  };
  const listings = new Listings();
  const relister = new Relister(() => newId(rng));
  const topic = topics.open(BACKUPS, (nodeId) => {
    const reports = [...(topic.reportsOf(nodeId)?.values() ?? [])];
    if (reports.some(({ state }) => state === "done" || state === "failed")) wake();
  });
  const mirrors = topics.open(MIRRORS, () => {});
  const view: BackupsView = {
    reportOf: (nodeId, key) => topic.reportsOf(nodeId)?.get(key),
    list(id, listing) {
      const report = view.reportOf(listing.nodeId, id);
      const isOver = report?.state === "done" || report?.state === "failed";
      if (isOver) listings.end(id);
      if (isOver || listings.keep(id, listing, clock.now())) wake();
      return isOver ? report : undefined;
    },
  };
  const wake = runDuty(ports, signal, {
    load: (tx) => {
      services.clear();
      tx.each("service", (service) => put(service.id, service));
    },
    apply: (change) => {
      logOutcome(change, logger);
      if (change.table !== "service") return concerns(change, services);
      // A service without the label may begin a lapse, and its removal may end one.
      const { before, after } = change;
      const mayLapse = !after || (after.spec !== before?.spec && mountsLocalVolume(after.spec));
      return put((change.after ?? change.before).id, after) || mayLapse;
    },
    plan: (tx) => {
      const relisting = relister.plan(
        tx,
        ({ nodeId }, id) => view.reportOf(nodeId, id),
        clock.now(),
      );
      const reportOf: ReportOf = ({ nodeId, id }) => view.reportOf(nodeId, id);
      const plan = planBackups(tx, [...services.values()], reportOf, clock.now());
      return { ...plan, relisting, mirrored: mirrorOrders(tx, plan.jobs) };
    },
    execute: async ({ writes, orders, wakeAt, relisting, mirrored }) => {
      // A node drops its report with the order, so the order stands until the outcome is stored.
      if (writes.length > 0) {
        await updateInParts(store, writes, signal, (tx, write) =>
          writeBackup(tx, write, newId(rng), clock.now()),
        );
        return clock.now();
      }
      if (relisting.writes.length > 0) {
        await updateInParts(store, relisting.writes, signal, (tx, write) => write(tx));
        return clock.now();
      }
      const byNode = new Map<NodeId, Map<string, BackupOrder | ListOrder>>();
      const rowsOf = (nodeId: NodeId): Map<string, BackupOrder | ListOrder> =>
        cached(byNode, nodeId, () => new Map());
      for (const { run, order } of orders) rowsOf(run.nodeId).set(run.id, order);
      const lists = listings.present(clock.now());
      for (const [id, { nodeId, order }] of [...lists.open, ...relisting.orders])
        rowsOf(nodeId).set(id, order);
      topic.order(byNode);
      mirrors.order(mirrored);
      return sleepUntil(Math.min(wakeAt, lists.wakeAt, relisting.wakeAt), clock.now());
    },
    failure: "cannot store the state of backups yet",
    neededBy: "cluster",
  });
  views.publish(BACKUPS_VIEW, view, signal);
  views.publish(MIRRORS_VIEW, mirrors, signal);
}

function concerns(
  { table, before, after }: Change,
  services: ReadonlyMap<ServiceId, Service>,
): boolean {
  switch (table) {
    case "volumeBackup":
      return true;
    case "secret":
    case "clusterBackup":
      return services.size > 0;
    case "volumeHome":
      return services.size > 0 || before?.series !== after?.series;
    case "volumeMove":
      return services.size > 0 && before?.step !== after?.step;
    case "volumeCopy":
      return services.size > 0 && after?.isDisputed === true;
    case "node":
      return services.size > 0 && before?.status.state !== after?.status.state;
    case "task":
      return (
        services.has((after ?? before).serviceId) && before?.status.state !== after?.status.state
      );
    default:
      return false;
  }
}

function logOutcome(change: Change, logger: Logger): void {
  const ended = newOutcome(change);
  const trouble = ended && (ended.outcome.error ?? warningOf(ended.record));
  if (ended === undefined || !trouble) return;
  const what = ended.outcome.error === undefined ? "a backup has a warning" : "a backup has failed";
  logger.warn({ volume: ended.record.id, reason: trouble }, what);
}
