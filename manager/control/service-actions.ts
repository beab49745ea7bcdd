/**
 * What the core can do with a service beyond Docker's API: `POST /skep/v1/services/NAME/ACTION`,
 * with the arguments as a JSON object. Features add their own actions.
 */

import type { Service } from "../../shared/domain/objects.ts";
import { object, uint64 } from "../../shared/util/document.ts";
import { type ActionContext, type ServiceAction, serviceAction } from "../api/action.ts";
import { restartedService } from "../orchestrator/next-spec.ts";
import type { WriteTx } from "../store/types.ts";
import { writeSpec } from "./service-writes.ts";
import {
  abortUpdate,
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  returnToVersion,
} from "./update-actions.ts";

export const SERVICE_ACTIONS: Readonly<Record<string, ServiceAction>> = {
  restart: serviceAction(object({}), restart),
  "promote-update": serviceAction(object({}), promoteUpdate),
  "pause-update": serviceAction(object({}), pauseUpdate),
  "resume-update": serviceAction(object({}), resumeUpdate),
  "abort-update": serviceAction(object({}), abortUpdate),
  rollback: serviceAction(object({ To: uint64 }), returnToVersion),
};

/** Replaces all tasks by the service's update rules, like `docker service update --force`. */
function restart(tx: WriteTx, service: Service, { now, client }: ActionContext): void {
  writeSpec(tx, restartedService(service, now, "restart"), client);
}
