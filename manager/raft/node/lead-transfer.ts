/** Hands leadership to another member. */

import { sleep } from "../../../shared/node/sleep.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { isLeader, type LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";

const POLL_MS = 10;

/**
 * A leader waits up to `forMs` until it follows another, so that it can tell its agents where to
 * go. Rejects if it still leads then, or if no other can lead.
 */
export async function transferLead(
  loop: LoopContext,
  members: MembershipDriver,
  forMs: number,
  to?: number,
): Promise<void> {
  if (!isLeader(loop)) return;
  const candidates = to === undefined ? members.successors().map(({ raftId }) => raftId) : [to];
  if (candidates.length === 0) {
    const message = "there is no other manager that could take the lead";
    throw new ClusterError("FAILED_PRECONDITION", message);
  }
  const { node, clock, signal } = loop;
  const askNext = (): void => {
    const successor = candidates.shift();
    if (successor !== undefined) loop.act(() => node.transferLeader(successor));
  };
  askNext();
  const deadlineMs = clock.now() + forMs;
  const follows = (): boolean => !isLeader(loop) && node.basicStatus().lead !== 0;
  while (!follows() && !signal.aborted && clock.now() < deadlineMs) {
    // A manager that hangs ignores the request, and Raft gives up after an election timeout.
    if (isLeader(loop) && node.basicStatus().leadTransferee === 0) askNext();
    await sleep(clock, POLL_MS, signal);
  }
  if (isLeader(loop)) {
    throw new ClusterError("DEADLINE_EXCEEDED", "the leadership transfer timed out");
  }
}
