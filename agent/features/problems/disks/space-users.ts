/** Adds up what was measured on the engine's disk, by kind and service. */

import { parseCopyName } from "../../../../shared/domain/volumes/copy-names.ts";
import { isAtOrIn, overlap } from "../../../../shared/domain/volumes/folders.ts";
import { largestUsers, type SpaceUser } from "../../../../shared/features/problems/space-users.ts";

export interface ListedContainer {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly SizeRw?: number;
  readonly Mounts?: readonly ListedMount[] | null;
}

interface ListedMount {
  readonly Type?: string;
  readonly Name?: string;
  readonly Source?: string;
  readonly RW?: boolean;
}

/** `GET /system/df`. Engines with API 1.52 or later send totals; others send lists. */
export interface EngineUsage {
  readonly ImageUsage?: { readonly TotalSize?: number };
  readonly BuildCacheUsage?: { readonly Reclaimable?: number };
  readonly LayersSize?: number;
  readonly Images?: readonly { readonly Size?: number; readonly SharedSize?: number }[] | null;
  readonly BuildCache?: readonly { readonly Size?: number; readonly Shared?: boolean }[] | null;
}

/** Bytes by name. */
export type Sizes = ReadonlyMap<string, number>;

/** What could not be measured is empty, and so counts as other files. */
export interface Measures {
  readonly usedBytes: number;
  readonly mountPoint: string;
  readonly volumesPath: string;
  readonly containers: readonly ListedContainer[];
  readonly usage: EngineUsage;
  /** Podman counts a container's log in its `SizeRw`. */
  readonly isPodman: boolean;
  /** By the container's id. */
  readonly logs: Sizes;
  /** The log files of the containers with the largest logs, by id. */
  readonly logPaths: ReadonlyMap<string, string>;
  readonly volumes: Sizes;
  /** By path: the folders of `boundFolders`, and skepd's. */
  readonly folders: Sizes;
  readonly dataRoot: string;
}

const serviceOf = (container: ListedContainer | undefined): string =>
  container?.Labels?.["com.docker.swarm.service.id"] ?? "";

const sum = (sizes: readonly number[]): number => sizes.reduce((a, b) => a + Math.max(0, b), 0);

/** The host's folders that tasks may write. None overlaps another, or one of `counted`. */
export function boundFolders(
  containers: readonly ListedContainer[],
  counted: readonly string[],
): readonly string[] {
  const paths = containers
    .filter((container) => serviceOf(container) !== "")
    .flatMap(({ Mounts }) => Mounts ?? [])
    .flatMap(({ Type, Source, RW }) => (Type === "bind" && RW && Source ? [Source] : []))
    .filter((path) => !counted.some((other) => overlap(path, other)));
  const all = [...new Set(paths)].sort();
  return all.filter((path) => !all.some((other) => other !== path && isAtOrIn(path, other)));
}

export function spaceUsers(measures: Measures): readonly SpaceUser[] {
  const { containers, usage, logs, logPaths, volumes, folders, volumesPath } = measures;
  const mounterOf = (isIt: (mount: ListedMount) => boolean): string =>
    serviceOf(containers.find((one) => serviceOf(one) !== "" && one.Mounts?.some(isIt)));
  const logOf = ({ Id }: ListedContainer): number => logs.get(Id) ?? 0;
  const layerOf = (one: ListedContainer): number =>
    (one.SizeRw ?? 0) - (measures.isPodman ? logOf(one) : 0);
  const users: readonly Partial<SpaceUser>[] = [
    ...byService(containers, logOf).map(({ id, ...user }) => ({
      ...user,
      kind: "logs" as const,
      path: logPaths.get(id) ?? "",
    })),
    ...byService(containers, layerOf).map((user) => ({
      ...user,
      kind: "layer" as const,
    })),
    ...[...volumes].map(([name, bytes]) => ({
      kind: parseCopyName(name) ? ("old-copy" as const) : ("volume" as const),
      bytes,
      name,
      path: `${volumesPath}/${name}`,
      serviceId: mounterOf(({ Name }) => Name === name),
    })),
    ...[...folders].map(([path, bytes]) => ({
      kind: path === measures.dataRoot ? ("skepd" as const) : ("folder" as const),
      bytes,
      path,
      serviceId: mounterOf(({ Source }) => Source === path),
    })),
    { kind: "images", bytes: imageBytes(usage) },
    { kind: "build-cache", bytes: cacheBytes(usage) },
  ];
  const rest = measures.usedBytes - sum(users.map(({ bytes = 0 }) => bytes));
  return largestUsers([...users, { kind: "other", bytes: rest, path: measures.mountPoint }]);
}

/** A container of no service stands alone. */
function byService(
  containers: readonly ListedContainer[],
  bytesOf: (container: ListedContainer) => number,
): readonly (Pick<SpaceUser, "bytes" | "serviceId" | "name"> & { readonly id: string })[] {
  return [...Map.groupBy(containers, (one) => serviceOf(one) || one.Id).values()].flatMap(
    (group) => {
      const [largest] = group.toSorted((a, b) => bytesOf(b) - bytesOf(a));
      if (largest === undefined) return [];
      const name = largest.Names?.[0]?.replace(/^\//, "") ?? largest.Id;
      return {
        id: largest.Id,
        name,
        serviceId: serviceOf(largest),
        bytes: sum(group.map(bytesOf)),
      };
    },
  );
}

/** Some versions of Podman leave `LayersSize` at 0. */
function imageBytes({ ImageUsage, LayersSize, Images }: EngineUsage): number {
  const own = (Images ?? []).map(({ Size = 0, SharedSize = 0 }) => Size - Math.max(0, SharedSize));
  return ImageUsage?.TotalSize || LayersSize || sum(own);
}

/** A shared record is a layer of an image too. */
function cacheBytes({ BuildCacheUsage, BuildCache }: EngineUsage): number {
  const own = (BuildCache ?? []).map(({ Size = 0, Shared }) => (Shared ? 0 : Size));
  return BuildCacheUsage?.Reclaimable ?? sum(own);
}
