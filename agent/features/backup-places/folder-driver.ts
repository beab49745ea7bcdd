/** Checks that this node could keep backups in a folder, and that a share there has them. */
import { access, constants } from "node:fs/promises";
import { dirname } from "node:path";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import type { FolderOrder } from "../../../shared/features/backup-places/folders-topic.ts";
import { followLinks } from "../../../shared/node/host-root.ts";
import { seePath } from "../../../shared/node/look-at-path.ts";
import { type PathJob, pathJob } from "../../paths/jobs-driver.ts";

interface HostPath {
  readonly root: string;
  readonly path: string;
}

/** Rejects unless the folder could be written, or made. Resolves with true on a mounted share. */
export const checkFolder: PathJob<HostPath, boolean> = pathJob("check backups' folder", check);

async function check({ root, path }: HostPath): Promise<boolean> {
  const { Kind, IsShared } = await seePath(root, path);
  if (Kind === "missing") return check({ root, path: dirname(path) });
  if (Kind !== "folder") throw new Error(`${path} is no folder`);
  await access(root + (await followLinks(root, path)), constants.W_OK);
  return IsShared;
}

/** A share that is mounted over the folder hides the repositories on the node's own disk. */
export async function hasBackupsOnShare(
  { path, repositories }: FolderOrder,
  look: (path: string) => Promise<PathReport>,
): Promise<boolean> {
  if (!(await look(path)).IsShared) return false;
  for (const name of repositories) {
    if ((await look(`${path}/${name}/config`)).Kind !== "file") return false;
  }
  return true;
}
