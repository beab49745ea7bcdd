/** On the leader: asks a node to open a stream to a manager, for a task or for the node's images. */
import type { skep } from "../../proto/messages.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { ReachTaskRequest } from "../api/requests.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { Store } from "../store/types.ts";
import { find } from "./find.ts";

const RECONNECT_MS = 200;

export interface ReachTaskPorts {
  readonly store: Store;
  readonly consensus: Consensus;
  /** Sends the request to a node. Returns false if the node is not connected to this manager. */
  readonly sendTaskStream: (
    nodeId: NodeId,
    request: skep.v1.TaskStreamRequest.$Properties,
  ) => boolean;
}

/** @param caller the manager that gets the stream; undefined for this one */
export async function reachTask(
  { store, consensus, sendTaskStream }: ReachTaskPorts,
  { streamId, taskId, nodeId: imagesOf }: ReachTaskRequest,
  caller: NodeId | undefined,
): Promise<object> {
  const task = taskId === "" ? undefined : store.view((tx) => find(tx, "task", taskId as TaskId));
  const target = task?.nodeId ?? (imagesOf as NodeId);
  const { members, raftId: own } = consensus.status();
  const manager = members.find(({ nodeId, raftId }) =>
    caller === undefined ? raftId === own : nodeId === caller,
  );
  if (manager === undefined) {
    throw new ClusterError("UNAVAILABLE", `manager ${caller} is not a member of Raft yet`);
  }
  const { nodeId, addr } = manager;
  const name = task === undefined ? "" : taskName(task);
  const message = { streamId, taskId, taskName: name, manager: { nodeId, addr } };
  if (sendTaskStream(target, message)) return {};
  const node = store.view((tx) => tx.get("node", target));
  const of = task === undefined ? "" : ` of task ${taskId}`;
  const words = `node ${node?.description?.hostname ?? target}${of}`;
  if (node === undefined || node.status.state === "down") {
    throw new ClusterError("UNAVAILABLE", `${words} is down`);
  }
  // After a change of leader, the node connects within a second. ABORTED makes the caller retry.
  await sleep(systemClock, RECONNECT_MS);
  throw new ClusterError("ABORTED", `${words} is not connected to the leader`, {
    reason: { kind: "node-not-connected" },
  });
}
