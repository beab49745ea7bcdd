/** Answers which tasks a rebalance would move, and how far the last rebalances got. */
import type { Service } from "../../../shared/domain/objects.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import type { RebalancedService } from "../../../shared/features/rebalance/rebalance-report.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { timestamp } from "../../api/json.ts";
import { lookUp } from "../../api/lookup.ts";
import { type HandlerOf, json, type Route, read } from "../../api/route.ts";
import { modeOf } from "../../orchestrator/policy.ts";
import type { ReadTx } from "../../store/types.ts";
import { planRebalance, whyUnmoved } from "./rebalance-plan.ts";

/** Bounds the size of an answer. The next request shows the remaining moves. */
const MAX_MOVES = 10_000;

/** `service=NAME` may repeat. Without it, the answer covers all replicated services. */
const planMoves: HandlerOf<"GET /skep/v1/rebalance"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const names = request.query.getAll("service");
    const named = names.map((name) => lookUp(tx, "service", name));
    const replicated = (): readonly Service[] =>
      [...tx.all("service")].filter(({ spec }) => modeOf(spec) === "replicated");
    const services = named.length > 0 ? named : replicated();
    const reasons = new Map(services.map((one) => [one, whyUnmoved(tx, one, named.length > 0)]));
    const free = services.filter((service) => reasons.get(service) === undefined);
    const moves = planRebalance(tx, free, MAX_MOVES, request.now);
    return json({
      Moves: moves.map(({ service, task, to }) => ({
        Task: slotName(task),
        TaskID: task.id,
        ServiceID: service.id,
        From: nodeName(tx, task.nodeId),
        To: nodeName(tx, to.id),
        ToID: to.id,
      })),
      Services: services.map((service) => renderService(service, reasons.get(service))),
    });
  });

function renderService(
  { id, spec, rebalance }: Service,
  reason: string | undefined,
): RebalancedService {
  return {
    ID: id,
    Name: spec.Name ?? "",
    ...(reason !== undefined && { StaysBecause: reason }),
    ...(rebalance !== undefined && {
      Rebalance: {
        State: rebalance.state,
        StartedAt: timestamp(rebalance.startedMs),
        Moved: rebalance.moved,
        Message: rebalance.message,
      },
    }),
  };
}

function nodeName(tx: ReadTx, id: NodeId): string {
  return tx.get("node", id)?.description?.hostname ?? id;
}

export const REBALANCE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/rebalance",
    // The moves depend on the tasks of all stacks.
    access: "admin",
    handler: planMoves,
    plan: true,
    about: "Lists the tasks that a rebalance would move (`skep rebalance --dry-run`).",
  },
];
