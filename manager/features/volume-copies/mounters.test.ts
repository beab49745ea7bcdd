import { expect, test } from "vitest";
import { nodeForTest } from "../../gateway/testing/gateway.ts";
import { homeAt } from "../../volumes/home.ts";
import { app, shopForTest } from "../stacks/testing.ts";
import { mountedAmong } from "./mounters.ts";

const NO_REPLICAS = { Mode: { Replicated: { Replicas: 0 } } };

async function shopWith(Source: string, more: object = NO_REPLICAS) {
  const shop = await shopForTest();
  await shop.stockDeploy(app("db", { Mounts: [{ Type: "volume", Source, Target: "/d" }] }, more));
  const among = (...names: string[]) =>
    shop.store.view((tx) => mountedAmong(tx, nodeForTest("w"), names));
  return { shop, among };
}

test.for([
  ["data", ["data"], ["data2", "dat"]],
  ["data-{{.Task.Slot}}", ["data-1", "data-12"], ["data-", "data-1x", "logs-1"]],
  ["{{.Node.Hostname}}-data", ["host-w-data"], ["host-x-data"]],
  ['{{if eq .Task.Slot "1"}}first{{end}}', ["first"], ["1", "second"]],
])("a service without replicas mounts %s as %j, and not as %j", async ([source, own, others]) => {
  const { among } = await shopWith(source);
  const mounted = own.map((volume) => ({ volume, service: "shop_db", isNamesake: false }));
  expect(among(...own, ...others)).toEqual(mounted);
});

test.for([
  ["this node", "w", NO_REPLICAS, false],
  ["another node", "x", NO_REPLICAS, true],
  ["another node, but the service is global", "x", { Mode: { Global: {} } }, false],
])("tells a namesake from the data if the home is %s", async ([, nodeId, mode, isNamesake]) => {
  const { shop, among } = await shopWith("data", mode);
  await shop.store.update((tx) => {
    tx.create("node", nodeForTest(nodeId));
    const home = homeAt("data", nodeId, (id) => tx.get("node", id), undefined);
    tx.create("volumeHome", { ...home, used: true });
  });
  expect(among("data")).toMatchObject([{ isNamesake }]);
});
