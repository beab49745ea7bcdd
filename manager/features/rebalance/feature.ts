/** Spreads running replicas over nodes that joined or came back. */

import type { ChosenMove, Service } from "../../../shared/domain/objects.ts";
import {
  boolean,
  list,
  object,
  refuse,
  show,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import { type ActionContext, serviceAction } from "../../api/action.ts";
import { changeOf } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { REBALANCE_LABEL } from "./labels.ts";
import { RebalanceLoop } from "./rebalance-loop.ts";
import { newRebalance, obstacleOf } from "./rebalance-plan.ts";
import { REBALANCE_ROUTES } from "./routes.ts";

const MOVES = list(object({ TaskID: string, ToID: string }));
const ARGUMENTS = object({ Stop: boolean, Moves: MOVES });

export const REBALANCE: ManagerFeature = {
  labels: [REBALANCE_LABEL],
  duty: (ports, signal) => new RebalanceLoop(ports).start(signal),
  routes: REBALANCE_ROUTES,
  serviceActions: { rebalance: serviceAction(ARGUMENTS, startOrStop) },
  serviceEvent: ({ rebalance: before }, { rebalance: after }) => ({
    ...changeOf("rebalance", before?.state, after?.state),
    ...changeOf("moved", before?.moved, after?.moved),
  }),
};

/** Starts or stops a service's rebalance. The duty moves the tasks. */
function startOrStop(
  tx: WriteTx,
  service: Service,
  { now }: ActionContext,
  { Stop: stop = false, Moves: moves }: TypeOf<typeof ARGUMENTS>,
): void {
  const { rebalance: last } = service;
  if (stop) {
    if (last?.state !== "moving") return;
    tx.update("service", { ...service, rebalance: { ...last, state: "stopped" } });
    return;
  }
  const obstacle = obstacleOf(tx, service);
  if (obstacle !== undefined) {
    refuse("", `${service.spec.Name}: ${obstacle}`, "FAILED_PRECONDITION");
  }
  const chosen = moves && parseMoves(tx, service, moves);
  const rebalance = newRebalance(now, chosen);
  tx.update("service", { ...service, rebalance });
}

/** Leaves out a move whose task or node is gone, because the client's plan may be a moment old. */
function parseMoves(tx: ReadTx, service: Service, moves: TypeOf<typeof MOVES>): ChosenMove[] {
  const named = new Set<string>();
  return moves.flatMap(({ TaskID = "", ToID = "" }, at): ChosenMove[] => {
    const task = tx.get("task", TaskID as TaskId);
    if (TaskID === "" || named.has(TaskID) || (task && task.serviceId !== service.id)) {
      const expected = `expected the id of a task of ${service.spec.Name}, each one once`;
      refuse(`Moves[${at}].TaskID`, `${show(TaskID)}: ${expected}`);
    }
    if (ToID === "" || ToID === task?.nodeId) {
      refuse(`Moves[${at}].ToID`, `${show(ToID)}: expected the id of another node than the task's`);
    }
    named.add(TaskID);
    const node = tx.get("node", ToID as NodeId);
    return task && node ? [{ taskId: task.id, nodeId: node.id }] : [];
  });
}
