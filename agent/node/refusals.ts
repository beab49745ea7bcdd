/** Says why a node can't join, unlock or take part, and what to do. */

import { SWARM_TEXTS, unavailable } from "../../shared/domain/api/swarm-errors.ts";
import { madeBy, type Successor } from "../../shared/domain/nodes/manager-ipc.ts";
import { formatMinute, type Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { paragraphOf } from "../../shared/util/plain-text.ts";
import type { CertificateFacts } from "./node-plan.ts";

/** @param problem why this node's manager is down, if it should run */
export function joinTimeout(problem: string): ClusterError {
  if (problem === "") return unavailable("joinTimeout");
  return unavailable("joinTimeout", `So far: ${problem}`);
}

export function wrongUnlockKey(): ClusterError {
  return new ClusterError("UNAUTHENTICATED", SWARM_TEXTS.wrongUnlockKey, {
    reason: { kind: "wrong-unlock-key" },
  });
}

export function expiredText({ validFrom, expiresAt }: CertificateFacts, now: Instant): string {
  const when =
    now < validFrom
      ? `begins at ${formatMinute(validFrom)}`
      : `ended at ${formatMinute(expiresAt)}`;
  return (
    `${SWARM_TEXTS.certificatesExpired} This node's ${when}. If this machine's clock is wrong, ` +
    "correct it. Otherwise run `skep join-token worker` on a manager, and the command that it " +
    "prints here. This node then returns as the same node, and keeps its containers and volumes."
  );
}

export function supersededText({ addr, atMs, isRestore }: Successor): string {
  const made = madeBy({ isRestore });
  return (
    `This node has stopped managing: a new cluster was ${made} at ${formatMinute(atMs)}, and has a ` +
    `manager at ${addr}. This node keeps its data. To join the new cluster as the same node, run ` +
    "`skep join-token worker` on that manager, and the command that it prints here. To continue with " +
    "the old cluster instead, run `skep raft resume`."
  );
}

export const ERASES_STATE = "Leaving erases this manager's copy of the cluster's state.";

/** @param raftDir the folder of the cluster's state, if this node has that */
export function wayOut(raftDir: string | undefined): string {
  const leave = "leave the swarm (docker swarm leave --force) and join it again as a new node";
  if (raftDir === undefined) return leave;
  return paragraphOf([
    `only if other managers have a quorum, ${leave}. ${ERASES_STATE}`,
    `Otherwise ${raftDir} may be the last copy: keep a copy of the whole data root, and restore`,
    "a backup of `skep backup ls` with `skep backup restore --local NAME`",
  ]);
}

/** @param problem the error in the node's status */
export function notResumed(problem: string): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", problem);
}

export function notSuperseded(): ClusterError {
  const message =
    "this node's manager has not stopped for a new cluster: there is nothing to resume";
  return new ClusterError("FAILED_PRECONDITION", message);
}
