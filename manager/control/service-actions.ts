/**
 * What the core can do with a service beyond Docker's API: `POST /skep/v1/services/NAME/ACTION`,
 * with the arguments as a JSON object. Features add their own actions.
 */

import { object, uint64 } from "../../shared/util/document.ts";
import { type ServiceAction, serviceAction } from "../api/action.ts";
import {
  abortUpdate,
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  returnToVersion,
} from "./update-actions.ts";

export const SERVICE_ACTIONS: Readonly<Record<string, ServiceAction>> = {
  "promote-update": serviceAction(object({}), promoteUpdate),
  "pause-update": serviceAction(object({}), pauseUpdate),
  "resume-update": serviceAction(object({}), resumeUpdate),
  "abort-update": serviceAction(object({}), abortUpdate),
  rollback: serviceAction(object({ To: uint64 }), returnToVersion),
};
