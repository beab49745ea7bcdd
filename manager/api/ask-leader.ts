/** Has the leader run a cluster action (action.ts) for a route. */

import type { Warned } from "../../shared/contract/common.ts";
import { parseJson } from "../../shared/util/document.ts";
import type { GatewayPorts } from "./ports.ts";
import type { ClusterActionRequest } from "./requests.ts";
import { type Handler, idOf, type JsonAnswer, json, write } from "./route.ts";

/** For an action that answers with a document, whose type it declares: `AnsweringAction<Answer>`. */
export async function askLeader<Answer>(
  { control }: GatewayPorts,
  request: ClusterActionRequest,
  signal: AbortSignal,
): Promise<Answer> {
  return parseJson((await write(control.actOnCluster(request, signal))).answerJson) as Answer;
}

/** Gives the action the path's `id` and the body, and answers with its document. */
export function asking<Answer>(action: string): Handler<JsonAnswer<Answer>, never> {
  return async (request, ports) => {
    const asked = { action, subject: idOf(request), argumentsJson: request.body };
    return json(await askLeader<Answer>(ports, asked, request.signal));
  };
}

/** Gives the action the body, and answers with its warnings. */
export function acting(action: string): Handler<JsonAnswer<Warned>, never> {
  return async ({ body, signal }, { control }) => {
    const { warnings } = await write(control.actOnCluster({ action, argumentsJson: body }, signal));
    return json({ Warnings: warnings });
  };
}
