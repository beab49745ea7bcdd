/** Takes back the renewal of a volume that the old task has written after all, as Redis does at its stop. */

import type { MountRecord, Service } from "../../shared/domain/objects.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { covers, keepsImageVolumes } from "../../shared/domain/volumes/image-volumes.ts";
import type { ActingPorts } from "../api/feature.ts";
import type { WriteTx } from "../store/types.ts";
import { usedHomeOf, writeRecords } from "../volumes/mounts/records.ts";
import type { SecondLook } from "../volumes/mounts/second-look.ts";
import { mountAgain } from "./adopt.ts";
import { CONTAINERS } from "./containers-driver.ts";
import { decideHiding } from "./hidden-files.ts";

/**
 * For a second look that has found data. Returns the write that mounts them again, or undefined if
 * the service has other data there by now, or the volume may hide files of the present image.
 */
export async function takeBack(
  { store, views }: Pick<ActingPorts, "store" | "views">,
  { service, record, isKeptByOther }: SecondLook,
  signal: AbortSignal,
): Promise<((tx: WriteTx) => void) | undefined> {
  if (isKeptByOther || !isRenewed(service, record)) return undefined;
  const home = store.view((tx) => usedHomeOf(tx, record));
  const task = store.view((tx) => tx.by("task", "service", service.id).find(isWanted));
  if (home === undefined || task === undefined) return undefined;
  const filesOf = async (image: string, login: Uint8Array | undefined) =>
    views.read(CONTAINERS)?.filesOf({ image, path: record.target, login }, home.nodeId, signal);
  if (record.image !== imageOf(service.spec)) {
    const [next = "unknown", earlier = "unknown"] = await Promise.all([
      filesOf(imageOf(service.spec), service.registryAuth),
      filesOf(record.image, service.previousRegistryAuth),
    ]);
    if (decideHiding(next, earlier) !== "no") return undefined;
  }
  return (tx) => {
    const stored = tx.get("service", service.id);
    if (stored?.specVersion !== service.specVersion) return;
    if (tx.get("mountRecord", record.id) !== record) return;
    writeRecords(tx, [record], []);
    mountAgain(tx, stored, task, [[record.target, record.name]]);
  };
}

/** A canary or a hold would also start tasks with the previous spec. */
function isRenewed({ spec, canary, hold }: Service, record: MountRecord): boolean {
  const { state, origin, subpath, nodeIds, writer, target } = record;
  const isWhole = origin === "image" && subpath === "" && nodeIds === undefined;
  const isOpen = keepsImageVolumes(spec) && !covers(spec, target) && !canary && !hold;
  return state === "kept" && writer === spec.Name && isWhole && isOpen;
}
