/** Says which storage a service's task finds at a path: a volume, a folder, or a part of one. */

import { cached } from "../../util/cached.ts";
import { plainPath } from "../../util/plain-path.ts";
import { isBind } from "../labels/api-access.ts";
import { labelOf } from "../labels/label-values.ts";
import type { MountRecord, Service } from "../objects.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { folderName, isAtOrIn, PATHS_LABEL, shownName } from "./folders.ts";
import { originOf } from "./image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "./kept-mounts.ts";
import { boundFolderOf, isLocalDriver, type LocalVolume, localVolumesOf } from "./local-volumes.ts";
import { localDataOf } from "./plain-folders.ts";

export type Described = Pick<Service, "id" | "spec">;

/** A storage, or a folder inside it, at a path of a task. */
export type Place = Pick<MountRecord, "target" | "name" | "device" | "subpath" | "origin">;

export interface Storage extends Place {
  readonly writes: boolean;
  /** False for what ends with its task, and for a system path. */
  readonly isData: boolean;
  /** Set if the data are on the task's node. */
  readonly local: LocalVolume | undefined;
}

const known: WeakMap<ServiceSpec, Map<string, readonly Storage[]>> = new WeakMap();

/** Describes each mount of the service's first slot. */
export function storagesOf({ id, spec }: Described): readonly Storage[] {
  if (mountsOf(spec).length === 0) return [];
  const byId = cached(known, spec, () => new Map<string, readonly Storage[]>());
  return cached(byId, id, () => mountsOf(spec).map((mount) => storageOf({ id, spec }, mount)));
}

export function writtenBy(service: Described): readonly Storage[] {
  return storagesOf(service).filter(({ writes, isData }) => writes && isData);
}

function storageOf({ id, spec }: Described, mount: Mount): Storage {
  const { Type, Source = "", VolumeOptions: { DriverConfig, Subpath = "" } = {} } = mount;
  const alone = withMounts(spec, [mount]);
  const device = isBind(mount) ? plainPath(Source) : deviceOf(Source, DriverConfig);
  const isElsewhere = Type === "volume" && device !== undefined && !Source.includes("{{");
  // The deploy has seen this folder, but several tasks or nodes have it, so it has no home.
  const isNoted = isBind(mount) && labelOf(spec, PATHS_LABEL)?.[Source] !== undefined;
  const [local] =
    isBind(mount) && !isNoted ? localDataOf(alone, id, 1) : localVolumesOf(alone, id, 1);
  const folder = { service: spec.Name ?? id, path: Source, writes: mount.ReadOnly !== true };
  const origin = originOf(mount);
  return {
    target: targetOf(mount),
    name: local?.name ?? (isNoted ? folderName(folder) : Source),
    ...(device !== undefined && { device: local?.folder ? shownName(local.name) : device }),
    subpath: Subpath === "" ? "" : plainPath(Subpath).replace(/\/$/, ""),
    ...(origin !== undefined && { origin }),
    writes: folder.writes,
    isData: Source !== "" && (local !== undefined || isElsewhere || isNoted),
    local,
  };
}

/** The other options of a share may hold its password, and don't change which data it has. */
function deviceOf(
  name: string,
  { Name, Options = {} }: NonNullable<Mount["VolumeOptions"]>["DriverConfig"] & object = {},
): string | undefined {
  if (isLocalDriver(Name, Options) || Options["type"] === "tmpfs") return undefined;
  if ((Name || "local") !== "local") return `${Name}:${name}`;
  const folder = boundFolderOf(Name, Options);
  const server = /(?:^|,)addr=([^,]*)/.exec(Options["o"] ?? "")?.[1] ?? "";
  return folder === undefined ? `${server}:${Options["device"] ?? name}` : plainPath(folder);
}

/** An engine ignores the options of a volume that it has, so a later mount may leave them out. */
function pathsOf(earlier: Place, later: Place): readonly [earlier: string, later: string] {
  const before = later.device === undefined ? earlier.name : (earlier.device ?? earlier.name);
  return [`${before}${earlier.subpath}/`, `${later.device ?? later.name}${later.subpath}/`];
}

export function isSamePlace(earlier: Place, later: Place): boolean {
  const [a, b] = pathsOf(earlier, later);
  return a === b;
}

export function contains(whole: Place, part: Place): boolean {
  const [inner, outer] = pathsOf(part, whole);
  return inner.startsWith(outer);
}

/** True if one of the two is a part of the other. */
export function sharesData(earlier: Place, later: Place): boolean {
  const [a, b] = pathsOf(earlier, later);
  return a.startsWith(b) || b.startsWith(a);
}

/** Returns the part of a place that shows at a path inside its target. */
export function partAt<One extends Place>(place: One, target: string): One {
  const inner = target.slice(place.target === "/" ? 0 : place.target.length);
  return { ...place, target, subpath: place.subpath + inner };
}

/** The innermost mount around a path hides the others. */
export function storageAt(storages: readonly Storage[], path: string): Storage | undefined {
  const [around] = storages
    .filter(({ target }) => isAtOrIn(path, target))
    .sort((a, b) => b.target.length - a.target.length);
  return around && partAt(around, path);
}
