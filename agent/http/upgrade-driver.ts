/**
 * Forwards connections that stop being HTTP: attach, exec, BuildKit's session. Either end may stop
 * sending before the other.
 */
import { type IncomingMessage, STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";
import { DirectStream } from "../../shared/node/direct-streams/direct-stream.ts";
import { pipeBytes } from "../../shared/node/direct-streams/pipe-bytes.ts";
import { ByteStream } from "../../shared/node/grpc/byte-stream.ts";
import { whenClosed } from "../../shared/node/owned/when-closed.ts";
import { endToEnd } from "./forward-driver.ts";
import { readUpgradeBody } from "./upgrade-body-driver.ts";
import type { Upstream } from "./upstream-driver.ts";

/** Resolves when the connection is a pipe, or was refused. */
export async function forwardUpgrade(
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  upstream: Upstream,
  target: string,
): Promise<void> {
  const body = await readUpgradeBody(incoming);
  const gone = new AbortController();
  whenClosed(socket, () => gone.abort());
  const { answer, socket: engine } = await upstream.upgrade({
    method: incoming.method ?? "POST",
    target,
    headers: { ...endToEnd(incoming), upgrade: incoming.headers.upgrade ?? "tcp" },
    body,
    signal: gone.signal,
  });
  if (engine === undefined) return passRefusalOn(answer, socket);
  socket.write(headOf(answer));
  // An engine resets the connection of a command that has left input unread. To another node, that
  // must not look like a failure of the network.
  join(socket, engine, head, socket instanceof DirectStream || socket instanceof ByteStream);
}

/**
 * Passes bytes both ways. Each side may end its half, and an error closes both.
 *
 * @param mayReset an error of `engine` only ends its output. The caller listens for that error.
 */
export function join(client: Duplex, engine: Duplex, fromClient: Buffer, mayReset = false): void {
  // A client that has left already emits no further event.
  if (client.destroyed) return void engine.destroy();
  if (fromClient.length > 0) engine.write(fromClient);
  pipeBytes(client, engine);
  pipeBytes(engine, client);
  const drop = (): void => {
    client.destroy();
    engine.destroy();
  };
  client.once("error", drop);
  if (!mayReset) engine.once("error", drop);
  engine.once("close", () => {
    client.end();
    // The socket must be read, or Node would never notice that the client has closed it.
    client.resume();
  });
  client.once("close", drop);
}

async function passRefusalOn(answer: IncomingMessage, socket: Duplex): Promise<void> {
  // Unread input would hide the client's end, and the socket would stay open for ever.
  socket.resume();
  socket.write(headOf(answer, ["Connection", "close"]));
  for await (const part of answer) socket.write(part);
  socket.end();
}

function headOf(answer: IncomingMessage, extra: readonly string[] = []): string {
  const status = answer.statusCode ?? 502;
  const lines = [`HTTP/1.1 ${status} ${answer.statusMessage || (STATUS_CODES[status] ?? "")}`];
  const raw = [...answer.rawHeaders, ...extra];
  const upgraded = status === 101;
  for (let i = 0; i + 1 < raw.length; i += 2) {
    const name = raw[i] ?? "";
    const lower = name.toLowerCase();
    // A refusal has no chunks and closes the connection.
    if (!upgraded && lower === "transfer-encoding") continue;
    if (!upgraded && lower === "connection" && i < answer.rawHeaders.length) continue;
    lines.push(`${name}: ${raw[i + 1]}`);
  }
  return `${lines.join("\r\n")}\r\n\r\n`;
}
