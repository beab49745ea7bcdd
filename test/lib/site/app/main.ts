/**
 * The server in `SITE_IMAGE`; ../README.md lists its paths and variables. It ends at once on
 * SIGTERM, as most applications do, so only a proxy that drains it saves its open requests.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";
import { type Echo, GRPC_PORT, SITE_PORT } from "./echo.ts";

const { VERSION = "", LISTEN_AFTER_MS = "0", KEEP_ALIVE_MS = "5000" } = process.env;
const { FAILS = "0", FAILING_PATH = "/", FAILING_STATUS = "500" } = process.env;
const TASK = hostname();

let isHealthy = true;
let failingShare = Number(FAILS);

async function echo(request: IncomingMessage): Promise<Echo> {
  const hash = createHash("sha256");
  let bytes = 0;
  for await (const chunk of request) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  const { method = "", url = "", headersDistinct: headers } = request;
  return { task: TASK, version: VERSION, method, url, headers, bytes, sha256: hash.digest("hex") };
}

function burn(ms: number): void {
  const usedMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
  const end = usedMs() + ms;
  while (usedMs() < end);
}

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const query = new URLSearchParams(request.url?.split("?")[1]);
  const number = (name: string): number => Number(query.get(name) ?? 0);
  if (query.has("healthy")) isHealthy = query.get("healthy") === "yes";
  if (query.has("crash")) process.exit(1);
  if (query.has("duplex")) return void request.pipe(response);
  const body = `${JSON.stringify(await echo(request))}\n`;
  response.setHeader("Content-Type", "application/json");
  response.statusCode = number("status") || (request.url === "/health" && !isHealthy ? 503 : 200);
  if (query.has("fails")) failingShare = number("fails");
  const mayFail = request.url !== "/health" && request.url?.startsWith(FAILING_PATH);
  if (mayFail && Math.random() < failingShare) {
    response.statusCode = Number(FAILING_STATUS);
    if (FAILING_STATUS === "503") response.setHeader("Retry-After", 60);
  }
  if (query.has("retry-after")) response.setHeader("Retry-After", number("retry-after"));
  for (let at = 0; at < number("headers"); at++) response.setHeader(`x-${at}`, "~".repeat(160));
  if (query.has("burn")) burn(number("burn"));
  for (let part = 0; part < number("parts"); part++) {
    response.write("\n");
    await sleep(number("wait"));
  }
  if (query.has("wait") && !query.has("parts")) await sleep(number("wait"));
  response.end(query.has("bytes") ? Buffer.alloc(number("bytes"), ".") : body);
}

/** Every gRPC method returns the messages that it gets, one by one. */
async function echoMessages(stream: ServerHttp2Stream): Promise<void> {
  const headers = { ":status": 200, "content-type": "application/grpc", task: TASK };
  stream.respond(headers, { waitForTrailers: true });
  stream.pipe(stream);
  await once(stream, "wantTrailers");
  stream.sendTrailers({ "grpc-status": "0" });
}

const web = createServer({ maxHeaderSize: 64 << 10 }, (request, response) => {
  answer(request, response).catch(() => response.destroy());
});
web.keepAliveTimeout = Number(KEEP_ALIVE_MS);
new WebSocketServer({ server: web }).on("connection", (socket) => {
  socket.on("message", (message) => socket.send(`${TASK} ${message}`));
  socket.on("error", () => socket.terminate());
});
const grpc = createHttp2Server().on("stream", (stream: ServerHttp2Stream) => {
  echoMessages(stream).catch(() => stream.destroy());
});

// The first process of a container ignores signals that have no handler.
process.on("SIGTERM", () => process.exit(0));
setTimeout(() => {
  web.listen(SITE_PORT, "::");
  grpc.listen(GRPC_PORT, "::");
}, Number(LISTEN_AFTER_MS));
