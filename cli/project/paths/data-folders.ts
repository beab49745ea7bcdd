/** Decides which folders of the project are named volumes, because no node has the project. */
import { dirname, join, relative } from "node:path/posix";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import {
  FOLDER_LABEL,
  folderVolumeName,
  spelledPath,
} from "../../../shared/domain/volumes/folder-volumes.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { isInFolder } from "../../../shared/util/plain-path.ts";
import {
  type Bind,
  hostnameOf,
  mountsOf,
  notice,
  obstacleAt,
  type VolumePlacing,
} from "./binds.ts";
import type { Facts } from "./facts.ts";
import { type Peers, writtenFolders } from "./new-mounts.ts";
import { digestOf } from "./travelling-files.ts";

/** The name depends on no checkout. */
export function volumeOfFolder(stack: string, path: string): string {
  return folderVolumeName(stack, path, digestOf(path).slice(0, 8));
}

/** Returns `a/b` and `a` for `a/b`, and nothing for the project's own folder. */
function withParents(path: string): readonly string[] {
  return path === "" || path === "." ? [] : [path, ...withParents(dirname(path))];
}

/** The paths inside the project that are volumes already. A home outlasts the services. */
export function knownPaths({ stack, running, homes }: Facts): readonly string[] {
  const mounted = running
    .flatMap(mountsOf)
    .map(({ Source, VolumeOptions }) => [Source, VolumeOptions?.Labels?.[FOLDER_LABEL]]);
  const homed = homes.filter(({ NodeID }) => NodeID).map(({ Name }) => [Name, spelledPath(Name)]);
  return [...mounted, ...homed].flatMap(([name, path]) =>
    path !== undefined && name === volumeOfFolder(stack, path) ? path : [],
  );
}

/** Finds the volume that has this folder already, also as a part of a folder around it. */
export function existingVolume(facts: Facts, bind: Bind): VolumePlacing | undefined {
  const own = relative(facts.folder, bind.source);
  const names = new Set([
    ...facts.running.flatMap(mountsOf).map(({ Source }) => Source),
    ...facts.homes.filter(({ NodeID }) => NodeID !== "").map(({ Name }) => Name),
  ]);
  const path = withParents(own).find((one) => names.has(volumeOfFolder(facts.stack, one)));
  if (path === undefined) return undefined;
  const name = volumeOfFolder(facts.stack, path);
  const message =
    `the service uses the volume ${name}, and not what ${bind.source} has here. To give the ` +
    `volume up, remove its services and run \`${sh`skep volume rm ${name}`}\``;
  const remark = isUnused(facts, bind) ? undefined : notice(message);
  return { kind: "volume", path, subpath: relative(path, own), remark };
}

export function isUnused({ paths, bareFolders }: Facts, { source }: Pick<Bind, "source">): boolean {
  return paths.get(source)?.Kind === "missing" || bareFolders.has(source);
}

export function newVolume(facts: Facts, { source }: Bind): VolumePlacing {
  const path = relative(facts.folder, source);
  const message = `no node has ${source}, so its data go into the volume ${volumeOfFolder(facts.stack, path)}`;
  return { kind: "volume", path, subpath: "", remark: notice(message) };
}

export function volumeMount(
  facts: Facts,
  { Target = "", ReadOnly }: Mount,
  { path, subpath }: Pick<VolumePlacing, "path" | "subpath">,
): Mount {
  const Labels = { [FOLDER_LABEL]: path, [STACK_LABEL]: facts.stack };
  return {
    Type: "volume",
    Source: volumeOfFolder(facts.stack, path),
    Target,
    ...(ReadOnly && { ReadOnly }),
    VolumeOptions: { Labels, ...(subpath !== "" && { Subpath: subpath }) },
  };
}

/**
 * A mount of `./data` shows `./data/db` too, so it gets that folder's volume inside.
 * @param paths those that are volumes
 */
export function innerMounts(facts: Facts, bind: Bind, paths: readonly string[]): readonly Mount[] {
  return paths.flatMap((path) => {
    const inner = join(facts.folder, path);
    if (bind.scope !== "project" || !isInFolder(inner, bind.source)) return [];
    const Target = join(bind.mount.Target ?? "", relative(bind.source, inner));
    return volumeMount(facts, { ...bind.mount, Target }, { path, subpath: "" });
  });
}

/**
 * Says which folder on a node may hold this folder's data from another checkout, as after
 * `stack rm` or a new name for the service. The cluster does not store the project's folder, so
 * only a person can tell.
 */
export function earlierFolder(facts: Facts, bind: Bind, peers: Peers): string | undefined {
  const own = relative(facts.folder, bind.source);
  const others = peers.flatMap(({ bind: other, kept }) =>
    kept ? kept.source : other.scope === "project" ? [] : other.source,
  );
  const isAlike = (path: string): boolean =>
    !others.includes(path) &&
    (path.includes(`/${own}/`) || withParents(own).some((one) => path.endsWith(`/${one}`)));
  const home = writtenFolders(facts).find(
    ({ service, path }) => service.startsWith(`${facts.stack}_`) && isAlike(path),
  );
  const [mounted] = facts.running.flatMap((spec) =>
    mountsOf(spec)
      .filter((mount) => isBind(mount) && !mount.ReadOnly && isAlike(mount.Source ?? ""))
      .map(({ Source = "" }) => ({ path: Source, service: spec.Name ?? "" })),
  );
  const path = (home ?? mounted)?.path;
  if (path === undefined) return undefined;
  const steps = [
    mounted && sh`skep service rm ${mounted.service}`,
    home && sh`skep volume forget ${path}`,
  ].filter((step) => step !== undefined);
  return (
    `${path}${home ? ` on ${hostnameOf(facts, home.nodeId)}` : ""} may have its data. To use them, ` +
    `write that path into the file. To continue without them: ${steps.join(" && ")}`
  );
}

/** Names a node if the services of the folder can't run on the one that the CLI talks to. */
export function importCommand(facts: Facts, bind: Bind, peers: Peers): string {
  const users = peers.flatMap((one) => (one.bind.source === bind.source ? one.bind.service : []));
  const ids = [facts.ownNodeId, ...facts.nodes.map(({ id }) => id)];
  const node = ids.find((id) => users.every((one) => obstacleAt(facts, id, one) === undefined));
  const other = node && node !== facts.ownNodeId ? [hostnameOf(facts, node)] : [];
  const name = volumeOfFolder(facts.stack, relative(facts.folder, bind.source));
  return sh`skep volume import --node ${other} ${name} ${bind.source}`;
}
