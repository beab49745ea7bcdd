/** Notes the volumes of a removed service, so that a new service of its name finds them. */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { firstNameOf, isLasting } from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { WriteTx } from "../../store/types.ts";
import { usualNameOf } from "../../volumes/lasting-mounts.ts";

/** A volume with its usual name needs no record. */
export function noteLastingVolumes(tx: WriteTx, spec: ServiceSpec): void {
  if (runOf(spec) !== undefined) return;
  for (const mount of mountsOf(spec).filter(isLasting)) {
    const [id, name] = [usualNameOf(spec, targetOf(mount)), firstNameOf(mount)];
    const before = tx.get("lastingVolume", id);
    if (name === id) {
      if (before !== undefined) tx.remove("lastingVolume", id);
    } else if (before !== undefined) tx.update("lastingVolume", { ...before, name });
    else tx.create("lastingVolume", { id, meta: newMeta(), name });
  }
}
