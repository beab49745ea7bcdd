/** Refuses several replicas as the writers of data that had one, unless the program allows that. */

import { isInStack } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostTasks } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import { mayTie } from "../../../shared/domain/volumes/plain-folders.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import { type Described, type Storage, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { isOnEveryNode, isTiedVolume } from "../home.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { allowsSeveralWriters, asksToFollow, clusterWaits, waitsForHome } from "../policy.ts";
import { tieFactsOf, trackedVolumesOf } from "../ties.ts";
import { inheritedRecordOf } from "./inherited-folders.ts";
import { hasOwnData, hasSeveralWriters, newRecord, ownRecords, usedHomeOf } from "./records.ts";
import type { MountChange, MountVerdict, Scene } from "./scene.ts";
import { maySplit } from "./splits.ts";
import { databaseServedBy } from "./twins.ts";
import { contentText } from "./words.ts";

/** Data that all replicas would write. */
interface CommonData {
  /** Undefined for a share. */
  readonly home: VolumeHome | undefined;
  /** With `skep.volume=anywhere`, each replica would write its node's folder. */
  readonly isPlainFolder?: boolean;
  /** Set if the home is that of the service's former name. */
  readonly inherited?: MountRecord;
}

/** Returns the home at which a task has written a named volume. */
export function volumeHomeOf(tx: ReadTx, storage: Storage): VolumeHome | undefined {
  const home = tx.get("volumeHome", storage.name);
  return isTiedVolume(home) ? home : usedHomeOf(tx, storage);
}

/**
 * True if the service writes a storage that no replicas have written side by side so far.
 * @param before the service before the request
 */
export function hadOneWriter(
  tx: ReadTx,
  before: Service | undefined,
  { id, spec }: Described,
  { name, writes }: Storage,
  home: VolumeHome | undefined,
): boolean {
  const isWriter = (one: Service): boolean => writtenBy(one).some((its) => its.name === name);
  if (!writes) return false;
  if (before && isWriter(before)) return !hasSeveralWriters(before.spec);
  if (home === undefined && !databaseServedBy(spec)) return false;
  const records = tx.by("mountRecord", "storage", name);
  if (records.some(({ writers }) => writers === "several")) return false;
  const others = mountersOfNames(tx, [name]).filter(
    (one) => one.id !== id && hasOwnData(one) && isWriter(one),
  );
  // The tasks of a service that the same request creates have written nothing.
  const earlier = others.filter((one) => tx.by("task", "service", one.id).length > 0);
  if (earlier.some((one) => hasSeveralWriters(one.spec))) return false;
  // Only a stack's services leave records, so outside one the home is all that is known.
  return earlier.length + records.length > 0 || (home !== undefined && !isInStack(spec));
}

export function replicaWriters(
  scene: Scene,
  change: MountChange,
  earlier: readonly MountRecord[],
): MountVerdict[] {
  const { tx, contentOf } = scene;
  const { before, after } = change;
  const { spec } = after;
  if (isPerNode(spec) || hasOneTask(spec) || allowsSeveralWriters(spec)) return [];
  const service = spec.Name ?? "";
  return writtenBy(after).flatMap((place): MountVerdict | never[] => {
    const data = commonDataAt(tx, after, place, earlier);
    if (data === undefined) return [];
    const { home, isPlainFolder, inherited } = data;
    const hadOne = inherited
      ? inherited.writers !== "several" && !(before && hasSeveralWriters(before.spec))
      : hadOneWriter(tx, before, after, place, home);
    if (!hadOne) return [];
    const name = home?.id ?? place.name;
    // The state keeps the look to the storage itself.
    const content = contentOf(after, newRecord(after, { ...place, name }, { state: "split" }));
    if (content.kind === "none") return [];
    const where = home ? ` on ${home.hostname}${contentText(content)}` : "";
    const label = `${VOLUME_LABEL.name}=${asksToFollow(spec) ? "shared,follow" : "shared"}`;
    const text =
      `${service}: ${mostTasks(spec)} replicas would write the ${titleOf(name)}${where}, which has ` +
      "had one writer. Two writers destroy the data of most databases";
    const ahead =
      `If the program allows several, as for uploads, add the label ${label} under deploy.labels, ` +
      "or with `service update --label-add`" +
      (isPlainFolder ? `. For a folder on each node, add ${VOLUME_LABEL.name}=anywhere` : "");
    return {
      service,
      place,
      outcome: "adds-writer",
      remark: { rule: "replica-writers", text, ahead },
    };
  });
}

function commonDataAt(
  tx: ReadTx,
  service: Service,
  place: Storage,
  earlier: readonly MountRecord[],
): CommonData | undefined {
  const { spec } = service;
  const { local, name, device } = place;
  if (local?.perSlot || device?.includes("{{")) return undefined;
  const home = device === undefined ? volumeHomeOf(tx, place) : undefined;
  if (home !== undefined) return sharesHome(spec) ? { home } : undefined;
  if (device === undefined && tx.get("volumeHome", name)?.identity !== EXTERNAL) return undefined;
  if (!waitsForHome(spec, clusterWaits(tx))) return undefined;
  // Such a record says that the service had several replicas before it was scaled down.
  if (ownRecords(tx, service).some(({ state }) => state === "spread" || state === "split"))
    return undefined;
  const isApart = spec.TaskTemplate?.Placement?.MaxReplicas === 1;
  const folder = followedFolder(tx, service, place);
  if (folder !== undefined) return isApart && maySplit(tx, service, place) ? undefined : folder;
  const inherited = isApart ? undefined : inheritedFolder(tx, service, place, earlier);
  if (inherited !== undefined) return inherited;
  // A share is there to be written from several nodes, so only a known database is refused.
  const isScratch = !mayTie(spec, device ?? name, service.files !== undefined);
  return databaseServedBy(spec) && !isScratch ? { home: undefined } : undefined;
}

/** Replicas follow a local folder to its home, where Swarm would have spread them. */
function followedFolder(tx: ReadTx, service: Service, { device }: Storage): CommonData | undefined {
  const volume = trackedVolumesOf(service, 1, tieFactsOf(tx)).find(
    ({ name, folder, writes }) => folder && writes && shownName(name) === device,
  );
  const home = volume && usedHomeOf(tx, volume);
  if (home === undefined || isOnEveryNode(home)) return undefined;
  return { home, isPlainFolder: volume?.folder?.isPlain === true };
}

/** The replicas of a renamed service follow the home that the folder had under the former name. */
function inheritedFolder(
  tx: ReadTx,
  service: Service,
  place: Storage,
  earlier: readonly MountRecord[],
): CommonData | undefined {
  const inherited = inheritedRecordOf(tx, service, place, earlier);
  const home = inherited && usedHomeOf(tx, inherited);
  if (!inherited || !home || isOnEveryNode(home)) return undefined;
  return { home, isPlainFolder: place.local?.folder?.isPlain === true, inherited };
}
