import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterEach, expect, test } from "vitest";
import { limitConnections } from "./connection-limit-driver.ts";

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

async function listening(): Promise<{
  readonly known: (socket: Socket) => void;
  readonly accepted: Socket[];
  readonly isKept: (from: string) => Promise<boolean>;
}> {
  const accepted: Socket[] = [];
  const server = createServer((socket) => {
    if (socket.destroyed) return;
    accepted.push(socket);
    socket.on("error", () => {}).write("!");
  });
  const known = limitConnections(server, 2);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  closers.push(() => server.close());
  const isKept = async (localAddress: string): Promise<boolean> => {
    const socket = connect({ host: "127.0.0.1", port, localAddress });
    closers.push(() => socket.destroy());
    return await new Promise((resolve) => {
      socket.once("data", () => resolve(true));
      socket.once("close", () => resolve(false));
      socket.on("error", () => {});
    });
  };
  return { known, accepted, isKept };
}

test("limits unauthenticated connections per client address", async () => {
  const { known, accepted, isKept } = await listening();
  expect(await isKept("127.0.0.1")).toBe(true);
  expect(await isKept("127.0.0.1")).toBe(true);
  expect(await isKept("127.0.0.1")).toBe(false);
  const first = accepted[0];
  expect(await isKept("127.0.0.2")).toBe(true);
  if (first !== undefined) known(first);
  expect(await isKept("127.0.0.1")).toBe(true);
  expect(await isKept("127.0.0.1")).toBe(false);
});
