/** Names of tasks and nodes for people, also of those that a plan removed. */
import type { Task } from "../../../shared/domain/objects.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import type { ChangeLog } from "./change-log.ts";

export function hostnameOf(
  tx: ReadTx,
  log: Pick<ChangeLog, "of"> | undefined,
  nodeId: NodeId,
): string | undefined {
  if (nodeId === "") return undefined;
  const node = tx.get("node", nodeId) ?? log?.of("node").get(nodeId);
  return node?.description?.hostname ?? nodeId;
}

/** SERVICE.SLOT; for a task without a slot, SERVICE.HOSTNAME. */
export function slotLabel(
  tx: ReadTx,
  log: Pick<ChangeLog, "of"> | undefined,
  { serviceName, slot, nodeId }: Pick<Task, "serviceName" | "slot" | "nodeId">,
): string {
  return `${serviceName}.${slot === 0 ? (hostnameOf(tx, log, nodeId) ?? slot) : slot}`;
}
