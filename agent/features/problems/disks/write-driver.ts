/** Makes one synced write in a folder, and says what its outcome means for the disk. */
import { constants } from "node:fs";
import { access, open } from "node:fs/promises";
import { join } from "node:path";
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { DiskFault } from "../../../../shared/features/problems/disk-faults.ts";
import { messageOf } from "../../../../shared/util/errors.ts";

const FILE = ".skep-disk-probe";
const TEXT = "skepd overwrites this file to check that the disk takes writes.\n";
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC | constants.O_NOFOLLOW;

/** These errors say nothing against the disk. A full disk is a problem of its own. */
const HARMLESS = ["EACCES", "EPERM", "EISDIR", "ELOOP", "ENOSPC", "EMFILE", "ENFILE", "ENOMEM"];
/** A sandbox around skepd causes these too. They count only in a folder that has taken writes. */
const OUT_OF_REACH = ["EROFS", "ENOENT", "ENOTDIR"];
/** Node.js has no name for this error, which says that a quota is used up. */
const EDQUOT = -122;

/**
 * Overwrites the same bytes each time. That allocates no block, so the sync need not wait for a
 * commit of the journal, which on a busy disk waits for other programs' data.
 */
export async function writeSynced(folder: string): Promise<void> {
  const file = await open(join(folder, FILE), FLAGS, 0o600);
  try {
    await file.write(TEXT, 0);
  } finally {
    await file.close();
  }
}

/** True if this skepd or an earlier one has written in the folder. */
export function hasProbeFile(folder: string): Promise<boolean> {
  return access(join(folder, FILE)).then(
    () => true,
    () => false,
  );
}

export function resultOfError(error: unknown, wasWritable: boolean): ProbeResult {
  const { code = "", errno } = error as NodeJS.ErrnoException;
  // The rest of the message names the call and the file.
  const [detail = ""] = messageOf(error).split(",", 1);
  if (HARMLESS.includes(code) || errno === EDQUOT || (OUT_OF_REACH.includes(code) && !wasWritable))
    return { state: "not-checked", detail };
  const cause: DiskFault = code === "EROFS" ? "read-only" : "error";
  return { state: "failing", cause, detail };
}
