/** Says why this node cannot answer a request that needs a manager. */

import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { LocalNodeStatus } from "./lifecycle.ts";

/** Returns undefined if the local manager answers. */
export function refusalOfSwarmRoute(status: LocalNodeStatus): ClusterError | undefined {
  if (status.controlAvailable) return undefined;
  return new ClusterError("UNAVAILABLE", refusalText(status));
}

function refusalText(status: LocalNodeStatus): string {
  switch (status.state) {
    case "inactive":
      return SWARM_TEXTS.notActive;
    case "locked":
      return SWARM_TEXTS.locked;
    case "pending":
      return SWARM_TEXTS.joining;
    case "error":
      return `${SWARM_TEXTS.broken} ${status.error}`;
    case "active":
      if (status.isManager && status.error !== "") {
        return `This node's manager is not running: ${status.error}`;
      }
      // A manager without an error is still starting.
      return status.isManager ? SWARM_TEXTS.joining : SWARM_TEXTS.notManager;
  }
}
