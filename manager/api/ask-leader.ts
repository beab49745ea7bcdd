/** Has the leader run a cluster action (action.ts) for a route. */

import type { Warned } from "../../shared/contract/common.ts";
import { parseJson } from "../../shared/util/document.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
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

/** The leader waits 8 s for the pull in each attempt, so these take ten minutes. */
const MAX_PULL_ATTEMPTS = 75;

/** Repeats a write while it needs an image that a node is pulling or reading. Such a write has stored nothing. */
export async function writeAfterPull<R>(send: () => Promise<R>): Promise<R> {
  for (let attempt = 1; attempt < MAX_PULL_ATTEMPTS; attempt++) {
    try {
      return await send();
    } catch (error) {
      if (!isBecause(error, "pull-under-way")) throw error;
    }
  }
  return send();
}
