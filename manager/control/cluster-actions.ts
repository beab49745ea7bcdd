/** The leader's writes that Docker's API lacks and that concern no single service. */
import type { skep } from "../../proto/messages.ts";
import type { Instant } from "../../shared/clock.ts";
import { parseJson, refuse } from "../../shared/document.ts";
import type { WriteTx } from "../store/types.ts";
import { setTaskLimit } from "../task-limit/limit-writes.ts";
import { forgetVolumes, setVolumePolicy } from "../volumes/actions.ts";
import type { DecodedRequest } from "./requests.ts";

export type ClusterActionRequest = DecodedRequest<skep.v1.ClusterActionRequest.$Properties>;

/** Throws a ClusterError to refuse. @returns warnings for the caller */
type Act = (tx: WriteTx, now: Instant) => readonly string[];
/** Parses an action's arguments. */
export type ClusterAction = (document: unknown) => Act;

const ACTIONS: ReadonlyMap<string, ClusterAction> = new Map<string, ClusterAction>([
  ["task-limit", setTaskLimit],
  ["forget-volumes", forgetVolumes],
  ["set-volume-policy", setVolumePolicy],
]);

export function parseClusterAction({ action, argumentsJson }: ClusterActionRequest): Act {
  const parse = ACTIONS.get(action);
  if (parse === undefined) {
    const known = [...ACTIONS.keys()].join(", ");
    refuse("action", `${action.slice(0, 40)}: expected one of ${known}`, "NOT_FOUND");
  }
  return parse(argumentsJson.length === 0 ? {} : parseJson(argumentsJson));
}
