/** Finds a path's file system in the text of `/proc/self/mountinfo`. */
import { plainPath } from "../../util/plain-path.ts";
import { isAtOrIn } from "./folders.ts";

/** FUSE as such says nothing: mergerfs and NTFS disks are local. */
const SHARED_TYPES: ReadonlySet<string> = new Set([
  ...["nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "ocfs2", "gfs2", "gpfs", "beegfs", "afs"],
  ...["glusterfs", "ceph-fuse", "sshfs", "rclone", "s3fs", "gcsfuse", "juicefs", "seaweedfs"],
  ...["mfs", "blobfuse2", "mountpoint-s3"],
]);

export interface MountEntry {
  /** Like "0:52". All mounts of one file system have it, in every namespace. */
  readonly device: string;
  readonly point: string;
  readonly type: string;
  /** The mount's own options, such as `noexec`. */
  readonly options: readonly string[];
}

/** @param path without symbolic links */
export function isOnSharedFileSystem(mountInfo: string, path: string): boolean {
  return SHARED_TYPES.has(mountAround(mountInfo, path).type.replace(/^fuse\./, ""));
}

/** True if a server or a program stands behind such a file system. `fuseblk` is a local disk. */
export function hasServer(type: string): boolean {
  return SHARED_TYPES.has(type) || /^(fuse(\.|$)|9p$|virtiofs$)/.test(type);
}

interface TableRow extends MountEntry {
  readonly id: string;
  readonly parentId: string;
  /** The mounted folder's path inside its file system. The kernel keeps it up to date. */
  readonly root: string;
  /** Like "nas:/export". */
  readonly source: string;
}

function entriesOf(mountInfo: string): readonly TableRow[] {
  return mountInfo.split("\n").flatMap((line) => {
    const [own = "", ofFileSystem = ""] = line.split(" - ");
    const fields = own.split(" ").map(decode);
    const [id = "", parentId = "", device = "", root = "", point = "", options = ""] = fields;
    const [type = "", source = ""] = ofFileSystem.split(" ").map(decode);
    const row = { id, parentId, device, root, point, type, source, options: options.split(",") };
    return point === "" ? [] : row;
  });
}

/** Where a file or folder really is, whichever path and namespace lead to it. */
export interface Location extends Pick<MountEntry, "point" | "type"> {
  /** A share's server, because a share that is mounted again has a new number. Otherwise the device. */
  readonly fileSystem: string;
  /** The path inside the file system. */
  readonly inner: string;
  readonly isDeleted: boolean;
}

function locationIn({ device, root, point, type, source }: TableRow, path: string): Location {
  // NFS always shows the root "/", and puts the mounted folder into the source.
  const [, server, exported] = (type.startsWith("nfs") && /^(.+?):(\/.*)$/.exec(source)) || [];
  return {
    point,
    type,
    fileSystem: hasServer(type) ? `${type} ${server ?? source}` : device,
    inner: plainPath(`${exported ?? root}/${path.slice(point.length)}`),
    isDeleted: root.endsWith("//deleted"),
  };
}

/**
 * Walks down the mounts as the kernel does: a mount hides earlier ones at and below its point.
 * @param path without symbolic links
 * @returns undefined if the table lacks the path's file system, as in a chroot
 */
export function locationOf(mountInfo: string, path: string): Location | undefined {
  const around = entriesOf(mountInfo)
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .sort((a, b) => a.point.length - b.point.length);
  const isOn = (row: TableRow, parent: TableRow): boolean =>
    row !== parent && row.parentId === parent.id;
  const descend = (parent: TableRow): Location => {
    const child = around.find((row) => isOn(row, parent));
    return child === undefined ? locationIn(parent, path) : descend(child);
  };
  const outermost = around.find((row) => !around.some((other) => isOn(row, other)));
  return outermost && descend(outermost);
}

/** Returns what is mounted at exactly this point, in the order of mounting. */
export function mountedAt(mountInfo: string, point: string): readonly Location[] {
  return entriesOf(mountInfo).flatMap((row) => (row.point === point ? locationIn(row, point) : []));
}

export function isSameLocation(a: Location, b: Location | undefined): boolean {
  return a.fileSystem === b?.fileSystem && a.inner === b.inner && a.isDeleted === b.isDeleted;
}

/**
 * Returns the location's path through the outermost mount that has it, unless another mount covers
 * that. An engine's own mount of a volume does not count.
 */
export function pathTo(mountInfo: string, location: Location): string | undefined {
  const [top] = entriesOf(mountInfo)
    .filter(({ point }) => !point.endsWith("/_data"))
    .map((row) => locationIn(row, row.point))
    .filter(
      ({ fileSystem, inner }) =>
        fileSystem === location.fileSystem && isAtOrIn(location.inner, inner),
    )
    .sort((a, b) => a.point.length - b.point.length);
  if (top === undefined) return undefined;
  const path = plainPath(`${top.point}/${location.inner.slice(top.inner.length)}`);
  return isSameLocation(location, locationOf(mountInfo, path)) ? path : undefined;
}

/** @param path without symbolic links */
export function mountAround(mountInfo: string, path: string): MountEntry {
  let found: MountEntry = { device: "", point: "", type: "", options: [] };
  for (const entry of entriesOf(mountInfo)) {
    // A later mount hides an earlier one at the same point.
    if (entry.point.length >= found.point.length && isAtOrIn(path, entry.point)) found = entry;
  }
  return found;
}

/** Returns where the device is mounted. Of several points, it prefers one around the path. */
export function pointOf(mountInfo: string, device: string, path: string): string | undefined {
  const all = entriesOf(mountInfo).filter((entry) => entry.device === device);
  return (all.find(({ point }) => isAtOrIn(path, point)) ?? all[0])?.point;
}

export interface InnerMount {
  readonly point: string;
  /** False for a bind mount of the file system that has the folder. */
  readonly isOtherDevice: boolean;
}

/** @param folder without symbolic links */
export function mountsInside(mountInfo: string, folder: string): readonly InnerMount[] {
  const outer = mountAround(mountInfo, folder).device;
  return entriesOf(mountInfo)
    .filter(({ point }) => point.startsWith(`${folder}/`))
    .map(({ point, device }) => ({ point, isOtherDevice: device !== outer }));
}

/** The kernel writes a space as `\040`. */
function decode(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_all, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
