/**
 * Sends calls on a task's container to the task's node, through the local manager. A container of
 * this node's engine comes first.
 */

import type { ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { formatApiVersion } from "../../../shared/domain/api/docker-api.ts";
import {
  type ContainerCall,
  containerCallOf,
  execIdOf,
  pathAtEngine,
  taskMeantBy,
} from "../../engine/container-calls.ts";
import { endToEnd, forward, relayJson } from "../../http/forward-driver.ts";
import { readDocument } from "../../http/messages-driver.ts";
import { openNodeStream } from "../../http/node-stream-driver.ts";
import { forwardUpgrade } from "../../http/upgrade-driver.ts";
import { Upstream } from "../../http/upstream-driver.ts";
import { requireUncutExec, watchExec } from "./cut-execs.ts";
import { type Exchange, engineOf, type ProxyParts } from "./exchange.ts";

interface RemoteTask {
  readonly call: ContainerCall;
  /** As the client named it. */
  readonly name: string;
  readonly taskId: string;
  readonly upstream: Upstream;
  /** What `upstream` uses. */
  readonly socket: Duplex;
  /** Path and query at the node. */
  readonly target: string;
}

type Asked = Pick<Exchange, "incoming" | "target" | "signal">;

/** @returns false when the call is not about a container of another node */
export async function answerRemoteCall(parts: ProxyParts, exchange: Exchange): Promise<boolean> {
  const task = await findRemoteTask(parts, exchange);
  if (task === undefined) return false;
  const { incoming, response, signal } = exchange;
  const { call, taskId, upstream, target } = task;
  endWith(response, task);
  if (call.action !== "exec") {
    logCall(parts, task);
    await forward(incoming, response, upstream, target, { signal });
    return true;
  }
  const { bytes: body, document } = await readDocument(incoming);
  const { Cmd: command } = Object(document) as { readonly Cmd?: unknown };
  // The arguments may hold a password.
  logCall(parts, task, Array.isArray(command) ? String(command[0]) : undefined);
  const headers = { ...endToEnd(incoming), "content-length": body.length };
  const answer = await upstream.json({ method: "POST", target, headers, body, signal });
  const { Id: id } = Object(answer.value) as { readonly Id?: unknown };
  const value = typeof id === "string" ? { Id: execIdOf(id, taskId) } : answer.value;
  relayJson(response, { ...answer, value });
  return true;
}

/** Resolves with the node's answer to an inspect, or with undefined if no task is meant. */
export async function inspectRemoteTask(
  parts: ProxyParts,
  exchange: Exchange,
): Promise<Awaited<ReturnType<Upstream["json"]>> | undefined> {
  const task = await findRemoteTask(parts, exchange);
  if (task === undefined) return undefined;
  endWith(exchange.response, task);
  return task.upstream.json({ method: "GET", target: task.target, signal: exchange.signal });
}

/** Like `answerRemoteCall`, for the calls whose connections become byte streams. */
export async function upgradeRemoteCall(
  parts: ProxyParts,
  asked: Asked,
  socket: Duplex,
  head: Buffer,
): Promise<boolean> {
  const task = await findRemoteTask(parts, asked);
  if (task === undefined) return false;
  endWith(socket, task);
  if (task.call.kind === "exec") watchExec(task.call.id, socket, task.socket);
  logCall(parts, task);
  await forwardUpgrade(asked.incoming, socket, head, task.upstream, task.target);
  return true;
}

/** A client that leaves, or whose body is refused, never uses the connection to the node. */
function endWith(client: ServerResponse | Duplex, { socket }: RemoteTask): void {
  client.once("close", () => socket.destroy());
  if (client.destroyed) socket.destroy();
}

async function findRemoteTask(parts: ProxyParts, asked: Asked): Promise<RemoteTask | undefined> {
  const { target, signal } = asked;
  const call = containerCallOf(target.path);
  if (call === undefined) return undefined;
  const name = taskMeantBy(call);
  if (name === undefined || !parts.reachesTasks || !parts.life.status().controlAvailable) {
    return undefined;
  }
  if (call.kind === "container" && (await isLocal(parts, name, signal))) return undefined;
  // What has cut the stream may also keep the node from answering now.
  if (call.kind === "exec") requireUncutExec(call.id);
  // `docker inspect TASK` first looks for a container, and must then find the task.
  const isInspect = call.kind === "container" && call.action === "json";
  const asksFor = { container: name, "task-ids": isInspect ? "0" : "1" };
  const found = await openNodeStream(parts.life, asksFor, signal);
  if (found === undefined) return undefined;
  const { socket, taskId } = found;
  const upstream = new Upstream({ kind: "open", socket }, `the node of ${name}`);
  const path = pathAtEngine(target.path, call, taskId);
  const version = target.version === undefined ? "" : `/v${formatApiVersion(target.version)}`;
  return { call, name, taskId, upstream, socket, target: `${version}${path}${target.query}` };
}

async function isLocal(parts: ProxyParts, name: string, signal: AbortSignal): Promise<boolean> {
  if (parts.engineUpstream === undefined) return false;
  const { engine } = await engineOf(parts);
  const target = `/containers/${encodeURIComponent(name)}/json`;
  return (await engine.json({ method: "GET", target, signal })).status === 200;
}

/** Programs repeat these calls, which change nothing. `start` begins an exec that is already logged. */
const FREQUENT: ReadonlySet<string> = new Set(["json", "resize", "start", "stats", "top", "wait"]);

function logCall(
  parts: ProxyParts,
  { call: { action }, name: container, taskId }: RemoteTask,
  command?: string,
): void {
  const client = parts.caller.name;
  const level = FREQUENT.has(action) ? "debug" : "info";
  const fields = { client, action, container, task: taskId, ...(command && { command }) };
  parts.logger[level](fields, "a client connects to a task on another node");
}
