import { expect, test } from "vitest";
import { node } from "../../../test/lib/objects.ts";
import { clusterForTest } from "../../gateway/testing/gateway.ts";
import { storeForTest } from "../../store/testing.ts";
import { ordersOf, withoutMetricsFamily } from "./feature.ts";

async function cluster(Open: boolean) {
  const { store } = storeForTest();
  const nodes = [
    ["n1", "127.0.0.1:9323"],
    ["n2", ""],
  ];
  await store.update((tx) => {
    tx.create("cluster", { ...clusterForTest(), spec: { MetricsPort: { Open } } });
    for (const [id, metricsAddr] of nodes) {
      const one = node(id, { addr: `192.0.2.${id[1]}` });
      tx.create("node", { ...one, description: { ...one.description, metricsAddr } });
    }
  });
  return store;
}

test("tells the nodes whose port is open", async () => {
  const rows = new Map([
    ["n1", { address: "192.0.2.1", isOpen: true }],
    ["n2", { address: "192.0.2.2", isOpen: false }],
  ]);
  expect(Object.fromEntries((await cluster(true)).view(ordersOf))).toEqual({ n1: rows, n2: rows });
  expect((await cluster(false)).view(ordersOf).size).toBe(0);
});

test("keeps the port closed to a node that has missed the upgrade", async () => {
  const store = await cluster(true);
  await store.update((tx) => {
    const old = tx.get("node", "n2");
    tx.update("node", { ...old, description: { ...old.description, skepVersion: "0.5.0" } });
  });
  expect([...store.view(ordersOf).get("n1").keys()]).toEqual(["n1"]);
});

test("counts the nodes that have turned their metrics off", async () => {
  expect((await cluster(true)).view(withoutMetricsFamily).samples).toMatchObject([{ value: 1 }]);
});
