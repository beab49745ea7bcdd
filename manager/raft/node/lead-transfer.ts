/** Hands leadership to another member. */

import { sleep } from "../../../shared/node/sleep.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { isLeader, type LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";

const POLL_MS = 10;

/** Resolves when this manager does not lead. Rejects after `forMs`, or if no other can lead. */
export async function transferLead(
  loop: LoopContext,
  members: MembershipDriver,
  forMs: number,
  to?: number,
): Promise<void> {
  if (!isLeader(loop)) return;
  const successor = to ?? members.bestSuccessor();
  if (successor === undefined) {
    const message = "there is no other manager that could take the lead";
    throw new ClusterError("FAILED_PRECONDITION", message);
  }
  const { node, clock, signal } = loop;
  loop.act(() => node.transferLeader(successor));
  const deadlineMs = clock.now() + forMs;
  while (isLeader(loop)) {
    if (signal.aborted || clock.now() >= deadlineMs) {
      throw new ClusterError("DEADLINE_EXCEEDED", "the leadership transfer timed out");
    }
    await sleep(clock, POLL_MS, signal);
  }
}
