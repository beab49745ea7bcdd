import { expect, test } from "vitest";
import { META, node, service } from "../../../../test/lib/objects.ts";
import { bareCluster } from "../../../ca/testing.ts";
import { storeForTest } from "../../../store/testing.ts";
import { addAddress, listAddresses, removeAddress } from "./actions.ts";
import { planOrders } from "./plan-orders.ts";
import { floatingAddressFindings } from "./problems.ts";

const edge = (id, addr, more = {}) => node(id, { addr, labels: { "skep.edge": "on" }, ...more });
const ROOT = { certPem: "", keyPem: "", certDigest: "", joinTokenWorker: "", joinTokenManager: "" };
const EDGES = [edge("a", "192.0.2.1"), edge("b", "192.0.2.2", { availability: "drain" })];

async function world(nodes = [...EDGES, node("c", { addr: "192.0.2.3" })]) {
  const { store } = storeForTest();
  await store.update((tx) => {
    tx.create("cluster", bareCluster("cluster", { ...ROOT, lastForcedRotation: 0 }, {}));
    for (const one of nodes) tx.create("node", one);
    const ipam = { driver: "default", pools: [{ subnet: "10.0.0.0/24", gateway: "10.0.0.1" }] };
    tx.create("network", { id: "in", meta: META, spec: { Name: "ingress" }, ipam });
    tx.create("service", service("web", { Labels: { "skep.http": "a.test:80" } }));
  });
  const reports = new Map();
  const reportsOf = (id) =>
    reports.has(id) ? new Map([["192.0.2.50", reports.get(id)]]) : undefined;
  const views = { read: () => ({ reportsOf }) };
  const act = async (action, document, subject = "") => {
    const run = action(document);
    return store.update((tx) => run(tx, 0, { views, subject }));
  };
  return {
    act,
    reports,
    add: (Address, more = {}) => act(addAddress, { Address, ...more }),
    list: async () => (await act(listAddresses)).answer.Addresses,
    orders: () => [...store.view(planOrders)].map(([id, rows]) => [id, rows.get("addresses")]),
    findings: () =>
      store.view((tx) => floatingAddressFindings({ tx, views, now: 0, hasLasted: () => true })),
  };
}

test.each([
  ["", 'Address: "": expected an IP address'],
  ["shop.example.com", "expected an IP address"],
  ["192.0.2.50/24 dev lo", "expected a prefix length from 8 to 32"],
  ["192.0.2.50/0", "expected a prefix length from 8 to 32"],
  ["2001:db8::50/129", "expected a prefix length from 8 to 128"],
  ["192.0.2.0/24", "not that of a whole network"],
  ["192.0.2.255/24", "not that of a whole network"],
  ["127.0.0.5", "an address that other machines can reach"],
  ["fe80::5/64", "an address that other machines can reach"],
  ["224.0.0.18", "expected an IP address"],
  ["192.0.2.3/24", "Address: 192.0.2.3 belongs to the node host-c"],
  ["10.0.7.7/16", "overlaps 10.0.0.0/24 of the network ingress"],
])("the address %j is refused", async (text, message) => {
  const { add, list } = await world();
  await expect(add(text)).rejects.toThrow(message);
  expect(await list()).toEqual([]);
});

test("edges get the addresses and each other, and other nodes get nothing", async () => {
  const { add, act, orders } = await world();
  expect(await add("192.0.2.50/24")).toEqual([]);
  await add("2001:DB8:0::50/64", { Script: true });
  await add("192.0.2.50/25", { Interface: "eth1" });
  const addresses = [
    { address: "192.0.2.50", prefix: 25, routerId: 200, device: "eth1" },
    { address: "2001:db8::50", prefix: 128, routerId: 201, byScript: true },
  ];
  const edges = ["192.0.2.1", "192.0.2.2"];
  expect(orders()).toEqual([
    ["a", { addresses, edges, own: "192.0.2.1", isDrained: false }],
    ["b", { addresses, edges, own: "192.0.2.2", isDrained: true }],
  ]);
  for (const { address } of addresses) await act(removeAddress, {}, address);
  expect(orders()).toEqual([]);
  await expect(act(removeAddress, {}, "192.0.2.50")).rejects.toThrow("is no floating address");
});

const HOLDS = { state: "holding", problem: "" };
const LACKS = { state: "unable", problem: "keepalived is not installed" };

test.each([
  [{ a: HOLDS, b: { state: "ready", problem: "" }, c: HOLDS }, "", []],
  [{ c: HOLDS }, "no edge holds it", ["critical: No edge holds the floating address 192.0.2.50"]],
  [
    { a: HOLDS, b: HOLDS },
    "2 edges hold it at once",
    ["critical: host-a and host-b hold the floating address 192.0.2.50 at once"],
  ],
  [
    { a: HOLDS, b: LACKS },
    "on host-b: keepalived is not installed",
    ["warning: Not every edge can take the floating address 192.0.2.50"],
  ],
])("the reports %j mean: %s", async (given, Problem, problems) => {
  const { add, reports, list, findings } = await world();
  await add("192.0.2.50/24");
  for (const [id, report] of Object.entries(given)) reports.set(id, report);
  expect(await list()).toMatchObject([{ Address: "192.0.2.50/24", Problem }]);
  expect(findings().map(({ severity, title }) => `${severity}: ${title}`)).toEqual(problems);
});

test.each([
  ["a script's address on a silent only edge", true, 1, undefined, "warning"],
  ["keepalived's address, which ends with skepd,", false, 1, undefined, "critical"],
  ["a script's address on one of several silent edges", true, 2, undefined, "critical"],
  ["a script's address that the only edge can't take", true, 1, LACKS, "critical"],
])("%s has the right severity", async (_, Script, edges, report, severity) => {
  const { add, reports, findings } = await world(EDGES.slice(0, edges));
  await add("192.0.2.50/24", { Script });
  if (report) reports.set("a", report);
  expect(findings()).toMatchObject([{ severity }]);
});

test("only an address with a script can ask the leader", async () => {
  const { add, list, orders } = await world(EDGES);
  await expect(add("192.0.2.50", { AskLeader: true })).rejects.toThrow("add --script");
  expect(await add("192.0.2.50", { Script: true, AskLeader: true })).toEqual([]);
  expect(await list()).toMatchObject([{ Script: true, AskLeader: true }]);
  expect(orders()[0][1].addresses).toMatchObject([{ asksLeader: true }]);
});
