import { once } from "node:events";
import { connect } from "node:net";
import { afterEach, expect, test } from "vitest";
import { ask, exchange, MANAGER, type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

const UPGRADE = "Connection: Upgrade\r\nUpgrade: tcp\r\n";
const EXEC = "/v1.41/containers/web.1/exec";
const START = "/v1.41/exec/e.ir9sbsnhbz5ttspsp1y0sys3b/start";

test.each([
  ["a command that is no JSON", `POST ${EXEC} HTTP/1.1\r\nConnection: close\r\n`, 1],
  ["a start whose body is too long", `POST ${START} HTTP/1.1\r\n${UPGRADE}`, 5_000_000],
])("%s leaves no connection to the node", async (_what, head, length) => {
  let streams = 0;
  proxy = await proxyForTest({
    onTaskStream: (_request, socket) => {
      streams++;
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${UPGRADE}Skep-Task: t\r\n\r\n`);
      socket.resume().once("end", () => socket.end());
    },
  });
  proxy.status = MANAGER;
  const fields = `Host: d\r\nContent-Type: application/json\r\nContent-Length: ${length}`;
  const answer = await exchange(proxy.socket, `${head}${fields}\r\n\r\n{`, "input stays open");
  expect(answer).toMatch(/^HTTP\/1\.1 400 /);
  expect(streams).toBe(1);
  await expect.poll(() => proxy.connections).toBe(0);
});

test("a command that has ended leaves no connection to a client that still types", async () => {
  proxy = await proxyForTest({
    onTaskStream: (_request, socket) => {
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${UPGRADE}Skep-Task: t\r\n\r\n`);
      socket.once("data", () => socket.end(`HTTP/1.1 101 UPGRADED\r\n${UPGRADE}\r\n`));
    },
  });
  proxy.status = MANAGER;
  const client = connect({ path: proxy.socket, allowHalfOpen: true });
  client.write(`POST ${START} HTTP/1.1\r\nHost: d\r\n${UPGRADE}\r\n`);
  await once(client.resume(), "end");
  client.end("too late");
  await expect.poll(() => proxy.connections).toBe(0);
});

test("asks the task's node at the client's version of the API", async () => {
  let asked = "";
  proxy = await proxyForTest({
    onTaskStream: (_request, socket) => {
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${UPGRADE}Skep-Task: t\r\n\r\n`);
      socket.once("data", (head) => {
        asked = String(head);
        socket.end('HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\n{"pids":1}\n');
      });
    },
  });
  proxy.status = MANAGER;
  const { body } = await ask(proxy.socket, "GET", "/v1.55/containers/web.1/stats");
  expect(asked).toMatch(/^GET \/v1\.55\/containers\/t\/stats /);
  expect(body).toContain('{"pids":1}');
});
