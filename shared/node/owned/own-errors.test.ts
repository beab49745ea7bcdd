import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { refuseUpgrade } from "../refuse-upgrade.ts";
import * as http from "./http.ts";
import * as net from "./net.ts";

const UPGRADE = "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
const closed = (socket) => new Promise((resolve) => socket.once("close", resolve));

async function connectTo(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return net.connect(server.address().port, "127.0.0.1");
}

async function upgraded() {
  const server = http.createServer();
  const client = await connectTo(server);
  client.write(UPGRADE);
  const [, socket] = await once(server, "upgrade");
  return { client, socket };
}

test("a reset closes only its own socket, also after an upgrade", async () => {
  const { client, socket } = await upgraded();
  client.resetAndDestroy();
  await closed(socket.resume());
  expect(socket.errored).toMatchObject({ code: "ECONNRESET" });
});

test("a refused upgrade closes with its client, which has sent more than was read", async () => {
  const { client, socket } = await upgraded();
  client.resume().end("unread");
  refuseUpgrade(socket, { status: 404, message: "no such task" });
  expect(await closed(socket)).toBe(false);
});

test("a connection that is refused needs no listener", async () => {
  const socket = net.connect("/no/such/socket");
  await closed(socket);
  expect(socket.errored).toMatchObject({ code: "ENOENT" });
});

test("a server survives a failed accept, but a failure to listen stays the caller's", async () => {
  const server = net.createServer();
  expect(() => server.emit("error", new Error("listen EADDRINUSE"))).toThrow("EADDRINUSE");
  (await connectTo(server)).destroy();
  expect(() => server.emit("error", new Error("accept ENOBUFS"))).not.toThrow();
});
