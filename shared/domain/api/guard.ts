/**
 * A change that works but is probably a mistake is *guarded*: the leader refuses it, unless the
 * query has `guard=accept`. Skep's own clients send `guard=refuse` otherwise. A request without
 * the parameter comes from a client that has no way to say yes, such as the docker CLI.
 */

import { ClusterError, type ErrorCode } from "../../util/errors.ts";

export const GUARD_PARAMETER = "guard";
export const GUARDS = ["refuse", "accept"] as const;
export type Guard = (typeof GUARDS)[number];

/** How to make a guarded change on purpose. Both are whole sentences without the full stop. */
export interface WayAhead {
  /** For `skep` and the page: a line in the file, or a flag. */
  readonly skep: string;
  /** For the docker CLI and other API clients: a line in the file, or a command to run first. */
  readonly docker: string;
}

/** Adds the way ahead that this client can use, unless it has accepted the harm already. */
export function doubtFor(guard: Guard | undefined, harm: string, ahead: WayAhead | string): string {
  if (guard === "accept") return harm;
  const { skep, docker } = typeof ahead === "string" ? { skep: ahead, docker: ahead } : ahead;
  return [harm, guard === undefined ? docker : skep].join(". ");
}

export function guardRefusal(
  doubts: readonly string[],
  code: ErrorCode = "FAILED_PRECONDITION",
): ClusterError {
  const lines = ["nothing was changed, because of what would follow:", ...doubts];
  const reason = { kind: "guarded", doubts } as const;
  return new ClusterError(code, lines.join("\n  "), { reason });
}

/** An error's text must fit into the headers of gRPC. */
const MAX_DOUBTS = 5;

/** Throws unless the request accepts the doubts. Returns them, for the client to show. */
export function passGuard(doubts: readonly string[], guard: Guard | undefined): readonly string[] {
  if (guard === "accept" || doubts.length === 0) return doubts;
  if (doubts.length <= MAX_DOUBTS) throw guardRefusal(doubts);
  const more = `this list has only ${MAX_DOUBTS} of ${doubts.length} consequences, and going ahead accepts all`;
  throw guardRefusal([...doubts.slice(0, MAX_DOUBTS), more]);
}
