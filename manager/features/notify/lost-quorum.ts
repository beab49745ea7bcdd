/** Decides whether this manager tells the receivers that it has no quorum. */
import { type Problem, QUORUM_LOST } from "../../../shared/domain/verdict/problem.ts";
import type { RaftStatus } from "../../raft/consensus.ts";

/** After a power cut, the other managers' machines may need this long to boot. */
export const START_GRACE_MS = 120_000;

export function isLostQuorum({ id }: Problem): boolean {
  return id.startsWith(QUORUM_LOST);
}

/** Words why a stalled leader takes no writes. The cause's own message waits for a write. */
export function stallOf(problems: readonly Problem[]): Problem | undefined {
  const cause = problems.find(
    ({ kind, lostManagers }) => kind === "stalled-writes" || lostManagers !== undefined,
  );
  if (cause === undefined) return undefined;
  return {
    ...cause,
    id: `stall-${cause.id}`,
    kind: "stalled-writes",
    severity: "critical",
    title: "The cluster takes no writes",
    cause: `${cause.title}. ${cause.cause}`,
    services: [],
  };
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
