/** Refuses several replicas as the writers of data that had one, unless the program allows that. */

import { isInStack } from "../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostTasks } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import { type Described, type Storage, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { allowsSeveralWriters, asksToFollow } from "../policy.ts";
import { tiedFoldersOf, tieFactsOf } from "../ties.ts";
import {
  hasOwnData,
  hasSeveralWriters,
  isOfSeveralWriters,
  newRecord,
  usedHomeOf,
} from "./records.ts";
import type { MountChange, MountVerdict, Scene } from "./scene.ts";
import { contentText } from "./words.ts";

/**
 * True if the service writes a volume that no replicas have written side by side so far.
 * @param before the service before the request
 */
export function hadOneWriter(
  tx: ReadTx,
  before: Service | undefined,
  { id, spec }: Described,
  { name, writes }: Storage,
): boolean {
  const isWriter = (one: Service): boolean => writtenBy(one).some((its) => its.name === name);
  if (!writes) return false;
  if (before && isWriter(before)) return !hasSeveralWriters(before.spec);
  if (usedHomeOf(tx, { name }) === undefined) return false;
  const records = tx.by("mountRecord", "storage", name);
  if (records.some(isOfSeveralWriters)) return false;
  const others = mountersOfNames(tx, [name]).filter(
    (one) => one.id !== id && hasOwnData(one) && isWriter(one),
  );
  // The tasks of a service that the same request creates have written nothing.
  const earlier = others.filter((one) => tx.by("task", "service", one.id).length > 0);
  if (earlier.some((one) => hasSeveralWriters(one.spec))) return false;
  // Only a stack's services leave records, so outside one the home is all that is known.
  return earlier.length + records.length > 0 || !isInStack(spec);
}

export function replicaWriters(scene: Scene, change: MountChange): MountVerdict[] {
  const { spec } = change.after;
  if (hasOneTask(spec) || allowsSeveralWriters(spec)) return [];
  return [...volumeWriters(scene, change), ...folderWriters(scene, change)];
}

function volumeWriters(scene: Scene, { before, after }: MountChange): MountVerdict[] {
  const { tx, contentOf } = scene;
  const { spec } = after;
  if (!sharesHome(spec)) return [];
  const service = spec.Name ?? "";
  return writtenBy(after).flatMap((place): MountVerdict | never[] => {
    const { local, name } = place;
    const home = local && !local.folder && !local.perSlot && usedHomeOf(tx, place);
    if (!home || !hadOneWriter(tx, before, after, place)) return [];
    // The state keeps the look to the storage itself.
    const content = contentOf(after, newRecord(after, place, { state: "split" }));
    if (content.kind === "none") return [];
    const text =
      `${service}: ${mostTasks(spec)} replicas would write the volume ${name} on ${home.hostname}` +
      `${contentText(content)}, which has had one writer. Two writers destroy the data of most ` +
      `databases. If the program allows several, as for uploads, add the label ${sharedLabel(after)} ` +
      "under deploy.labels, or with `service update --label-add`";
    return { service, place, outcome: "adds-writer", remark: { weight: "refusal", text } };
  });
}

/** Replicas follow a plain folder that ties the service, where Swarm would have spread them. */
function folderWriters({ tx, contentOf }: Scene, { before, after }: MountChange): MountVerdict[] {
  const { spec } = after;
  if (isPerNode(spec) || (before && !hasOneTask(before.spec))) return [];
  const service = spec.Name ?? "";
  return tiedFoldersOf(after, tieFactsOf(tx)).flatMap(
    ({ name, perSlot }): MountVerdict | never[] => {
      const place = writtenBy(after).find(({ device }) => device === shownName(name));
      const home = usedHomeOf(tx, { name });
      if (perSlot || !place || !home) return [];
      const content = contentOf(after, newRecord(after, { ...place, name }, { state: "split" }));
      if (content.kind === "none") return [];
      const text =
        `${service}: ${mostTasks(spec)} replicas would write the ${titleOf(name)} on ${home.hostname}` +
        `${contentText(content)}, which has had one writer. Two writers destroy the data of most ` +
        `databases. If the program allows several, add the label ${sharedLabel(after)} under ` +
        "deploy.labels, or with `service update --label-add`. For a folder on each node, add " +
        `${VOLUME_LABEL.name}=anywhere`;
      return { service, place, outcome: "adds-writer", remark: { weight: "refusal", text } };
    },
  );
}

function sharedLabel({ spec }: Service): string {
  return `${VOLUME_LABEL.name}=${asksToFollow(spec) ? "shared,follow" : "shared"}`;
}
