/**
 * Keeps a lasting mount from hiding the files of a new image. The first row that applies decides:
 *
 * |   | the volume at an image's `VOLUME`          | and                                   | verdict   |
 * |---|--------------------------------------------|---------------------------------------|-----------|
 * | A | holds data, or may                         | the image changes, without the label  | `compare` |
 * | B | holds data, or may                         |                                       | `keep`    |
 * | C | has only an image's files                  | a label needs a volume; a new image   | `rename`  |
 * | D | holds no data                              | a label needs a volume                | `keep`    |
 * | E | has only an image's files                  |                                       | `drop`    |
 * | F | is empty                                   | the service asks for `start-first`    | `drop`    |
 * | G | is empty                                   | it is a removed service's adopted one | `drop`    |
 * | H | is empty                                   |                                       | `keep`    |
 *
 * After `drop`, each task has an anonymous volume of its own, until one holds data (written.ts).
 * H loses nothing, since an engine fills an empty volume, and a program may write only as it stops.
 */

import { LABELS } from "../../shared/domain/gen/labels.ts";
import type { MountRecord, Service } from "../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { asksToStartFirst } from "../../shared/domain/specs/update-order.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import {
  asksToKeepImageVolumes,
  firstNameOf,
  isEngineName,
  keepsImageVolumes,
  originOf,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "../../shared/domain/volumes/kept-mounts.ts";
import { lastingName } from "../../shared/node/lasting-name.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import { compareSpecs } from "../orchestrator/dirty.ts";
import { newMeta } from "../store/new-meta.ts";
import type { ReadTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import { inFirstSlot } from "../volumes/lasting-mounts.ts";
import { contentFrom, type Look, lookInto, looksFor, tasksWith } from "../volumes/mounts/looks.ts";
import { hasOwnData, newRecord, usedHomeOf } from "../volumes/mounts/records.ts";

export interface RenewalFacts {
  readonly content: "data" | "image-files" | "nothing";
  readonly hasNewImage: boolean;
  /** `skep.image-volumes=keep` */
  readonly isKeptByLabel: boolean;
  /** `skep.backup` and `skep.volume` concern a service's named volumes. */
  readonly needsVolume: boolean;
  readonly startsFirst: boolean;
  /** A stop has adopted the volume for a service that is gone, as are its tasks. */
  readonly isLeftOver: boolean;
}

export function decideRenewal(facts: RenewalFacts): "keep" | "compare" | "rename" | "drop" {
  const { content, hasNewImage, isKeptByLabel, needsVolume, startsFirst, isLeftOver } = facts;
  if (content === "data") return hasNewImage && !isKeptByLabel ? "compare" : "keep";
  if (needsVolume) return content === "image-files" && hasNewImage ? "rename" : "keep";
  return content === "image-files" || startsFirst || isLeftOver ? "drop" : "keep";
}

export interface VolumeChange {
  /** Has the lasting mounts that the service would go on with. */
  readonly spec: ServiceSpec;
  readonly stored: Service | undefined;
  readonly login: Uint8Array | undefined;
  /** These tell of the lasting mounts, so a renewal voids them. */
  readonly notices?: readonly unknown[];
}

/** A volume with data, at whose path two images may have different files. */
export interface Comparison {
  readonly change: VolumeChange;
  readonly path: string;
  readonly volume: string;
  readonly nodeId: NodeId;
  readonly earlierImage: string;
}

interface Candidate {
  readonly change: VolumeChange;
  readonly mount: Mount;
  readonly record: MountRecord;
  readonly nodeId: NodeId;
  readonly looks: readonly Look[];
}

export function renewVolumes<Change extends VolumeChange>(
  tx: ReadTx,
  changes: readonly Change[],
  { views, now }: { readonly views: ViewReader; readonly now: Instant },
): { readonly changes: readonly Change[]; readonly comparisons: readonly Comparison[] } {
  const candidates = changes.flatMap((change) => candidatesOf(tx, change));
  if (candidates.length === 0) return { changes, comparisons: [] };
  const specs = new Map<VolumeChange, ServiceSpec>();
  const comparisons: Comparison[] = [];
  for (const { change, mount, record, nodeId, looks } of candidates) {
    const spec = specs.get(change) ?? change.spec;
    const { target: path, name: volume } = record;
    const found = looks.map((look) => lookInto(views, look));
    const unused = found.some(({ isSeeded }) => isSeeded) ? "image-files" : "nothing";
    const earlierImage = earlierImageOf(tx, change, volume);
    const verdict = decideRenewal({
      content: contentFrom(tx, record, found).kind === "none" ? unused : "data",
      hasNewImage: earlierImage !== imageOf(spec),
      isKeptByLabel: asksToKeepImageVolumes(spec),
      needsVolume: [LABELS.backup, LABELS.volume].some(({ name }) => spec.Labels?.[name]),
      startsFirst: asksToStartFirst(spec),
      isLeftOver: !change.stored && isEngineName(volume) && !tasksWith(tx, record).some(isOnNode),
    });
    if (verdict === "compare") comparisons.push({ change, path, volume, nodeId, earlierImage });
    if (verdict === "keep" || verdict === "compare") continue;
    const name = lastingName(spec.Name ?? "", path, `${now.toString(36)}_1`);
    const next = verdict === "drop" ? [] : [{ ...mount, Source: inFirstSlot(name) }];
    const mounts = mountsOf(spec).flatMap((one) => (one === mount ? next : [one]));
    specs.set(change, withMounts(spec, mounts));
  }
  const renewed = changes.map((change) => {
    const spec = specs.get(change);
    return spec === undefined ? change : { ...change, spec, notices: [] };
  });
  return { changes: renewed, comparisons };
}

function candidatesOf(tx: ReadTx, change: VolumeChange): readonly Candidate[] {
  const { spec, stored } = change;
  const mounts = mountsOf(spec).filter((mount) => originOf(mount) === "image");
  if (mounts.length === 0 || !keepsImageVolumes(spec)) return [];
  const service = stored ?? { id: "" as ServiceId, meta: newMeta(), spec, specVersion: 0 };
  const keepsTask = stored !== undefined && compareSpecs(stored.spec, spec) !== "task";
  if (keepsTask || !hasOwnData(service)) return [];
  return mounts.flatMap((mount) => {
    const place = { target: targetOf(mount), name: firstNameOf(mount), subpath: "" };
    const home = usedHomeOf(tx, place);
    if (home === undefined) return [];
    const record = newRecord(service, place);
    const looks = looksFor(tx, { service, record, isLeft: false });
    return { change, mount, record, nodeId: home.nodeId, looks };
  });
}

/** Without a record, nothing says that the image is another one. */
function earlierImageOf(tx: ReadTx, { spec, stored }: VolumeChange, volume: string): string {
  if (stored !== undefined) return imageOf(stored.spec);
  const records = tx.by("mountRecord", "storage", volume).filter(({ state }) => state === "kept");
  return records.sort((a, b) => b.sinceMs - a.sinceMs)[0]?.image ?? imageOf(spec);
}
