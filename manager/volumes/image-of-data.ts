/** Finds the image that has written the data of a service that a client is about to write. */

import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import { nameOfImage } from "../../shared/domain/images/image-name.ts";
import type { ImageOfData } from "../../shared/domain/images/kept-image.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { MountRecord, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isUnnamed, mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { sharesData, writtenBy } from "../../shared/domain/volumes/storage.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { mountersOfNames } from "../store/mounters.ts";
import { ownerByLabel } from "../store/owners.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { NO_LISTS } from "./mounts/lists.ts";
import { exists, hasOwnData, usedHomeOf } from "./mounts/records.ts";
import { pinnedImageOf } from "./ran-images.ts";

/**
 * Only an image of the spec's name counts. The first of these decides: the service itself, another
 * writer of its volumes, a removed one, another service with data in its stack, and the snapshots
 * that its preview starts on.
 */
export function imageOfData(tx: ReadTx, spec: ServiceSpec): ImageOfData | undefined {
  const { Name: name = "", Labels } = spec;
  const [stack, owner] = [Labels?.[STACK_LABEL], ownerByLabel(tx, spec)];
  const hasName = (image: string): boolean => nameOfImage(image) === nameOfImage(imageOf(spec));
  const named = tx.by("service", "name", ownerOfStep(spec) ?? name);
  const ofService = (service: Service): string | undefined =>
    service.owner === owner && hasName(imageOf(service.spec)) && hasData(service)
      ? pinnedImageOf(service)
      : undefined;
  const ofRemoved = (records: readonly MountRecord[]): string | undefined =>
    records
      .filter((one) => one.state === "kept" && (one.owner ?? owner) === owner)
      .filter(({ image }) => image.includes("@") && hasName(image))
      .filter(({ service }) => tx.by("service", "name", service).length === 0)
      .sort((a, b) => b.sinceMs - a.sinceMs)
      .find((record) => exists(tx, NO_LISTS, record))?.image;
  const written = writtenBy({ id: "" as ServiceId, spec });
  // The spec lacks the lasting mounts that a new service inherits.
  const records = [
    ...tx.by("mountRecord", "service", name).filter(({ origin }) => origin !== undefined),
    ...written.flatMap((storage) =>
      tx.by("mountRecord", "storage", storage.name).filter((one) => sharesData(one, storage)),
    ),
  ];
  const ofStack = (): readonly MountRecord[] =>
    named.length > 0 || !stack
      ? []
      : [...tx.all("mountRecord")].filter((one) => one.stack === stack);
  const isInStack = (service: Service): boolean => service.spec.Labels?.[STACK_LABEL] === stack;
  const ofAny = (services: readonly Service[]): string | undefined =>
    services.map(ofService).find((image) => image !== undefined);
  const names = written.map((storage) => storage.name);
  const homes = written.flatMap((storage) => usedHomeOf(tx, storage)?.image ?? []);
  const [self] = tx.by("service", "name", name);
  // It has written the data after any removed service, even if its image is unknown.
  const isWriter = self && hasName(imageOf(self.spec)) && writtenBy(self).length > 0;
  const pinned =
    ofAny([...named, ...mountersOfNames(tx, names)]) ??
    (isWriter ? undefined : (homes.find(hasName) ?? ofRemoved(records))) ??
    ofAny(stack ? [...tx.all("service")].filter(isInStack) : []) ??
    ofRemoved(ofStack()) ??
    (named.length === 0 ? imagesOfSnapshots(tx, spec).find(hasName) : undefined);
  if (pinned === undefined) return undefined;
  // Another spelling of the same image would replace the tasks, and so would a first digest.
  const staysBare = !imageOf(spec).includes("@") && imageOf(self?.spec ?? {}) === imageOf(spec);
  const same = self && (staysBare || pinnedImageOf(self) === pinned) ? self.spec : undefined;
  const platforms = same?.TaskTemplate?.Placement?.Platforms ?? [];
  return { image: same ? imageOf(same) : pinned, platforms, pinned };
}

/** A preview's volumes precede its services, and a new spec lacks those of the image's `VOLUME`. */
function imagesOfSnapshots(tx: ReadTx, { Name = "", Labels }: ServiceSpec): readonly string[] {
  const volumes = tx.get("ownedStack", Labels?.[STACK_LABEL] ?? "")?.preview?.volumes ?? [];
  const unused = volumes.filter(({ name }) => mountersOfNames(tx, [name]).length === 0);
  const own = unused.filter(({ name }) => name.startsWith(`${Name}_`));
  return [...own, ...unused].flatMap((volume) => usedHomeOf(tx, volume)?.image ?? []);
}

export function hasData(service: Service): boolean {
  const writes = writtenBy(service).length > 0 || mountsOf(service.spec).some(isUnnamed);
  return writes && hasOwnData(service);
}

/** Returns the image of the volume's writer, or of a removed one. A database's outranks others. */
export function imageOfVolume(tx: ReadTx, name: string): string | undefined {
  const running = mountersOfNames(tx, [name])
    .filter((one) => hasOwnData(one) && writtenBy(one).some((storage) => storage.name === name))
    .flatMap((one) => pinnedImageOf(one) ?? []);
  return running.find(databaseOfImage) ?? running[0] ?? tx.get("volumeHome", name)?.image;
}

/** Leaves a removed service's image with its volumes, because only a stack's mounts leave records. */
export function noteImageAtHomes(tx: WriteTx, service: Service): void {
  const image = pinnedImageOf(service);
  if (tx.level < 8 || image === undefined || !hasOwnData(service)) return;
  for (const { name } of writtenBy(service)) {
    const home = tx.get("volumeHome", name);
    // A database's image outranks that of a program which only copies its files.
    const yields = home?.image && databaseOfImage(home.image) && !databaseOfImage(image);
    if (home?.used && !yields) tx.update("volumeHome", { ...home, image });
  }
}
