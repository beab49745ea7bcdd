/** Spreads running replicas over nodes that joined or came back. */
import { boolean, object, refuse } from "../../shared/document.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { type ActionContext, serviceAction } from "../api/action.ts";
import { changeOf } from "../api/event.ts";
import type { ManagerFeature } from "../feature.ts";
import type { WriteTx } from "../store/types.ts";
import { REBALANCE_LABEL } from "./labels.ts";
import { RebalanceLoop } from "./rebalance-loop.ts";
import { newRebalance, obstacleOf } from "./rebalance-plan.ts";
import { REBALANCE_ROUTES } from "./routes.ts";

export const REBALANCE: ManagerFeature = {
  labels: [REBALANCE_LABEL],
  duty: (ports, signal) => new RebalanceLoop(ports).start(signal),
  routes: REBALANCE_ROUTES,
  serviceActions: { rebalance: serviceAction(object({ Stop: boolean }), startOrStop) },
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
  { Stop: stop = false }: { readonly Stop?: boolean },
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
  tx.update("service", { ...service, rebalance: newRebalance(now) });
}
