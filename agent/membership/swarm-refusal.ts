/** Says why this node cannot answer a request that needs a manager. */

import { unavailable } from "../../shared/domain/api/swarm-errors.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { LocalNodeStatus, NodeLife } from "./lifecycle.ts";

/** Returns undefined if the local manager answers. */
export function refusalOfSwarmRoute(status: LocalNodeStatus): ClusterError | undefined {
  if (status.controlAvailable) return undefined;
  switch (status.state) {
    case "inactive":
      return unavailable("notActive");
    case "locked":
      return unavailable("locked");
    case "pending":
      return unavailable("joining");
    case "error":
      return unavailable("broken", status.error);
    case "active":
      if (status.isManager && status.error !== "") {
        return new ClusterError(
          "UNAVAILABLE",
          `This node's manager is not running: ${status.error}`,
        );
      }
      // A manager without an error is still starting.
      return unavailable(status.isManager ? "joining" : "notManager");
  }
}

export function requireManager({ life }: { readonly life: Pick<NodeLife, "status"> }): void {
  const refusal = refusalOfSwarmRoute(life.status());
  if (refusal !== undefined) throw refusal;
}

export function isManagerStarting(status: LocalNodeStatus): boolean {
  return status.state === "active" && status.isManager && !status.controlAvailable;
}
