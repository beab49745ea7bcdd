import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createH2cServer } from "node:http2";
import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { dialDirectly } from "../../../sockets/dial/dial-driver.ts";
import { askTask } from "./request-driver.ts";

async function ask(protocol, handle, clock = new HandClock()) {
  const server = (protocol === "h2c" ? createH2cServer : createServer)(handle);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address();
  const ports = { dial: dialDirectly, clock, signal: new AbortController().signal };
  const route = { host: "*.shop.test", path: "/api", port, protocol };
  return askTask(ports, { host: "127.0.0.1", port }, route);
}

const ANSWERS = [
  [200, {}, "works"],
  [401, {}, "works"],
  [404, {}, "absent"],
  [501, {}, "absent"],
  [500, { "retry-after": "5" }, "error"],
  [503, {}, "error"],
  [503, { "retry-after": "120" }, "maintenance"],
];

test.each(["http", "h2c"].flatMap((protocol) => ANSWERS.map((one) => [protocol, ...one])))(
  "over %s, the status %i with %j means %s",
  async (protocol, status, headers, reply) => {
    const seen = [];
    const answer = (request, response) => {
      seen.push(request.method, request.headers.host ?? request.authority, request.url);
      response.writeHead(status, headers).write("a body that never ends");
    };
    expect(await ask(protocol, answer)).toBe(reply);
    expect(seen).toEqual(["GET", "www.shop.test", "/api"]);
  },
);

test.each(["http", "h2c"])("over %s, it waits for 10 s", async (protocol) => {
  const clock = new HandClock();
  expect(await ask(protocol, () => clock.advance(10_000), clock)).toBe("silent");
});

test.each(["http", "h2c"])("over %s, a closed connection is a broken answer", async (protocol) => {
  const drop = (request) => (request.stream?.session ?? request.socket).destroy();
  expect(await ask(protocol, drop)).toBe("broken");
});
