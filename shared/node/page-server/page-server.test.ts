import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ClusterError } from "../../util/errors.ts";
import { TestPage } from "./testing/page.ts";

let page: TestPage;
/** What the API received. */
let received: { line: string; headers: IncomingMessage["headers"]; body: string }[];
/** Calls that get no answer yet. */
const waiting: ServerResponse[] = [];

beforeEach(async () => {
  received = [];
  page = await new TestPage((incoming, response) => void answer(incoming, response)).open();
});
afterEach(() => page.close());

async function answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  let body = "";
  for await (const part of incoming) body += part;
  const { method, url = "", headers } = incoming;
  received.push({ line: `${method} ${url}`, headers, body });
  if (url.includes("waiting")) waiting.push(response);
  else if (url.includes("endless")) {
    const timer = setInterval(() => response.write(`${"x".repeat(60_000)}\n`), 1);
    response.once("close", () => clearInterval(timer));
  } else if (url.includes("broken")) {
    response.write("first", () => response.destroy());
  } else if (url.includes("follow")) {
    response.write("first");
    setTimeout(() => response.end("last"), 50);
  } else if (url.startsWith("/services/gone")) {
    response.writeHead(404, { "content-type": "application/json" });
    response.end('{"message":"service gone not found"}\n');
  } else if (url === "/nodes/box") {
    const Spec = { Role: "worker", Availability: "active", Labels: { a: "b" } };
    response.end(JSON.stringify({ Version: { Index: 1 }, Spec }));
  } else response.end(`answer to ${url}`);
}

describe("a login", () => {
  test("is needed for the API, not for the page", async () => {
    expect((await page.call("GET", "/api/services")).status).toBe(401);
    expect((await page.call("GET", "/api/services", { session: "wrong" })).status).toBe(401);
    expect((await page.call("GET", "/")).status).toBe(200);
    expect(received.map(({ line }) => line)).toEqual(["GET /skep/v1/page/index.html"]);
  });

  test("answers a token with a session and its role", async () => {
    const { status, text } = await page.call("POST", "/login", { body: '{"token":"operator"}' });
    expect({ status, ...JSON.parse(text) }).toEqual({
      status: 200,
      session: "operator",
      role: "operator",
      expiresMs: 1,
    });
  });

  test.each(["{}", '{"token":"x"}', '{"token":["operator"]}', "null", '"operator"'])(
    "is refused for %s",
    async (body) => {
      expect((await page.call("POST", "/login", { body })).status).toBe(401);
    },
  );

  test("is not kept from an address by wrong tokens", async () => {
    const statusFor = async (token: string): Promise<number> =>
      (await page.call("POST", "/login", { body: JSON.stringify({ token }) })).status;
    for (let i = 0; i < 40; i++) expect(await statusFor("x")).toBe(401);
    expect(await statusFor("read-only")).toBe(200);
    const more = await Promise.all(Array.from({ length: 40 }, () => statusFor("read-only")));
    expect(more.at(-1), "the log grows without a bound").toBe(429);
    expect(await statusFor("operator")).toBe(200);
  });

  test("does not keep connections that it has no calls on", async () => {
    page.server.keepAliveTimeout = 60_000;
    const call = "GET /api/none HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer read-only";
    const sockets: Socket[] = [];
    while (sockets.length < 1_010) {
      const more = Array.from({ length: 101 }, () => connect(page.port, "127.0.0.1"));
      for (const socket of more) socket.write(`${call}\r\n\r\n`);
      await Promise.all(more.map((socket) => once(socket, "data")));
      sockets.push(...more);
    }
    const count = (): Promise<number> =>
      new Promise((resolve) => page.server.getConnections((_error, open) => resolve(open)));
    await expect.poll(count).toBe(1_000);
    for (const socket of sockets) socket.destroy();
  });

  test("has two hundred calls at a time, streams included", async () => {
    const session = "read-only";
    const path = "/api/services/waiting/logs";
    const calls = Array.from({ length: 200 }, () => page.call("GET", path, { session }));
    await expect.poll(() => received.length).toBe(200);
    expect((await page.call("GET", "/api/services", { session })).status).toBe(429);
    expect((await page.receive("/stream/services", session)).code).toBe(4429);
    expect((await page.call("GET", "/api/services", { session: "operator" })).status).toBe(200);
    for (const response of waiting.splice(0)) response.end();
    await Promise.all(calls);
    expect((await page.call("GET", "/api/services", { session })).status).toBe(200);
  });
});

