/** Decides whether this manager tells the receivers that it has no quorum. */
import { type Problem, QUORUM_LOST } from "../../../shared/domain/verdict/problem.ts";
import type { RaftStatus } from "../../raft/consensus.ts";

/** After a power cut, the other managers' machines may need this long to boot. */
export const START_GRACE_MS = 120_000;

export function isLostQuorum({ id }: Problem): boolean {
  return id.startsWith(QUORUM_LOST);
}

export interface QuorumFacts {
  readonly status: Pick<RaftStatus, "raftId" | "members">;
  /** The manager has known a leader since its start. */
  readonly hadLeader: boolean;
  readonly runsForMs: number;
}

/** Of the managers that reach each other, only the one with the lowest Raft id speaks. */
export function isSpeaker({ status, hadLeader, runsForMs }: QuorumFacts): boolean {
  if (!hadLeader && runsForMs < START_GRACE_MS) return false;
  const { raftId, members } = status;
  const voters = members.filter(({ learner, reachable }) => reachable && !learner);
  return Math.min(...voters.map((voter) => voter.raftId)) === raftId;
}
