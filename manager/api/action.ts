/** Actions are the writes that Docker's API lacks. The leader parses and runs them. */

import type { Service } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { conform, parseJson, refuse, type Shape } from "../../shared/util/document.ts";
import type { Review } from "../judge/review.ts";
import type { WriteTx } from "../store/types.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import type { ManagerFeature } from "./feature.ts";

export interface ActionContext {
  readonly now: Instant;
  /** The client that sent the request. The service's history records it. */
  readonly client: string;
  readonly features: readonly ManagerFeature[];
  readonly views: ViewReader;
  readonly review: Review;
}

// biome-ignore lint/suspicious/noConfusingVoidType: most actions return nothing
type Warnings = readonly string[] | void;

/** Runs an action on the stored service. It throws a ClusterError to refuse the action. */
export type ServiceAct = (tx: WriteTx, service: Service, context: ActionContext) => Warnings;
/** Parses the arguments of an action on one service. */
export type ServiceAction = (document: unknown) => ServiceAct;

export interface ClusterActionContext extends ActionContext, MemoryOption {
  /** The name in the route's path, such as a stack's. Empty if the path has none. */
  readonly subject: string;
  readonly newId: () => string;
  /** Reads this machine's networks (CIDR), which new networks avoid. It asks the kernel each time. */
  readonly hostNetworks: () => readonly string[];
}

/**
 * Runs an action, and returns warnings for the client or a document for the route. It throws a
 * ClusterError to refuse.
 */
export type ClusterAct<Result = readonly string[] | { readonly answer: object }> = (
  tx: WriteTx,
  now: Instant,
  context: ClusterActionContext,
) => Result;
/** Parses the arguments of an action that concerns no single service. */
export type ClusterAction = (document: unknown) => ClusterAct;
/** An action whose document a route passes on, so that the contract describes it. */
export type AnsweringAction<Answer> = (
  document: unknown,
) => ClusterAct<{ readonly answer: Answer }>;

/** Makes an action whose arguments have this shape. */
export function serviceAction<Arguments>(
  shape: Shape<Arguments>,
  act: (tx: WriteTx, service: Service, context: ActionContext, given: Arguments) => Warnings,
): ServiceAction {
  return (document) => {
    const given = conform(document, shape, "");
    return (tx, service, context) => act(tx, service, context, given);
  };
}

/** Finds the request's action in the tables, and parses its arguments. */
export function parseAction<Act>(
  tables: readonly Readonly<Record<string, (document: unknown) => Act>>[],
  { action, argumentsJson }: { readonly action: string; readonly argumentsJson: Uint8Array },
): Act {
  const actions = new Map(tables.flatMap((table) => Object.entries(table)));
  const parse = actions.get(action);
  if (parse === undefined) {
    const known = [...actions.keys()].join(", ");
    refuse("action", `${action.slice(0, 40)}: expected one of ${known}`, "NOT_FOUND", {
      kind: "unknown-call",
    });
  }
  return parse(argumentsJson.length === 0 ? {} : parseJson(argumentsJson));
}