describe("the API", () => {
  test("gets the call without what the browser said about itself", async () => {
    const { status } = await page.call("POST", "/api/services/web/update?version=7", {
      session: "operator",
      body: '{"Name":"web"}',
      "content-type": "application/json",
      cookie: "a=b",
      "x-http-method-override": "DELETE",
    });
    expect(status).toBe(200);
    const [call] = received;
    expect(call).toMatchObject({
      line: "POST /services/web/update?version=7",
      body: '{"Name":"web"}',
      headers: {
        "skep-caller": '{"kind":"admin","name":"a operator","from":"127.0.0.1"}',
        "content-type": "application/json",
      },
    });
    const names = Object.keys(call?.headers ?? {}).sort();
    expect(names).toEqual(["connection", "content-length", "content-type", "host", "skep-caller"]);
  });

  test("gets nothing that the login may not do", async () => {
    const session = "read-only";
    expect((await page.call("DELETE", "/api/services/web", { session })).status).toBe(403);
    expect((await page.call("GET", "/api/secrets", { session: "operator" })).status).toBe(404);
    expect(received).toEqual([]);
  });

  test.each([
    ['{"Role":"worker","Availability":"drain","Labels":{"a":"b"}}', 200],
    ['{"Role":"manager","Availability":"drain","Labels":{"a":"b"}}', 403],
    ['{"Role":"worker","Availability":"drain","Labels":{"a":"b"},"role":"manager"}', 403],
    ['{"Role":"worker","Availability":"drain"}', 403],
    ["null", 403],
    ["", 400],
  ])("gets %s for a node: %i", async (body, status) => {
    const path = "/api/nodes/box/update?version=1";
    expect((await page.call("POST", path, { session: "operator", body })).status).toBe(status);
    const updates = received.filter(({ line }) => line.startsWith("POST"));
    expect(updates).toHaveLength(status === 200 ? 1 : 0);
  });

  test("gets one call of a request that another reader would see as two", async () => {
    const smuggled = "DELETE /services/web HTTP/1.1\r\nHost: localhost\r\n\r\n";
    const head =
      "GET /api/services HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer read-only\r\n";
    const length = `Content-Length: ${smuggled.length}\r\n`;
    const both = `${head}${length}Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n${smuggled}`;
    expect(await page.raw(both)).toContain("400 Bad Request");
    await page.raw(`${head}${length}Connection: close\r\n\r\n${smuggled}`);
    expect(received.map(({ line, body }) => [line, body])).toEqual([["GET /services", ""]]);
  });

  test("is not reached by an absolute URL", async () => {
    const headers =
      "Host: localhost\r\nAuthorization: Bearer operator\r\nConnection: close\r\n\r\n";
    await page.raw(`DELETE http://localhost/api/services/web HTTP/1.1\r\n${headers}`);
    expect(received).toEqual([]);
  });

  const connections = (): Promise<number> =>
    new Promise((resolve) => page.api.getConnections((_error, count) => resolve(count)));

  test("notices when the page disconnects", async () => {
    const socket = page.connect("/stream/services/endless/logs", "read-only");
    await once(socket, "message");
    expect(await connections()).toBe(1);
    socket.terminate();
    await expect.poll(connections).toBe(0);
  });

  test("gets no call of a client that left before its session was found", async () => {
    const find = page.delayLogins();
    const connected = once(page.server, "request");
    const socket = connect(page.port, "127.0.0.1");
    const head = "Host: localhost\r\nAuthorization: Bearer read-only\r\n\r\n";
    socket.write(`GET /api/services/waiting HTTP/1.1\r\n${head}`);
    const [, response] = await connected;
    socket.destroy();
    await once(response, "close");
    find();
    await page.call("GET", "/api/services", { session: "read-only" });
    expect(received.map(({ line }) => line)).toEqual(["GET /services"]);
  });

  test("gets a call that came early after the one before it", async () => {
    const head = "Host: localhost\r\nAuthorization: Bearer read-only\r\n";
    const first = `GET /api/services/waiting HTTP/1.1\r\n${head}\r\n`;
    const second = `GET /api/nodes HTTP/1.1\r\n${head}Connection: close\r\n\r\n`;
    const answers = page.raw(first + second);
    await expect.poll(() => waiting.length).toBe(1);
    await page.call("GET", "/api/tasks", { session: "read-only" });
    waiting.pop()?.end("the first");
    expect(await answers).toContain("answer to /nodes");
    const lines = received.map(({ line }) => line);
    expect(lines).toEqual(["GET /services/waiting", "GET /tasks", "GET /nodes"]);
  });

  test("gets no further calls of a client that does not wait for answers", async () => {
    const socket = connect(page.port, "127.0.0.1").resume();
    const head = "Host: localhost\r\nAuthorization: Bearer read-only\r\n\r\n";
    socket.write(`GET /api/services/follow HTTP/1.1\r\n${head}`);
    socket.write(`GET /api/services/endless HTTP/1.1\r\n${head}`.repeat(10));
    setTimeout(() => socket.destroy(), 500);
    await once(socket, "close");
    await expect.poll(connections).toBe(0);
    expect(received.length).toBeLessThan(2);
  });
});

