/** The leader's duty that ends the home of a volume which somebody has removed on its node. */

import type { Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { REMOVALS, type Removal } from "../../../shared/features/volume-copies/removals-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { binds, forgotten, hasRun, isAt } from "../../volumes/home.ts";
import { endRecords } from "../../volumes/mounts/records.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { mountersOf } from "./vanished.ts";

export function startRemovals(ports: ActingPorts, signal: AbortSignal): void {
  const heard = new Map<NodeId, ReadonlyMap<string, Removal>>();
  const reporters = new Set<NodeId>();
  const topic = ports.topics.open(REMOVALS, (nodeId) => {
    reporters.add(nodeId);
    wake();
  });
  const wake = runDuty(ports, signal, {
    apply: () => false,
    plan: () => Array.from(reporters, (id) => [id, new Map(topic.reportsOf(id))] as const),
    execute: async (reports) => {
      const removals = reports.flatMap(([nodeId, rows]) =>
        Array.from(rows, ([name, { atMs }]) => ({ nodeId, name, atMs })),
      );
      const known = ports.store.view((tx) => removals.filter((one) => removedHome(tx, one)));
      await updateInParts(ports.store, known, signal, (tx, removal) => {
        const home = removedHome(tx, removal);
        if (home !== undefined) endHome(tx, home);
      });
      for (const [nodeId, rows] of reports) {
        if (rows.size > 0) heard.set(nodeId, rows);
        else heard.delete(nodeId);
        if (!topic.reportsOf(nodeId)?.size) reporters.delete(nodeId);
      }
      topic.order(new Map(heard));
      return null;
    },
    failure: "cannot note the removal of a volume yet",
  });
}

/**
 * Returns the home that ends with the removal. A service that had the volume at that time has lost
 * its data, so it waits. One that a deploy has created since may be stored before the report comes.
 */
function removedHome(
  tx: ReadTx,
  { nodeId, name, atMs }: Removal & { readonly nodeId: NodeId; readonly name: string },
): VolumeHome | undefined {
  const home = tx.get("volumeHome", name);
  if (!binds(home) || !home.used || name.includes("/")) return undefined;
  if (!isAt(home, nodeId, (id) => tx.get("node", id))) return undefined;
  // Such a move takes the volume from under its name for a moment.
  if (tx.by("volumeMove", "volume", name).some((one) => isUnderWay(one) || one.step === "undoing"))
    return undefined;
  const hadIt = ({ id, meta }: Service): boolean =>
    meta.createdMs < atMs || tx.by("task", "service", id).some(hasRun);
  return mountersOf(tx, name).some(hadIt) ? undefined : home;
}

/** A volume that was deleted on purpose has no home, and nobody misses its backups. */
export function endHome(tx: WriteTx, home: VolumeHome): void {
  endRecords(tx, home.id);
  tx.update("volumeHome", forgotten(home));
  if (tx.get("volumeBackup", home.id) !== undefined) tx.remove("volumeBackup", home.id);
}
