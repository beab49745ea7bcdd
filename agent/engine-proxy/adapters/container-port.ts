/** Connects a client to a port of a container of this node's engine, and lists the open ports. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { ClusterError } from "../../../shared/util/errors.ts";
import { sendJson } from "../../http/messages-driver.ts";
import { forwardToPort } from "../../http/task-port/forward-driver.ts";
import { seesProcess, tcpPortsOf } from "../../sockets/listening-driver.ts";
import { engineOf, type ProxyParts } from "./exchange.ts";

interface Inspected {
  readonly Id?: string;
  readonly State?: { readonly Pid?: number };
}

export async function forwardToContainer(
  parts: ProxyParts,
  name: string,
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  await forwardToPort(incoming, socket, head, await pidOf(parts, name));
}

/** Answers `GET /containers/NAME/listening`, like `{"80/tcp": ["0.0.0.0"]}`. */
export async function answerListening(
  parts: ProxyParts,
  name: string,
  response: ServerResponse,
): Promise<void> {
  sendJson(response, Object.fromEntries(await tcpPortsOf(await pidOf(parts, name))));
}

async function pidOf(parts: ProxyParts, name: string): Promise<number> {
  const { engine } = await engineOf(parts);
  const target = `/containers/${encodeURIComponent(name)}/json`;
  const { status, value } = await engine.json({ method: "GET", target, signal: parts.closed });
  const { Id: id, State: { Pid: pid = 0 } = {} } = Object(value) as Inspected;
  if (status !== 200 || id === undefined) {
    throw new ClusterError("NOT_FOUND", `No such container: ${name}`);
  }
  if (pid === 0) throw new ClusterError("ABORTED", `container ${name} is not running`);
  if (!(await seesProcess(pid, id))) {
    const message = `skepd does not see the processes of ${name}: it must run on the engine's machine`;
    throw new ClusterError("FAILED_PRECONDITION", message);
  }
  return pid;
}