describe("a WebSocket", () => {
  test("carries an answer in binary messages", async () => {
    const socket = page.connect("/stream/services/waiting/logs?follow=1", "read-only");
    const messages: string[] = [];
    socket.on("message", (data) => messages.push(String(data)));
    const closed = once(socket, "close");
    await expect.poll(() => waiting.length).toBe(1);
    waiting[0]?.write("first");
    await once(socket, "message");
    waiting.pop()?.end("last");
    expect((await closed).map(String)).toEqual(["1000", ""]);
    expect(messages).toEqual(["first", "last"]);
  });

  test("says when the API broke off", async () => {
    expect(await page.receive("/stream/services/broken/logs", "read-only")).toEqual({
      messages: ["first"],
      code: 4503,
      reason: "the response was interrupted: aborted",
    });
  });

  test.each([
    ["/stream/services/gone", "read-only", 4404, "service gone not found"],
    ["/stream/services", "wrong", 4401, "this login is unknown or has ended: log in again"],
    ["/stream/secrets", "operator", 4404, "page not found"],
    ["/stream/skep/v1/services/web/restart", "operator", 4404, "page not found"],
    [
      "/console?task=web.1",
      "read-only",
      4403,
      "console: this login has the role read, expected deploy",
    ],
    ["/api/services", "operator", 4404, "page not found"],
    ["/console/", "operator", 4404, "page not found"],
  ])("to %s with the session %s closes with %i", async (path, session, code, reason) => {
    expect(await page.receive(path, session)).toEqual({ messages: [], code, reason });
  });

  test("ends with its login, also when the page does not read", async () => {
    const reader = page.connect("/stream/services/endless/logs", "read-only");
    const sleeper = page.connect("/stream/services/endless/logs", "read-only");
    await Promise.all([once(reader, "message"), once(sleeper, "message")]);
    sleeper.pause();
    const closed = once(reader, "close");
    page.end("read-only", new ClusterError("UNAUTHENTICATED", "this login was removed"));
    expect((await closed).map(String)).toEqual(["4401", "this login was removed"]);
    sleeper.resume();
    await once(sleeper, "close");
  });

  test("is refused to a page of another origin, and to a page whose name was rebound", async () => {
    const statusOf = async (headers: Record<string, string>): Promise<string> => {
      const [error] = await once(page.connect("/stream/services", "operator", headers), "error");
      return (error as Error).message;
    };
    expect(await statusOf({ origin: "https://evil.example" })).toContain("403");
    expect(await statusOf({ origin: `http://localhost:${page.port + 1}` })).toContain("403");
    const host = `evil.example:${page.port}`;
    expect(await statusOf({ host, origin: `http://${host}` })).toContain("403");
  });
});

describe("the page", () => {
  test.each([
    ["/", "index.html"],
    ["/console/web.1?at=5", "index.html"],
    ["/services/web", "index.html"],
    ["/page.js", "page.js"],
    ["/chunk-ABC_1.js.map", "chunk-ABC_1.js.map"],
    ["/../../secrets", "index.html"],
    ["/..%2f..%2fsecrets", "index.html"],
  ])("answers %s with %s", async (path, file) => {
    expect((await page.call("GET", path)).text).toBe(`answer to /skep/v1/page/${file}`);
  });

  test("may run only its own scripts, and in no frame", async () => {
    const { headers } = await page.call("GET", "/");
    const policy = headers["content-security-policy"];
    expect(policy).toContain("default-src 'none'; script-src 'self'; style-src 'self'");
    expect(policy).toContain("frame-ancestors 'none'");
    expect(policy).not.toContain("unsafe");
    expect(headers).toMatchObject({
      "x-content-type-options": "nosniff",
      "referrer-policy": "no-referrer",
    });
  });

  test("is refused to a rebound name", async () => {
    expect((await page.call("GET", "/", { host: "evil.example" })).status).toBe(403);
  });
});
