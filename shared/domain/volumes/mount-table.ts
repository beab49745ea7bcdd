/** Finds a path's file system in the text of `/proc/self/mountinfo`. */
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

function entriesOf(mountInfo: string): readonly MountEntry[] {
  return mountInfo.split("\n").flatMap((line) => {
    const [own = "", ofFileSystem = ""] = line.split(" - ");
    const [device = "", , point = "", options = ""] = own.split(" ").slice(2);
    const type = ofFileSystem.split(" ")[0] ?? "";
    return point === "" ? [] : { device, point: decode(point), type, options: options.split(",") };
  });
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
