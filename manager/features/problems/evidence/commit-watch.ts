/**
 * Measures for how long each manager has made no progress with the log. It reads only what Raft and
 * the followers report anyway, so an idle cluster appends nothing for it.
 */

import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { RaftMember, RaftStatus } from "../../../raft/consensus.ts";
import type { RaftDetails } from "../../../raft/options.ts";
import { UNREACHABLE_MS } from "../nodes/quorum.ts";
import { Patience } from "../patience.ts";

/** A shorter wait is ordinary on a busy machine. */
export const SUSPECT_MS = 7_000;

export interface WriteProgress
  extends Pick<RaftDetails, "appendedIndex" | "matches" | "diskHangs"> {
  /** True while this manager runs the leader's duties. */
  readonly isActing: boolean;
}

export type WriteFault =
  /** The manager answers in Raft, but acknowledges no entry. */
  | "stores-nothing"
  /** The follower has not told the leader that it is up to date. */
  | "silent"
  /** The leader applies nothing, and no manager's log explains that. */
  | "applies-nothing"
  | "not-acting"
  /** This follower gets no answer from the leader. */
  | "unanswered";

export interface Suspect {
  readonly member: RaftMember;
  readonly fault: WriteFault;
}

export class CommitWatch {
  readonly #patience = new Patience();
  /** The followers that have confirmed since the last pass. */
  readonly #confirmed = new Set<string>();
  #isAnswered = false;
  members: readonly RaftMember[] = [];
  suspects: readonly Suspect[] = [];
  /** For how long this manager has had entries, and applied none of them. */
  waitingMs = 0;
  sinceAppliedMs = 0;

  get isBehind(): boolean {
    return this.waitingMs >= SUSPECT_MS;
  }

  /** Notes that a follower has reached this leader's control port, and applies what it gets. */
  confirm(nodeId: NodeId): void {
    if (this.members.some((member) => member.nodeId === nodeId)) this.#confirmed.add(nodeId);
  }

  /** Notes that the leader has answered this follower. */
  noteAnswer(): void {
    this.#isAnswered = true;
  }

  observe(now: Instant, status: RaftStatus, progress: WriteProgress): void {
    const { applied, members, leader, raftId } = status;
    this.#patience.beginPass(now);
    this.members = members;
    const isWaiting = applied < progress.appendedIndex || progress.diskHangs;
    this.waitingMs = isWaiting ? this.#patience.heldMs(`waiting ${applied}`) : 0;
    this.sinceAppliedMs = this.#patience.heldMs(`applied ${applied}`);
    if (leader === undefined) this.suspects = [];
    else if (leader.raftId === raftId) this.suspects = this.#suspectsOfLeader(leader, progress);
    else this.suspects = this.#suspectsOfFollower(status);
    this.#confirmed.clear();
    this.#isAnswered = false;
  }

  #suspectsOfLeader(leader: RaftMember, progress: WriteProgress): readonly Suspect[] {
    const voters = this.members.filter((member) => !member.learner && !this.#isGone(member));
    const suspects = voters.flatMap((member) => {
      const fault = this.#faultOf(member, progress);
      return fault === undefined ? [] : { member, fault };
    });
    const isIdle = !progress.isActing && this.#hasHeld("not-acting");
    if (this.isBehind && suspects.some(({ fault }) => fault === "stores-nothing")) {
      // All others wait for the same entry.
      return suspects.filter(({ fault }) => fault === "stores-nothing");
    }
    if (this.isBehind) return [{ member: leader, fault: "applies-nothing" }];
    return isIdle ? [{ member: leader, fault: "not-acting" }] : suspects;
  }

  /** That is another problem. A manager on a bad link comes and goes, and is never gone that long. */
  #isGone({ reachable, raftId }: RaftMember): boolean {
    return !reachable && this.#patience.heldMs(`unreachable ${raftId}`) >= UNREACHABLE_MS;
  }

  #faultOf(member: RaftMember, progress: WriteProgress): WriteFault | undefined {
    const { raftId, nodeId, leader } = member;
    const match = progress.matches.find((known) => known.raftId === raftId)?.match ?? 0;
    const isSilent = !leader && !this.#confirmed.has(nodeId) && this.#hasHeld(`silent ${raftId}`);
    const isStuck = match < progress.appendedIndex && this.#hasHeld(`match ${raftId} ${match}`);
    if (isStuck) return "stores-nothing";
    return isSilent ? "silent" : undefined;
  }

  #suspectsOfFollower({ members, raftId }: RaftStatus): readonly Suspect[] {
    const member = members.find((known) => known.raftId === raftId);
    const isUnanswered = !this.#isAnswered && this.#hasHeld("unanswered");
    return member !== undefined && isUnanswered ? [{ member, fault: "unanswered" }] : [];
  }

  #hasHeld(condition: string): boolean {
    return this.#patience.heldMs(condition) >= SUSPECT_MS;
  }
}
