/** Clients of a test's edge. None repeats a request. */
import { once } from "node:events";
import { request as plainRequest } from "node:http";
import { connect } from "node:http2";
import { Agent, request as tlsRequest } from "node:https";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { TestEdge } from "./test-edge.ts";

function begin({ ports }: TestEdge, address: string, { headers, ...options } = {}) {
  const [, scheme, host, path = "/"] = /^(?:(http):\/\/)?([^/]+)(\/.*)?$/.exec(address);
  return (scheme ? plainRequest : tlsRequest)({
    host: "127.0.0.1",
    port: scheme ? ports.http : ports.https,
    servername: host.split(":")[0],
    path,
    headers: { host, ...headers },
    rejectUnauthorized: false,
    agent: false,
    maxHeaderSize: 1 << 20,
    ...options,
  });
}

/** @param address is like `shop.test/path` for HTTPS, or begins with `http://` */
export async function visit(
  edge: TestEdge,
  address: string,
  { body, patienceMs, ...options } = {},
) {
  const request = begin(edge, address, options).end(body);
  if (patienceMs) request.once("finish", () => setTimeout(() => request.destroy(), patienceMs));
  const [response] = await once(request, "response");
  const peer = response.socket.getPeerX509Certificate?.();
  const { statusCode: status, headers } = response;
  const answer = await text(response);
  const seen = answer.startsWith("{") ? JSON.parse(answer) : undefined;
  return { status, headers, body: answer, seen, task: seen?.task, certificate: peer?.toString() };
}

/** Returns a function that sends a word through the WebSocket, and resolves with what comes back. */
export async function webSocket(edge: TestEdge, address: string) {
  const headers = {
    connection: "upgrade",
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
  };
  const [, socket] = await once(begin(edge, address, { headers }).end(), "upgrade");
  onTestFinished(() => void socket.destroy());
  const words = socket.setEncoding("utf8")[Symbol.asyncIterator]();
  const say = async (word: string) => {
    socket.write(word);
    return (await words.next()).value;
  };
  return Object.assign(say, { close: () => socket.end() });
}

export function h2Session({ ports }: TestEdge) {
  const session = connect(`https://127.0.0.1:${ports.https}`, {
    rejectUnauthorized: false,
    maxHeaderListPairs: 1_000,
  });
  onTestFinished(() => session.destroy());
  return session;
}

export function keptConnection(): Agent {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  return agent;
}

/** Sends POSTs on kept and on new connections while `work` runs. */
export async function underPosts(edge: TestEdge, address: string, work: () => Promise<void>) {
  const failures: string[] = [];
  let answers = 0;
  let isOver = false;
  const agents = [keptConnection(), keptConnection(), false];
  const clients = agents.map(async (agent) => {
    while (!isOver) {
      const outcome = await visit(edge, address, { method: "POST", body: "x", agent }).then(
        ({ status }) => String(status),
        String,
      );
      if (outcome === "200") answers++;
      else failures.push(outcome);
    }
  });
  try {
    await work();
    const before = answers;
    await edge.until("more POSTs are answered", () => answers > before + 10 || failures.length > 0);
  } finally {
    isOver = true;
    await Promise.all(clients);
    for (const agent of agents) if (agent) agent.destroy();
  }
  return failures;
}
