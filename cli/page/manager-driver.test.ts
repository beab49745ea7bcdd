import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ApiClient, clientOf, targetFrom } from "../connection/api-client.ts";
import { PageManager } from "./manager-driver.ts";

/** Answers with its name, and never ends a stream. */
async function startManager(name: string) {
  const server = createServer(({ url }, response) => {
    response.write(name);
    if (url !== "/stream") response.end();
  }).on("upgrade", (_, socket) => {
    socket.on("error", () => {});
    socket.end(`HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n${name}`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return targetFrom(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

test("ends the streams of a manager that the client has left, and uses the next one", async () => {
  const transport = {
    target: await startManager("a"),
    send: (request) => clientOf(transport.target).send(request),
    pin: () => Promise.reject(new Error("a page ties nothing to one manager")),
  };
  const manager = new PageManager(new ApiClient(transport.target, {}, transport));
  const end = new AbortController();
  const watching = manager.watch({ signal: end.signal, now: Date.now }, 10);
  const open = () => manager.send({ method: "GET", path: "/stream" });
  const first = await open();
  transport.target = await startManager("b");
  const second = await open();
  await expect.poll(() => first.errored?.message).toBe("its manager is silent");
  expect([second.destroyed, String((await once(second, "data"))[0])]).toEqual([false, "b"]);
  const { socket } = await manager.upgrade({ method: "POST", path: "/exec" });
  expect((await socket.toArray()).join("")).toBe("b");
  end.abort();
  await watching;
});

test("tells the page that no manager is reachable", async () => {
  const manager = new PageManager(new ApiClient(targetFrom("unix:///none.sock")));
  await expect(manager.send({ method: "GET", path: "/" })).rejects.toMatchObject({
    httpStatus: 503,
  });
});
