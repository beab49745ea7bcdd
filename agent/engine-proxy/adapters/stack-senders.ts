/**
 * Tells the manager when a client has sent all of a stack's services. `docker stack deploy` uses one
 * connection: it lists the stack's services, writes each, and then leaves or follows their tasks.
 */
import type { Socket } from "node:net";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Exchange, ProxyParts } from "./exchange.ts";
import { callManager } from "./manager-call.ts";

interface Sender {
  readonly stack: string;
  hasWritten: boolean;
}

const LISTED_STACK = new RegExp(`"${RegExp.escape(STACK_LABEL)}=([\\w.-]+)"`);
const SERVICE_WRITE = /^\/services\/(?:create|[^/]+\/update)$/;

const senders = new WeakMap<Socket, Sender>();

/** Call this for each request. */
export function followStackSender(parts: ProxyParts, { incoming, target, query }: Exchange): void {
  const { socket, method } = incoming;
  const sender = senders.get(socket);
  if (method === "GET" && target.path === "/services") {
    const [, stack] = LISTED_STACK.exec(query.get("filters") ?? "") ?? [];
    if (stack === undefined || stack === sender?.stack) return;
    if (sender === undefined) socket.once("close", () => finish(parts, socket));
    senders.set(socket, { stack, hasWritten: false });
  }
  if (sender && method === "POST" && SERVICE_WRITE.test(target.path)) sender.hasWritten = true;
  if (target.path === "/tasks") finish(parts, socket);
}

function finish(parts: ProxyParts, socket: Socket): void {
  const sender = senders.get(socket);
  if (!sender?.hasWritten) return;
  sender.hasWritten = false;
  callManager(parts, {
    path: `/agent/stacks/${sender.stack}/sent`,
    headers: { ...AS_SKEPD, [AGENT_HEADER]: "1" },
    document: {},
    signal: parts.closed,
  }).catch((error: unknown) => {
    // The tasks then wait for their three seconds.
    parts.logger.debug({ error: messageOf(error) }, "could not report the end of a deploy");
  });
}
