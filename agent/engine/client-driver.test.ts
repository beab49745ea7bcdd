import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { getEventListeners } from "node:events";
import { connect } from "node:net";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { EngineClient, EngineError, jsonLines } from "./client-driver.ts";
import { engine } from "./testing.ts";

const never = new AbortController().signal;

test("calls the negotiated version, and leaves no listener on a long-lived signal", async () => {
  const client = await engine((request, response) => response.end(JSON.stringify(request.url)));
  const { signal } = new AbortController();
  const query = { all: true, left: undefined };
  for (let round = 0; round < 20; round++) {
    expect(await client.call("GET", "/info", { query }, signal)).toBe("/v1.44/info?all=true");
  }
  await expect.poll(() => getEventListeners(signal, "abort").length).toBe(0);
});

test.each([
  [404, "NOT_FOUND"],
  [500, "UNKNOWN"],
])("reports the engine's message of a refusal with %d", async (status, code) => {
  const client = await engine((_, response) => {
    response.writeHead(status).end('{"message":"no such thing"}');
  });
  const refused = await client.call("GET", "/x", {}, never).catch((error: unknown) => error);
  expect(refused).toMatchObject({ message: "no such thing", status, code });
  expect(refused).toBeInstanceOf(EngineError);
  expect(await client.call("GET", "/x", { expected: [status] }, never)).toBeUndefined();
  await expect(client.stream("GET", "/x", {}, never)).rejects.toThrow("no such thing");
});

test.each(["\n", "OK\n"])("takes Podman's answer %j for a success", async (answer) => {
  const client = await engine((_, response) => response.end(answer));
  expect(await client.call("POST", "/networks/n/connect", {}, never)).toBeUndefined();
});

test("gives up on a silent engine, and when the signal aborts", async () => {
  const client = await engine(() => {});
  const late = client.call("GET", "/x", { timeoutMs: 50 }, never);
  await expect(late).rejects.toThrow("container engine: no answer to GET /v1.44/x");
  const abort = new AbortController();
  const aborted = client.call("GET", "/x", {}, abort.signal);
  setTimeout(() => abort.abort(new Error("not wanted")), 20);
  await expect(aborted).rejects.toThrow("not wanted");
});

/** Answers one ping, and then accepts no connections, like a machine that has lost its power. */
const DYING_ENGINE = `
  const { createServer } = require("node:http");
  const { parentPort } = require("node:worker_threads");
  const die = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10_000);
  const server = createServer((_, response) => {
    response.writeHead(200, { "Api-Version": "1.44", Connection: "close" }).end("OK", die);
  });
  const listening = () => parentPort.postMessage(server.address().port);
  server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, listening);
`;

test("gives up on a host that accepts no connection", async () => {
  const worker = new Worker(DYING_ENGINE, { eval: true });
  const port = await new Promise<number>((resolve) => worker.once("message", resolve));
  const client = new EngineClient(`tcp://127.0.0.1:${port}`);
  expect(await client.version(never)).toBe("1.44");
  // The kernel drops further connections once the backlog is full.
  const waiting = Array.from({ length: 4 }, () => connect(port, "127.0.0.1").on("error", () => {}));
  onTestFinished(async () => {
    for (const socket of waiting) socket.destroy();
    client.close();
    await worker.terminate();
  });
  const late = client.call("GET", "/x", { timeoutMs: 100 }, never);
  await expect(late).rejects.toThrow("container engine: no answer to GET /v1.44/x");
});

test("a call's timeout does not apply to the next call on its connection", async () => {
  const sockets = new Set<unknown>();
  const client = await engine((request, response) => {
    sockets.add(request.socket);
    response.end('"fine"');
  });
  await client.version(never);
  const limitsMs: unknown[] = [];
  const note = ({ request }) => limitsMs.push(request.socket.timeout);
  subscribe("http.client.response.finish", note);
  onTestFinished(() => void unsubscribe("http.client.response.finish", note));
  expect(await client.call("GET", "/fast", { timeoutMs: 60_000 }, never)).toBe("fine");
  expect(await client.call("GET", "/slow", {}, never)).toBe("fine");
  expect(limitsMs).toEqual([60_000, 120_000]);
  expect(sockets.size).toBe(1);
});

test("repeats a call whose idle connection the engine had closed", async () => {
  let answered = 0;
  const client = await engine((request, response) => {
    // A closed connection looks like this to a client that sends at the same time.
    if (answered++ === 1) request.socket.destroy();
    else response.end('"fine"');
  });
  expect(await client.call("GET", "/x", {}, never)).toBe("fine");
  expect(await client.call("GET", "/x", {}, never)).toBe("fine");
  expect(answered).toBe(3);
});

test("names a connection that breaks in the middle of a response", async () => {
  const client = await engine((request, response) => {
    response.setHeader("Content-Length", 100).write("{");
    setTimeout(() => request.socket.destroy(), 20);
  });
  await expect(client.call("GET", "/x", {}, never)).rejects.toThrow("in the middle of a response");
});

test("streams one document a line until the signal aborts", async () => {
  const client = await engine((_, response) => void response.write('{"n":1}\n{"n"'));
  const abort = new AbortController();
  const lines: unknown[] = [];
  const reading = (async () => {
    const stream = await client.stream("GET", "/events", {}, abort.signal);
    for await (const line of jsonLines(stream)) {
      lines.push(line);
      abort.abort();
    }
  })();
  await expect(reading).rejects.toThrow();
  expect(lines).toEqual([{ n: 1 }]);
});
