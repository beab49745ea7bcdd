/** Finds a path's file system in the text of `/proc/self/mountinfo`. */
import { isAtOrIn } from "./folders.ts";

/** FUSE as such says nothing: mergerfs and NTFS disks are local. */
const SHARED_TYPES: ReadonlySet<string> = new Set([
  ...["nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "ocfs2", "gfs2", "gpfs", "beegfs", "afs"],
  ...["glusterfs", "ceph-fuse", "sshfs", "rclone", "s3fs", "gcsfuse", "juicefs", "seaweedfs"],
  ...["mfs", "blobfuse2", "mountpoint-s3"],
]);

export interface MountEntry {
  readonly point: string;
  readonly type: string;
  /** The mount's own options, such as `noexec`. */
  readonly options: readonly string[];
}

/** @param path without symbolic links */
export function isOnSharedFileSystem(mountInfo: string, path: string): boolean {
  return SHARED_TYPES.has(mountAround(mountInfo, path).type.replace(/^fuse\./, ""));
}

/** @param path without symbolic links */
export function mountAround(mountInfo: string, path: string): MountEntry {
  let found: MountEntry = { point: "", type: "", options: [] };
  for (const line of mountInfo.split("\n")) {
    const [own = "", ofFileSystem = ""] = line.split(" - ");
    const [encoded = "", options = ""] = own.split(" ").slice(4);
    const point = decode(encoded);
    // A later mount hides an earlier one at the same point.
    if (point === "" || point.length < found.point.length || !isAtOrIn(path, point)) continue;
    found = { point, type: ofFileSystem.split(" ")[0] ?? "", options: options.split(",") };
  }
  return found;
}

/**
 * Returns a mount point below the folder, if there is one.
 *
 * @param folder without symbolic links
 */
export function mountInside(mountInfo: string, folder: string): string | undefined {
  const points = mountInfo.split("\n").map((line) => decode(line.split(" ")[4] ?? ""));
  return points.find((point) => point.startsWith(`${folder}/`));
}

/** The kernel writes a space as `\040`. */
function decode(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_all, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
