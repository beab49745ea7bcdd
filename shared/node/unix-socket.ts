/** Creates unix sockets that are never open to too many users, not even briefly. */
import { chmodSync, chownSync } from "node:fs";
import type { Server } from "node:net";
import { isMainThread } from "node:worker_threads";
import { ClusterError, messageOf } from "../util/errors.ts";

/** sockaddr_un's limit without the final zero byte. Node.js silently cuts longer paths. */
const MAX_PATH_BYTES = 107;
const OWNER_ONLY = 0o177;
/** A client that does not block gets EAGAIN from a full queue, and Node's default holds only 511. */
const BACKLOG = 4_096;

export function requireSocketPath(path: string, remedy = "choose a shorter one"): void {
  const bytes = Buffer.byteLength(path);
  if (bytes <= MAX_PATH_BYTES) return;
  const limit = `expected at most ${MAX_PATH_BYTES} bytes for the path of a unix socket`;
  throw new ClusterError("INVALID_ARGUMENT", `${path}: ${bytes} bytes: ${limit}, ${remedy}`);
}

/** @param groupId may use the socket like its owner */
export function listenOnSocket(
  server: Pick<Server, "listen" | "listening" | "once" | "off">,
  path: string,
  groupId?: number,
): Promise<void> {
  requireSocketPath(path);
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void =>
      reject(new ClusterError("UNAVAILABLE", `cannot listen on ${path}: ${messageOf(error)}`));
    server.once("error", fail);
    // listen() creates the file, so a later chmod would leave it open briefly.
    // Other threads can't change the umask; the usual one also lets only the owner connect.
    const before = isMainThread ? process.umask(OWNER_ONLY) : undefined;
    try {
      server.listen({ path, backlog: BACKLOG }, () => {
        server.off("error", fail);
        resolve();
      });
      if (!isMainThread && server.listening) chmodSync(path, 0o600);
      if (groupId !== undefined && server.listening) {
        chownSync(path, process.getuid?.() ?? 0, groupId);
        chmodSync(path, 0o660);
      }
    } catch (error) {
      fail(error as Error);
    } finally {
      if (before !== undefined) process.umask(before);
    }
  });
}
