/** Tests that the manager learns who makes each request, since one without a caller is an admin's. */
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { CALLER_HEADER, formatApiCaller } from "../../shared/domain/api-caller.ts";
import { AUDIT_NOTE_PATH } from "../../shared/features/audit/api.ts";
import { ask, exchange, MANAGER, proxyForTest } from "./testing/fakes.ts";

const caller = formatApiCaller({ name: "the unix socket", from: "host1" });

async function start() {
  const seen = [];
  const proxy = await proxyForTest({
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
  const refused = await send("GET /services", many(1_100));
  expect(seen).toEqual([{ url: "/services", caller, body: "" }]);
  expect(refused).toContain("headers: expected at most 500");
});

test("a prune of networks names its caller", async () => {
  const { seen, socket } = await start();
  await ask(socket, "POST", "/networks/prune");
  expect(seen).toEqual([{ url: "/networks/prune", caller, body: "" }]);
});

test("the audit hears of the export of a local backup, and not of a look", async () => {
  const { seen, socket } = await start();
  const Subject = "/skep/v1/backup/local/export";
  await ask(socket, "GET", "/healthz");
  await ask(socket, "POST", Subject, { Name: 1 });
  const body = JSON.stringify({ Action: "POST", Subject });
  await vi.waitFor(() => expect(seen).toEqual([{ url: AUDIT_NOTE_PATH, caller, body }]));
});
