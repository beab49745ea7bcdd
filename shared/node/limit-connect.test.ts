import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { limitConnect } from "./limit-connect.ts";

test("gives up on a connection that is not made", async () => {
  const socket = connect({ host: "silent.test", port: 80, lookup: () => {} });
  await new Promise<void>((resolve) => limitConnect(socket, 1, resolve));
  expect(socket.connecting).toBe(true);
  socket.destroy();
});

test("does not blame the peer for a pause of this process", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  // From here, timers run before the next look at the sockets.
  await turn();
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  const onLate = vi.fn();
  limitConnect(socket, 1, onLate);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  await once(socket, "connect");
  await turn();
  expect(onLate).not.toHaveBeenCalled();
});
