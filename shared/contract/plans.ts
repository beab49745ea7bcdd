/** The routes that try a change, or a node's loss, on a copy of the cluster. */
import type { PlanReport } from "../domain/api/plan-report.ts";
import type { Indispensable, LossReport } from "../features/plan/loss.ts";
import type { Created } from "./common.ts";
import type { Bytes, Empty } from "./media.ts";

/** The route in the rest of the path decides on the query, the body, the answer and the status. */
interface PlannedCall {
  answer: object | Empty | Bytes<"text/plain">;
  status: 200 | 201 | 204;
}

export interface PlanRoutes {
  "POST /skep/v1/plans": { answer: Created; status: 201 };
  "GET /skep/v1/plans/:id": {
    query: {
      /** Shows the values of variables, commands and other fields that may hold a password. */
      values?: boolean;
    };
    answer: PlanReport;
  };
  "DELETE /skep/v1/plans/:id": { answer: Empty; status: 204 };
  "GET /skep/v1/plans/:id/docker/*": PlannedCall;
  "POST /skep/v1/plans/:id/docker/*": PlannedCall & { body: object };
  "PUT /skep/v1/plans/:id/docker/*": PlannedCall & { body: object };
  "DELETE /skep/v1/plans/:id/docker/*": PlannedCall;

  "GET /skep/v1/nodes/:id/loss": { answer: LossReport };
  "GET /skep/v1/indispensable-nodes": { answer: Indispensable };
}
