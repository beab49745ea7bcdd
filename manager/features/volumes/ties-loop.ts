/** The leader's duty that gives a plain folder its home when the task's node finds data in it. */

import type { Service } from "../../../shared/domain/objects.ts";
import { FIRST_DATA, type FolderWatch } from "../../../shared/domain/volumes/first-data-topic.ts";
import { meansFolder } from "../../../shared/domain/volumes/folders.ts";
import { localDataOf } from "../../../shared/domain/volumes/plain-folders.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { tieFolder, type WatchedFolder, watchedFoldersOf } from "./watched-folders.ts";

export function startTies(ports: ActingPorts, signal: AbortSignal): void {
  /** Has each service with local data. Undefined stands for folders that must be derived again. */
  const watched = new Map<ServiceId, readonly WatchedFolder[] | undefined>();
  const { clock } = ports;
  let isAllOutdated = false;
  const topic = ports.topics.open(FIRST_DATA, () => wake());

  function putService({ id, spec, previousSpec = {} }: Service): boolean {
    const hasData = [spec, previousSpec].some((one) => localDataOf(one, id, 1).length > 0);
    if (!hasData) return watched.delete(id);
    watched.set(id, undefined);
    return true;
  }

  function apply({ table, before, after }: Change): boolean {
    if (table === "service") return after ? putService(after) : watched.delete(before.id);
    if (table === "task") {
      const { serviceId } = after ?? before;
      if (watched.has(serviceId)) watched.set(serviceId, undefined);
      return watched.has(serviceId);
    }
    const home = table === "volumeHome" ? (after ?? before) : undefined;
    const isFolder = home && (meansFolder(home.id) || home.isBound || home.former?.isBound);
    if (!isFolder && table !== "cluster") return false;
    isAllOutdated = true;
    return true;
  }

  function plan(tx: ReadTx): readonly (readonly [WatchedFolder, identity: string])[] {
    for (const [id, folders] of watched) {
      const service = (isAllOutdated || folders === undefined) && tx.get("service", id);
      if (service) watched.set(id, watchedFoldersOf(tx, service, clock.now()));
    }
    isAllOutdated = false;
    const all = [...watched.values()].flatMap((folders) => folders ?? []);
    const orders = new Map<NodeId, Map<string, FolderWatch>>();
    for (const { task, key, order } of all)
      cached(orders, task.nodeId, () => new Map()).set(key, order);
    topic.order(orders);
    return all.flatMap((folder) => {
      const found = topic.reportsOf(folder.task.nodeId)?.get(folder.key);
      return found === undefined ? [] : [[folder, found.identity] as const];
    });
  }

  const wake = runDuty(ports, signal, {
    load: (tx) => {
      watched.clear();
      tx.each("service", putService);
    },
    apply,
    plan,
    execute: async (found) => {
      await updateInParts(ports.store, found, signal, (tx, one) =>
        tieFolder(tx, ...one, clock.now()),
      );
      return null;
    },
    failure: "cannot store the homes of folders yet",
    neededBy: "cluster",
  });
}
