import { expect, test } from "vitest";
import { parseOrder } from "./order.ts";
import { place, priorityOf } from "./plan-holding.ts";

const EDGES = ["10.1.0.1", "10.1.0.2", "10.1.0.3"];
const DEVICES = [
  { ifname: "lo" },
  { ifname: "eth0", addr_info: [{ local: "192.0.2.1", prefixlen: 24 }] },
  { ifname: "eth1", addr_info: [{ local: "10.1.0.1", prefixlen: 24 }] },
];

function placeOf(settings, own = "10.1.0.1") {
  const addresses = [{ address: "192.0.2.50", prefix: 24, routerId: 200, ...settings }];
  const order = parseOrder({ addresses, edges: EDGES, own });
  return place(order.addresses[0], order, DEVICES);
}

test.each([
  ["the device in its network", {}, "eth0"],
  ["the named device", { address: "198.51.100.5", device: "eth0" }, "eth0"],
  ["the loopback device if a script moves it", { byScript: true }, "lo"],
])("an address goes on %s", (_name, settings, device) => {
  expect(placeOf(settings)).toMatchObject({ device, peerDevice: "eth1" });
});

test("an address without a place says why", () => {
  expect(placeOf({ address: "198.51.100.5" })).toContain(
    "no interface is in the address's network",
  );
  expect(placeOf({ device: "eth7" })).toBe("there is no interface eth7");
  expect(placeOf({}, "10.1.0.2")).toContain("no interface has the node's address 10.1.0.2");
});

test("an order with text for keepalived is refused", () => {
  expect(() => placeOf({ device: "eth0\nnotify /bin/x" })).toThrow("Interface:");
  expect(() => placeOf({ address: "192.0.2.50 }" })).toThrow("Address:");
  expect(() => placeOf({}, "$(x)")).toThrow("expected an IP address");
});

test("priorities fall from a well holder to an edge whose script has failed", () => {
  const all = [
    [false, false],
    [true, false],
    [false, true],
  ].flatMap(([isDrained, hasFailed]) => {
    const of = (own, holds, isConnected = true) =>
      priorityOf({ edges: EDGES, own, isDrained }, { serves: true, holds, isConnected, hasFailed });
    return [of(EDGES[2], true), of(EDGES[2], true, false), ...EDGES.map((own) => of(own, false))];
  });
  expect(all).toEqual([...new Set(all)].sort((a, b) => b - a));
  expect(all.filter((priority) => priority < 1 || priority > 254)).toEqual([]);
  expect(priorityOf({ edges: EDGES, own: EDGES[0] }, { serves: false })).toBeUndefined();
});
