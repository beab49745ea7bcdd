/**
 * A change that works but is probably a mistake is *guarded*. The query parameter `guard` says
 * what the leader does with it. Without that, the leader goes on and warns.
 */
import { ClusterError, type ErrorCode } from "../../util/errors.ts";

export const GUARD_PARAMETER = "guard";
export const GUARD_LEVEL = 5;
export const GUARDS = ["refuse", "accept"] as const;
export type Guard = (typeof GUARDS)[number];

export function guardRefusal(
  doubts: readonly string[],
  code: ErrorCode = "FAILED_PRECONDITION",
): ClusterError {
  const message = ["nothing was changed, because of what would follow:", ...doubts].join("\n  ");
  return new ClusterError(code, message, { reason: { kind: "guarded", doubts } });
}

/** An error's text must fit into the headers of gRPC. */
const MAX_DOUBTS = 5;

/** Returns the doubts as warnings, or throws if the request asks for a refusal. */
export function passGuard(doubts: readonly string[], guard: Guard | undefined): readonly string[] {
  if (guard === "refuse" && doubts.length > 0) throw guardRefusal(doubts.slice(0, MAX_DOUBTS));
  return doubts;
}
