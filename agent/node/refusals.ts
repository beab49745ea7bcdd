/** Docker's errors for `swarm join` and `swarm unlock`. */

import { SWARM_TEXTS } from "../../shared/domain/swarm-errors.ts";
import { ClusterError } from "../../shared/util/errors.ts";

/** @param problem why this node's manager is down, if it should run */
export function joinTimeout(problem: string): ClusterError {
  const why = problem === "" ? "" : ` So far: ${problem}`;
  return new ClusterError("UNAVAILABLE", `${SWARM_TEXTS.joinTimeout}${why}`);
}

export function wrongUnlockKey(): ClusterError {
  return new ClusterError("UNAUTHENTICATED", SWARM_TEXTS.wrongUnlockKey);
}
