/** Decides which volumes a stack has, and which ones it may claim. */

import type { Mount, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { parseCopyName } from "../../../../shared/domain/volumes/copy-names.ts";
import { isEngineName, isLasting } from "../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { originalName } from "../../../../shared/domain/volumes/substitutes.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { IdOf, ReadTx, Tables } from "../../../store/types.ts";
import {
  coverOf,
  isPlainName,
  mayBeSame,
  mayMount,
  patternOf,
  recordOfVolume,
  specsNear,
} from "../../../store/volume-patterns.ts";
import { isNameOfStack } from "./names.ts";
import type { Scene } from "./rules.ts";

export interface NamedVolume {
  /** With `#` for a template's slot or id. */
  readonly name: string;
  readonly mount: Mount;
}

/** Leaves out anonymous volumes, and those whose templates have no pattern. */
export function volumesOf(spec: ServiceSpec): readonly NamedVolume[] {
  return mountsOf(spec).flatMap((mount) => {
    const name = mount.Type === "volume" ? patternOf(mount.Source ?? "", spec.Name) : undefined;
    return name ? [{ name, mount }] : [];
  });
}

/** Returns every volume that the spec may mount, also by an admin's template that has no pattern. */
export function reachedVolumes(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap(({ Type, Source }) =>
    Type === "volume" && Source ? coverOf(tx, Source, spec) : [],
  );
}

export function hasOptions({ VolumeOptions }: Mount): boolean {
  const { Name, Options = {} } = VolumeOptions?.DriverConfig ?? {};
  return (Name || "local") !== "local" || Object.keys(Options).length > 0;
}

/** Returns the records of a table by volume that may concern this name or pattern. */
function recordsNear<T extends "ownedVolume" | "volumeHome" | "volumeBackup">(
  tx: ReadTx,
  table: T,
  name: string | undefined,
): readonly Tables[T][] {
  if (name === undefined || !isPlainName(name)) return [...tx.all(table)];
  const exact = tx.get(table, name as IdOf<T>);
  const patterns = table === "ownedVolume" ? tx.by("ownedVolume", "form", "pattern") : [];
  return [...(exact === undefined ? [] : [exact]), ...(patterns as readonly Tables[T][])];
}

/** An engine ignores a plain mount's lack of options if it has the volume already. */
export function hadOptions(tx: ReadTx, name: string): boolean {
  const records = recordsNear(tx, "ownedVolume", name).filter((record) => record.hasOptions);
  const homes = recordsNear(tx, "volumeHome", name).filter(
    ({ identity, former }) => identity === EXTERNAL || former?.identity === EXTERNAL,
  );
  return [...records, ...homes].some(({ id }) => mayBeSame(id, name));
}

/**
 * Returns every name of a volume that a record has or a kept spec may mount. The specs in effect
 * are not enough: an earlier one has left its data on the nodes, and a rollback mounts that again.
 * @param near a plain name. It allows leaving out the names that can't be this volume
 */
export function knownVolumes(tx: ReadTx, near?: string): ReadonlySet<string> {
  const rowsOf = <T extends "service" | "specRevision" | "lastingVolume">(
    table: T,
  ): readonly Tables[T][] =>
    near === undefined ? [...tx.all(table)] : mayMount(tx, table, [near]);
  const ofVolume = <T extends "volumeMove" | "volumeCopy" | "backupRepository">(
    table: T,
  ): readonly Tables[T][] =>
    near === undefined ? [...tx.all(table)] : tx.by(table, "volume", near);
  const specs = [
    ...rowsOf("service").flatMap(({ spec, previousSpec = {} }) => [spec, previousSpec]),
    ...rowsOf("specRevision").map(({ spec }) => spec),
    ...[...tx.all("stackVersion")].flatMap((version) =>
      near === undefined ? version.services.map(({ spec }) => spec) : specsNear(version, near),
    ),
  ];
  const moved = ofVolume("volumeMove").flatMap(({ volumes }) => volumes);
  const awaited = theCluster(tx)?.awaitedVolumes ?? [];
  const named = [...moved, ...awaited, ...rowsOf("lastingVolume")];
  const byId = (["ownedVolume", "volumeHome", "volumeBackup"] as const).flatMap((table) =>
    recordsNear(tx, table, near).map(({ id }) => id),
  );
  return new Set([
    ...specs.flatMap((spec) => reachedVolumes(tx, spec)),
    ...named.map(({ name }) => name),
    ...byId,
    ...[...ofVolume("volumeCopy"), ...ofVolume("backupRepository")].map(({ volume }) => volume),
  ]);
}

export function isOwnVolume({ tx, isOwn }: Pick<Scene, "tx" | "isOwn">, name: string): boolean {
  const record = recordOfVolume(tx, name);
  return record !== undefined && isOwn(record.owner);
}

/** A scene judges one spec. The only names that are added meanwhile are its own claims. */
const TAKEN = new WeakMap<Scene, readonly string[]>();

function takenNear(scene: Scene, name: string): readonly string[] {
  if (isPlainName(name)) return [...knownVolumes(scene.tx, name)];
  return cached(TAKEN, scene, () => [...knownVolumes(scene.tx)]);
}

/** Nobody can guess an engine's name of an anonymous volume, so that one needs no prefix. */
export function isClaimable(scene: Scene, { name, mount }: NamedVolume): boolean {
  const { tx, stack } = scene;
  const isAdopted = isEngineName(name) && isLasting(mount);
  if (!isAdopted && !isNameOfStack(tx, stack, name)) return false;
  const inFirstSlot = name.replaceAll("#", "1");
  if (parseCopyName(inFirstSlot) !== undefined) return false;
  // A substitute has options, which a plain mount of its name would get without a grant.
  if (originalName(inFirstSlot) !== inFirstSlot) return false;
  return takenNear(scene, name).every((one) => !mayBeSame(one, name) || isOwnVolume(scene, one));
}
