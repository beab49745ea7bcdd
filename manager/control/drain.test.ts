import { expect, test } from "vitest";
import { task } from "../../test/lib/objects.ts";
import { app, shopForTest } from "../features/stacks/testing.ts";
import { nodeForTest } from "../gateway/testing/gateway.ts";
import { homeAt, writeHome } from "../volumes/home.ts";

const DATA = { Mounts: [{ Type: "volume", Source: "data", Target: "/data" }] };
const PINNED = { TaskTemplate: { Placement: { Constraints: ["node.id==w"] } } };
const volume = (value: string) => ({ Labels: { "skep.volume": value } });

async function drain(spec: object, query: string) {
  const shop = await shopForTest();
  await shop.stockDeploy(spec);
  await shop.store.update((tx) => {
    tx.create("node", nodeForTest("w"));
    tx.create("task", task("t", shop.service("shop_db").id, { nodeId: "w", state: "running" }));
    writeHome(tx, undefined, { ...homeAt("data", "w", (id) => tx.get("node", id)), used: true });
  });
  const { Version, Spec } = await shop.ok("GET", "/nodes/w");
  const path = `/nodes/w/update?version=${Version.Index}&${query}`;
  return shop.ok("POST", path, { ...Spec, Availability: "drain" });
}

test.for([
  [app("db", DATA, volume("home")), "`skep volume move data NODE` moves it"],
  [app("db", {}, PINNED), "no other node may run it"],
])("a drain that stops a service is guarded, but not for Docker's clients", async ([spec, why]) => {
  expect(await drain(spec, "warnings=1")).toEqual({ Warnings: [expect.stringContaining(why)] });
  await expect(drain(spec, "guard=refuse")).rejects.toThrow("stops until host-w is active again");
  expect(await drain(spec, "")).toBeUndefined();
});

test.for([app("db"), app("db", DATA, volume("follow")), app("db", DATA, volume("anywhere"))])(
  "a drain says nothing of a service that moves",
  async (spec) => {
    expect(await drain(spec, "warnings=1&guard=refuse")).toEqual({ Warnings: [] });
  },
);
