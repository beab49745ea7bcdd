import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { metricsPort } from "./capability.ts";

function start(metricsAddr = "127.0.0.1:9323") {
  const clock = new HandClock();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const world = { listeners: [], isTaken: false, onOrders: undefined, nat: {} };
  const serve = async (listener, signal) => {
    if (world.isTaken) throw new Error("EADDRINUSE");
    world.listeners.push({ ...listener, signal });
  };
  metricsPort(serve, async (address) => world.nat[address] ?? address).start({
    config: { metricsAddr },
    membership: { nodeId: "n1" },
    session: { topics: { follow: (_topic, onOrders) => Object.assign(world, { onOrders }) } },
    clock,
    logger: silentLogger,
    signal: end.signal,
  });
  const open = () => world.listeners.filter(({ signal }) => !signal.aborted);
  const order = async (addresses: Record<string, string>) => {
    world.onOrders(new Map(Object.entries(addresses).map(([id, address]) => [id, { address }])));
    await clock.advance(10_000);
    return open().map(({ addr }) => addr);
  };
  return { world, clock, end, open, order };
}

test("listens on the node's address while it has orders, and follows a new address", async () => {
  const { order, open, end } = start();
  expect(await order({ n1: "192.0.2.1" })).toEqual(["192.0.2.1:9323"]);
  expect(await order({ n1: "2001:db8::1" })).toEqual(["[2001:db8::1]:9323"]);
  expect(await order({})).toEqual([]);
  expect(await order({ n1: "127.0.0.1" })).toEqual([]);
  await order({ n1: "192.0.2.1" });
  end.abort();
  expect(open()).toEqual([]);
});

test("admits only loopback and the present nodes", async () => {
  const { order, world } = start();
  await order({ n1: "192.0.2.1", n2: "192.0.2.2" });
  await order({ n1: "192.0.2.1", n3: "2001:db8::3" });
  const clients = ["127.0.0.1", "192.0.2.1", "192.0.2.2", "2001:db8:0::3", "192.0.2.9", ""];
  expect(world.listeners).toHaveLength(1);
  expect(clients.filter(world.listeners[0].admits)).toEqual([
    "127.0.0.1",
    "192.0.2.1",
    "2001:db8:0::3",
  ]);
});

test("tries again while the port is taken", async () => {
  const { order, open, world, clock } = start();
  world.isTaken = true;
  expect(await order({ n1: "192.0.2.1" })).toEqual([]);
  world.isTaken = false;
  await clock.advance(10_000);
  expect(open()).toHaveLength(1);
});

test.each(["", ":9323", "127.0.0.1:9400"])(
  "leaves a node with metrics-addr %j alone",
  async (addr) => {
    expect(await start(addr).order({ n1: "192.0.2.1" })).toEqual([]);
  },
);

test("behind a NAT, listens on the machine's address until a device has the node's", async () => {
  const { order, open, world, clock } = start();
  world.nat = { "203.0.113.1": "10.0.0.1" };
  expect(await order({ n1: "203.0.113.1" })).toEqual(["10.0.0.1:9323"]);
  world.nat = {};
  await clock.advance(30_000);
  expect(open()).toMatchObject([{ addr: "203.0.113.1:9323" }]);
});
