/** Refuses a change that would give some tasks of a service an empty volume in place of a data folder's. */

import { FOLDER_LABEL, whySplit } from "../../shared/domain/folder-volumes.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mountsOf } from "../../shared/features/migration/kept-mounts.ts";
import { runOf } from "../../shared/features/run/label.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ReadTx } from "../store/types.ts";
import { binds } from "./home.ts";

/** A service that is split already stays changeable. A run has one task, whatever its mode says. */
export function refuseSplit(tx: ReadTx, spec: ServiceSpec, stored: Service | undefined): void {
  if (runOf(spec) !== undefined) return;
  for (const mount of mountsOf(spec)) {
    if (mount.VolumeOptions?.Labels?.[FOLDER_LABEL] === undefined) continue;
    const home = tx.get("volumeHome", mount.Source ?? "");
    const [nodes, nodeId] = [[...tx.all("node")], binds(home) ? home.nodeId : undefined];
    const why = whySplit(spec, mount, nodes, nodeId);
    const before = mountsOf(stored?.spec ?? {}).find(({ Source }) => Source === mount.Source);
    if (why === undefined || (stored && before && whySplit(stored.spec, before, nodes, nodeId)))
      continue;
    refuse("", `${spec.Name}: ${why}`, "FAILED_PRECONDITION");
  }
}
