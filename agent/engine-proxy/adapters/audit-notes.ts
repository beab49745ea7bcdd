/** Tells the manager's audit of the calls that skepd answers without the manager. */

import type { IncomingMessage } from "node:http";
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { type AgentNote, AUDIT_NOTE_PATH } from "../../../shared/features/audit/api.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { containerCallOf } from "../../engine/container-calls.ts";
import { readDocument } from "../../http/messages-driver.ts";
import type { ProxyParts } from "./exchange.ts";
import { callManager } from "./manager-call.ts";

const NOTE_TIMEOUT_MS = 10_000;

/** The calls that enter a container or disturb it, and the audit's word for each. */
const NOTED_CALLS: ReadonlyMap<string, string> = new Map([
  ["archive", "cp"],
  ...["exec", "attach", "forward", "export"].map((call) => [call, call] as const),
  ...["kill", "stop", "restart", "pause", "unpause"].map((call) => [call, call] as const),
]);

/** Notes an admin's call on a container of any node. Only a manager's skepd has an audit. */
export async function auditCall(
  parts: ProxyParts,
  incoming: IncomingMessage,
  path: string,
): Promise<void> {
  if (!parts.reachesTasks || !parts.life.status().controlAvailable) return;
  const note = await noteOfCall(incoming, path);
  if (note !== undefined) auditNote(parts, note);
}

async function noteOfCall(incoming: IncomingMessage, path: string): Promise<AgentNote | undefined> {
  const call = incoming.method === "HEAD" ? undefined : containerCallOf(path);
  const Action = call && NOTED_CALLS.get(call.action);
  if (call?.kind !== "container" || Action === undefined) return undefined;
  const note = { Action, Container: call.name };
  if (Action !== "exec" || incoming.headers.upgrade !== undefined) return note;
  // The engine refuses a body that is no JSON.
  const { document } = await readDocument(incoming).catch(() => ({ document: undefined }));
  const { Cmd: command } = Object(document) as { readonly Cmd?: unknown };
  // The arguments may hold a password.
  return Array.isArray(command) ? { ...note, Subject: String(command[0]) } : note;
}

/** Returns a handler for a failure that notes a refusal of the caller, and throws on. */
export function notingRefusal(parts: ProxyParts, Action: string): (error: unknown) => never {
  return (error) => {
    const isRefusal = error instanceof ClusterError && error.code === "PERMISSION_DENIED";
    if (isRefusal) auditNote(parts, { Action, Refusal: error.message });
    throw error;
  };
}

/** Nobody waits for the note, and the log has it if the manager does not. */
export function auditNote(parts: ProxyParts, note: AgentNote): void {
  const { caller } = parts;
  callManager(parts, {
    path: AUDIT_NOTE_PATH,
    headers: { ...callerHeaders(caller), [AGENT_HEADER]: "1" },
    document: note,
    signal: parts.closed,
    timeoutMs: NOTE_TIMEOUT_MS,
  }).catch((error: unknown) => {
    parts.logger.info({ caller, ...note, error: messageOf(error) }, "the audit lacks this call");
  });
}
