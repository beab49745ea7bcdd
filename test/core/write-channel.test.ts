/** skepd's proxy and the manager's gateway, joined by the channel for small writes. */
import { once } from "node:events";
import { connect } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import {
  ask,
  exchange,
  MANAGER,
  type ProxyForTest,
  proxyForTest,
} from "../../agent/engine-proxy/testing/fakes.ts";
import { json } from "../../manager/api/route.ts";
import { createRouter } from "../../manager/gateway/router.ts";
import { gatewayForTest } from "../../manager/gateway/testing/gateway.ts";
import { serveWrites } from "../../manager/gateway/write-channel-server.ts";
import { CLIENT_HEADER } from "../../shared/domain/api/docker-api.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

/** @param handler answers `POST /skep/v1/trial` */
async function start(handler = async () => json({})) {
  const gateway = await gatewayForTest();
  const overHttp = [];
  proxy = await proxyForTest({
    manager: (request, response) => {
      overHttp.push(request.method);
      gateway.listener(request, response);
    },
  });
  proxy.status = MANAGER;
  const features = [{ routes: [{ method: "POST", path: "/skep/v1/trial", handler }] }];
  const router = createRouter({ ...gateway.ports, features });
  const sockets = [];
  const listen = () =>
    proxy.startWrites((socket) => {
      sockets.push(socket);
      serveWrites(router, gateway.ports, socket);
    });
  return { overHttp, sockets, listen };
}

const config = (Name, bytes = 3) => ({ Name, Data: Buffer.alloc(bytes, 200).toString("base64") });
const create = (spec) => ask(proxy.socket, "POST", "/configs/create", spec);
const post = (headers, body = "") =>
  `POST /skep/v1/trial HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n${headers}\r\n${body}`;
const send = (request) => exchange(proxy.socket, request, "input stays open");

test("concurrent writes share one connection, and each gets its own answer", async () => {
  const { overHttp, sockets, listen } = await start();
  await listen();
  const specs = Array.from({ length: 20 }, (_, i) => ({
    ...config(`c${i}`, 1 + i * 9_000),
    Labels: { note: "zwölf\n\u2028🐝" },
  }));
  const answers = await Promise.all(specs.map(create));
  expect([overHttp, sockets.length]).toEqual([[], 1]);
  for (const [i, { body }] of answers.entries()) {
    const stored = await ask(proxy.socket, "GET", `/configs/${JSON.parse(body).ID}`);
    expect(JSON.parse(stored.body).Spec).toMatchObject(specs[i]);
  }
});

test("answers and refusals are those of HTTP, which serves a manager without the channel", async () => {
  const { overHttp, listen } = await start();
  const plain = ({ head, body }) => [
    head
      .toLowerCase()
      .split("\r\n")
      .filter((line) => !line.startsWith("date"))
      .sort(),
    body.replace(/"ID":"\w+"/, ""),
  ];
  const play = async () =>
    [
      await create(config("a")),
      await create(config("a")),
      await create({ Name: 5 }),
      await ask(proxy.socket, "POST", "/configs/nowhere"),
      await ask(proxy.socket, "DELETE", "/configs/a"),
    ].map(plain);
  const expected = await play();
  await listen();
  const [first, second, third, , last] = await play();
  expect([first, second, third, last]).toEqual(expected.toSpliced(3, 1));
  expect(overHttp).toHaveLength(5);
  expect(await ask(proxy.socket, "POST", "/configs/nowhere")).toMatchObject({ status: 404 });
});

test("large bodies, bodies in chunks and large heads go over HTTP, and meet its limits", async () => {
  const { overHttp, listen } = await start();
  await listen();
  expect(await create(config("large", 300_000))).toMatchObject({ status: 201 });
  const chunked = "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n";
  await send(post(chunked, "2\r\n{}\r\n0\r\n\r\n"));
  expect(overHttp).toHaveLength(2);
  expect(await send(post(`X-Registry-Auth: ${"a".repeat(20_000)}\r\n`))).toMatch(/^HTTP\/1.1 431/);
});

test("skepd names the client, whatever the client claims", async () => {
  const { listen } = await start(async ({ header }) => json(header(CLIENT_HEADER)));
  await listen();
  const claims = `${CLIENT_HEADER.toUpperCase()}: eve\r\n${CLIENT_HEADER}: mallory\r\n`;
  expect(await send(post(claims))).toMatch(/"host1"\n$/);
});

test("a write is cancelled when its client goes", async () => {
  const signals = [];
  const { listen } = await start(async ({ signal }) => {
    signals.push(signal);
    await once(signal, "abort");
    return json({});
  });
  await listen();
  const client = connect(proxy.socket);
  client.write(post(""));
  await vi.waitUntil(() => signals.length === 1, 20_000);
  client.destroy();
  await vi.waitUntil(() => signals[0].aborted, 20_000);
  expect(await create(config("next"))).toMatchObject({ status: 201 });
});

test("a write is not repeated when the manager dies before its answer", async () => {
  let calls = 0;
  const { overHttp, sockets, listen } = await start(async () => {
    if (++calls === 1) sockets[0].destroy();
    return json({});
  });
  await listen();
  const lost = await ask(proxy.socket, "POST", "/skep/v1/trial");
  expect(lost).toMatchObject({ status: 503, body: expect.stringContaining("does not answer") });
  expect(await ask(proxy.socket, "POST", "/skep/v1/trial")).toMatchObject({ status: 200 });
  expect([calls, sockets.length, overHttp]).toEqual([2, 2, []]);
});
