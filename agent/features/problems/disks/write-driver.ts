/** Makes one synced write in a folder, and says what its outcome means for the disk. */
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { DiskFault } from "../../../../shared/features/problems/disk-faults.ts";
import { messageOf } from "../../../../shared/util/errors.ts";

const FILE = ".skep-disk-probe";
const TEXT = "skepd overwrites this file to check that the disk takes writes.\n";
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC | constants.O_NOFOLLOW;

/** These errors say nothing against the disk. A full disk is a problem of its own. */
const HARMLESS = [
  ...["EACCES", "EPERM", "ENOENT", "ENOTDIR", "EISDIR", "ELOOP"],
  ...["ENOSPC", "EMFILE", "ENFILE", "ENOMEM"],
];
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

/** @param wasWritable false if the folder may be read-only for skepd alone, as in a sandbox */
export function resultOfError(error: unknown, wasWritable: boolean): ProbeResult {
  const { code = "", errno } = error as NodeJS.ErrnoException;
  // The rest of the message names the call and the file.
  const [detail = ""] = messageOf(error).split(",", 1);
  if (HARMLESS.includes(code) || errno === EDQUOT || (code === "EROFS" && !wasWritable))
    return { state: "not-checked", detail };
  const cause: DiskFault = code === "EROFS" ? "read-only" : "error";
  return { state: "failing", cause, detail };
}
