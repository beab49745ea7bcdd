/** Finds a path's file system in the text of `/proc/self/mountinfo`. */
import { isAtOrIn } from "./domain/folders.ts";

/** FUSE as such says nothing: mergerfs and NTFS disks are local. */
const SHARED_TYPES: ReadonlySet<string> = new Set([
  ...["nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "ocfs2", "gfs2", "gpfs", "beegfs", "afs"],
  ...["glusterfs", "ceph-fuse", "sshfs", "rclone", "s3fs", "gcsfuse", "juicefs", "seaweedfs"],
  ...["mfs", "blobfuse2", "mountpoint-s3"],
]);

/** @param path without symbolic links */
export function isOnSharedFileSystem(mountInfo: string, path: string): boolean {
  let found = { point: "", type: "" };
  for (const line of mountInfo.split("\n")) {
    const [own = "", ofFileSystem = ""] = line.split(" - ");
    const point = decode(own.split(" ")[4] ?? "");
    // A later mount hides an earlier one at the same point.
    if (point === "" || point.length < found.point.length || !isAtOrIn(path, point)) continue;
    found = { point, type: ofFileSystem.split(" ")[0] ?? "" };
  }
  return SHARED_TYPES.has(found.type.replace(/^fuse\./, ""));
}

/** The kernel writes a space as `\040`. */
function decode(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_all, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
