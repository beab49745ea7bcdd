/**
 * Answers a limited caller's calls on a container. The manager says which task is meant and whether
 * the caller may use it. The call then goes through the manager to that task's node, also if that
 * is this node, so no name of the caller's ever reaches an engine.
 */

import type { IncomingMessage } from "node:http";
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import type { VersionedPath } from "../../../shared/domain/api/docker-api.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { AccessRole } from "../../../shared/domain/objects.ts";
import { TASKS_PATH } from "../../../shared/features/access/api.ts";
import { refuse } from "../../../shared/util/document.ts";
import { execIdOf } from "../../engine/container-calls.ts";
import type { Exchange, ProxyParts, Upgrade } from "../../engine-proxy/adapters/exchange.ts";
import { callManager } from "../../engine-proxy/adapters/manager-call.ts";
import {
  answerRemoteCall,
  inspectRemoteTask,
  upgradeRemoteCall,
} from "../../engine-proxy/adapters/remote-tasks.ts";
import { relayJson } from "../../http/forward-driver.ts";
import { keepBody, readDocument } from "../../http/messages-driver.ts";
import { deny } from "./deny-driver.ts";
import { queryFor, type TaskCall, unprivilegedExec, visibleContainer } from "./task-calls.ts";

const MAX_PROGRAM = 200;

export async function answerTaskCall(
  parts: ProxyParts,
  exchange: Exchange,
  call: TaskCall,
  role: AccessRole,
): Promise<void> {
  const { incoming, response } = exchange;
  const program = call.use === "exec" ? await rewriteExec(parts, incoming) : "";
  const found = await targetAtTask(parts, exchange, call, program);
  const target = { ...found, query: queryFor(role, found.query) };
  const atTask = { ...exchange, target, query: new URLSearchParams(target.query) };
  if (!isInspect(call)) {
    if (!(await answerRemoteCall(withoutEngine(parts), atTask))) refuseGone(call);
    return;
  }
  const answer = (await inspectRemoteTask(withoutEngine(parts), atTask)) ?? refuseGone(call);
  const value = answer.status === 200 ? visibleContainer(answer.value, role) : answer.value;
  relayJson(response, { ...answer, value });
}

export async function upgradeTaskCall(
  parts: ProxyParts,
  { incoming, target: asked, socket, head }: Upgrade,
  call: TaskCall,
): Promise<void> {
  const { closed: signal } = parts;
  const target = await targetAtTask(parts, { target: asked, signal }, call);
  const atTask = { incoming, target, signal };
  if (!(await upgradeRemoteCall(withoutEngine(parts), atTask, socket, head))) refuseGone(call);
}

/** Replaces the request's body with what was checked, and returns the exec's program. */
async function rewriteExec(parts: ProxyParts, incoming: IncomingMessage): Promise<string> {
  const exec = unprivilegedExec((await readDocument(incoming)).document);
  if (exec === undefined) deny(parts, "exec", "Privileged: true needs the role admin");
  keepBody(incoming, jsonBytes(exec));
  return exec.Cmd?.[0]?.slice(0, MAX_PROGRAM) ?? "";
}

/** Returns the target with the task's whole name, which ends in its id and can mean no other. */
async function targetAtTask(
  parts: ProxyParts,
  { target, signal }: Pick<Exchange, "target" | "signal">,
  call: TaskCall,
  program = "",
): Promise<VersionedPath> {
  const name = nameIn(call) || refuseGone(call);
  // `docker inspect TASK` first looks for a container, and must then find the task.
  const query = new URLSearchParams({
    use: call.use,
    "task-ids": isInspect(call) ? "0" : "1",
    program,
  });
  const { Name: task } = await callManager<{ readonly Name: string }>(parts, {
    path: `${TASKS_PATH}/${encodeURIComponent(name)}?${query}`,
    headers: callerHeaders(parts.caller),
    signal,
  });
  const stem = call.kind === "exec" ? `/exec/${execIdOf(call.id, task)}` : `/containers/${task}`;
  return { ...target, path: `${stem}/${call.action}`, query: call.dropsQuery ? "" : target.query };
}

/** Otherwise a container of this node's engine would come before a task of the same name. */
function withoutEngine(parts: ProxyParts): ProxyParts {
  return { ...parts, engineUpstream: undefined };
}

function isInspect({ kind, action }: TaskCall): boolean {
  return kind === "container" && action === "json";
}

function nameIn(call: TaskCall): string {
  return call.kind === "exec" ? call.task : call.name;
}

function refuseGone(call: TaskCall): never {
  const what = call.kind === "exec" ? `exec instance: ${call.id}` : `container: ${call.name}`;
  return refuse("", `No such ${what}`, "NOT_FOUND");
}
