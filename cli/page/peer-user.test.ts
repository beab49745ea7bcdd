import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { peerUser } from "./peer-user.ts";

async function connectionFrom(
  host: string,
): Promise<{ readonly client: Socket; readonly socket: Socket }> {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, host);
  const [socket] = (await once(server, "connection")) as [Socket];
  onTestFinished(() => {
    client.destroy();
    socket.destroy();
    server.close();
  });
  return { client, socket };
}

test.each(["127.0.0.1", "::ffff:127.0.0.1"])("finds the user who connects to %s", async (host) => {
  const { socket } = await connectionFrom(host);
  expect(peerUser(socket)).toBe(process.getuid?.());
  for (const table of ["", "  sl  local_address rem_address   st\n"]) {
    expect(peerUser(socket, () => table)).toBeUndefined();
  }
});

test("does not mistake a disconnected peer for root", async () => {
  const { client, socket } = await connectionFrom("127.0.0.1");
  client.destroy();
  await once(socket.resume(), "end");
  expect(peerUser(socket)).toBe("gone");
  socket.destroy();
  expect(peerUser(socket)).toBe("gone");
});
