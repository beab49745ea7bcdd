/**
 * What the core can do with a service beyond Docker's API: `POST /skep/v1/services/NAME/ACTION`,
 * with the arguments as a JSON object. Features add their own actions.
 */

import { conform, object, refuse, uint64 } from "../../shared/util/document.ts";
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

const SEEN = object({ Seen: uint64 });

/** Makes each of the actions refuse a service that no longer has the version in `Seen`. */
export function onSeenVersion(
  actions: Readonly<Record<string, ServiceAction>>,
): Readonly<Record<string, ServiceAction>> {
  const checked =
    (action: ServiceAction): ServiceAction =>
    (document) => {
      const act = action(document);
      const { Seen: seen } = conform(document, SEEN, "");
      return (tx, service, context) => {
        const { spec, specVersion } = service;
        if (seen !== undefined && seen !== specVersion) {
          const message = `${spec.Name} has version ${specVersion} now, not version ${seen}`;
          refuse("", message, "FAILED_PRECONDITION", { kind: "out-of-sequence" });
        }
        return act(tx, service, context);
      };
    };
  return Object.fromEntries(Object.entries(actions).map(([name, one]) => [name, checked(one)]));
}
