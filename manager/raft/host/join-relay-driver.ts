/**
 * Lets the main thread make the raft thread's calls of Join. They are rare, and grpc-js would cost
 * the raft thread megabytes.
 */
import { once } from "node:events";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { ClusterError } from "../../../shared/util/errors.ts";
import { toWireError, type WireError } from "../loop-protocol.ts";
import type { CallJoin, JoinCall } from "../peers/adapters/join-client.ts";
import type { JoinResponse } from "../peers/transport.ts";

export interface RelayedJoin {
  readonly kind: "call-join";
  readonly call: JoinCall;
  /** Takes one `Answer`. */
  readonly reply: MessagePort;
}

type Answer = { readonly response: JoinResponse } | { readonly error: WireError };

/** In the raft thread. The call's own timeout bounds the wait. */
export function joinThrough(parent: MessagePort): CallJoin {
  return async (call) => {
    const { port1: answers, port2: reply } = new MessageChannel();
    parent.postMessage({ kind: "call-join", call, reply } satisfies RelayedJoin, [reply]);
    const [answer] = (await once(answers, "message")) as [Answer];
    answers.close();
    if ("response" in answer) return answer.response;
    const { code, message, leaderAddr, reason } = answer.error;
    throw new ClusterError(code, message, { leaderAddr, reason });
  };
}

/** In the main thread. Never rejects. */
export async function answerJoin({ call, reply }: RelayedJoin, callJoin: CallJoin): Promise<void> {
  const answer: Answer = await callJoin(call).then(
    (response) => ({ response }),
    (error: unknown) => ({ error: toWireError(error) }),
  );
  reply.postMessage(answer);
}
