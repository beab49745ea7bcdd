/** Tests that the manager learns who makes each request, since it refuses one without a caller. */

import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { AS_SKEPD, CALLER_HEADER, formatApiCaller } from "../../shared/domain/api/api-caller.ts";
import { AUDIT_NOTE_PATH } from "../../shared/features/audit/api.ts";
import { choosePageApi } from "../features/access/login-driver.ts";
import { ask, exchange, MANAGER, proxyForTest } from "./testing/fakes.ts";

const caller = formatApiCaller({ kind: "admin", name: "the unix socket", from: "host1" });

async function start(options = {}) {
  const seen = [];
  const proxy = await proxyForTest({
    ...options,
    manager: async (request, response) => {
      const { url, headers } = request;
      seen.push({ url, caller: headers[CALLER_HEADER], body: await text(request) });
      response.end("{}");
    },
  });
  proxy.status = MANAGER;
  onTestFinished(() => proxy.close());
  const send = (line, headers, body = "") => {
    const head = [`${line} HTTP/1.1`, "Host: docker", "Connection: close", ...headers];
    return exchange(proxy.socket, `${head.join("\r\n")}\r\n\r\n${body}`, "input stays open");
  };
  return { seen, send, socket: proxy.socket };
}

test.each(["GET", "HEAD", "DELETE", "POST"])("the chunks of a %s stay its body", async (method) => {
  const { seen, send } = await start();
  const body = "GET /nodes HTTP/1.1\r\nHost: docker\r\n\r\n";
  const chunks = `${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`;
  const headers = ["Content-Type: application/json", "Transfer-Encoding: chunked"];
  await send(`${method} /services/web`, headers, chunks);
  expect(seen).toEqual([{ url: "/services/web", caller, body }]);
});

test("no number of headers pushes the caller's out", async () => {
  const { seen, send } = await start();
  const many = (length) => Array.from({ length }, (_, at) => `h${at}: 1`);
  expect(await send("GET /services", many(400))).toMatch(/^HTTP\/1.1 200 /);
  const refused = await send("GET /services", many(600));
  // An old Node drops the headers beyond 1,000, and a new one refuses the request itself.
  expect(await send("GET /services", many(1_100))).toMatch(/^HTTP\/1.1 4/);
  expect(seen).toEqual([{ url: "/services", caller, body: "" }]);
  expect(refused).toContain("headers: expected at most 500");
});

test("a prune of networks names its caller", async () => {
  const { seen, socket } = await start();
  await ask(socket, "POST", "/networks/prune");
  expect(seen).toEqual([{ url: "/networks/prune", caller, body: "" }]);
});

test.each([
  ["GET /networks", ""],
  ["GET /networks/net", ""],
  ["GET /events", ""],
  ["POST /networks/create", '{"Name":"net"}'],
])("%s, which the engine answers too, names its caller and no other", async (line, body) => {
  const engine = (_request, response) =>
    response.writeHead(200, { "api-version": "1.44" }).end("[]");
  const { seen, send } = await start({ engine });
  const ofBody = ["Content-Type: application/json", `Content-Length: ${body.length}`];
  await send(line, [`${CALLER_HEADER}: {"name":"eve"}`, ...ofBody], body);
  expect(new Set(seen.map((request) => request.caller))).toEqual(new Set([caller]));
});

test("the page's socket refuses a request that names no caller", async () => {
  const { seen, send } = await start({ choose: choosePageApi });
  expect(await send("GET /services", [])).toMatch(/^HTTP\/1.1 401 /);
  expect(seen).toEqual([]);
  await send("GET /services", [`${CALLER_HEADER}: ${AS_SKEPD[CALLER_HEADER]}`]);
  expect(seen).toHaveLength(1);
});

test("the audit hears of the export of a local backup, and not of a look", async () => {
  const { seen, socket } = await start();
  const Subject = "/skep/v1/backup/local/export";
  await ask(socket, "GET", "/healthz");
  await ask(socket, "POST", Subject, { Name: 1 });
  const body = JSON.stringify({ Action: "POST", Subject });
  await vi.waitFor(() => expect(seen).toEqual([{ url: AUDIT_NOTE_PATH, caller, body }]));
});
