/**
 * Makes `docker exec` fail when its stream to another node was cut. A client can't tell that from the
 * end of the output, and then asks for the exit code, which is 0 for a command that still runs.
 */
import type { Duplex } from "node:stream";
import { ClusterError } from "../../../shared/util/errors.ts";

/** Clients ask at once. */
const REMEMBER_MS = 60_000;

/** Why the stream broke, by the id of the exec session. */
const reasons = new Map<string, string>();

export function watchExec(id: string, client: Duplex, node: Duplex): void {
  node.once("error", (error) => {
    // A break after the end of the output has cut nothing.
    if (!(error instanceof ClusterError) || client.writableFinished) return;
    reasons.set(id, error.message);
    setTimeout(() => reasons.delete(id), REMEMBER_MS).unref();
  });
}

export function requireUncutExec(id: string): void {
  const reason = reasons.get(id);
  if (reason === undefined) return;
  const message = `the connection to the task's node broke off (${reason}): the command's input or output may be incomplete`;
  throw new ClusterError("UNAVAILABLE", message);
}
