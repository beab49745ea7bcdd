import type { RequestListener } from "node:http";
import { afterEach, describe, expect, it } from "vitest";
import { ask, MANAGER, type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

async function start(manager: RequestListener): Promise<void> {
  proxy = await proxyForTest({ manager });
  proxy.status = MANAGER;
}

describe("requests to the manager", () => {
  it("share a connection", async () => {
    const sockets = new Set();
    const counting: RequestListener = ({ socket }, response) =>
      response.end(String(sockets.add(socket).size));
    await start(counting);
    await ask(proxy.socket, "POST", "/configs/create", { Name: "a" });
    expect(await ask(proxy.socket, "GET", "/configs")).toMatchObject({ body: "1" });
  });

  it("are not repeated when the manager dies before its answer", async () => {
    let requests = 0;
    const dying: RequestListener = ({ socket }, response) =>
      ++requests === 2 ? socket.destroy() : response.end();
    await start(dying);
    const write = async () => (await ask(proxy.socket, "POST", "/configs/create", {})).status;
    expect([await write(), await write(), await write(), requests]).toEqual([200, 503, 200, 3]);
  });
});
