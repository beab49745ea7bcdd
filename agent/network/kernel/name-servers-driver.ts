/** Reads which name servers a container uses. */
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { nameServersOf } from "../../../shared/domain/network/resolv-conf.ts";

/** The container controls this file, so it may be huge or a pipe. */
const LONGEST = 4096;
const MODE = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

export async function nameServersIn(pid: number): Promise<readonly string[]> {
  await using file = await open(`/proc/${pid}/root/etc/resolv.conf`, MODE).catch(() => undefined);
  if (file === undefined) return []; // ended, or no such file
  const { buffer, bytesRead } = await file.read(Buffer.alloc(LONGEST), 0, LONGEST, 0);
  return nameServersOf(buffer.toString("utf8", 0, bytesRead));
}
