import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node, task } from "../../test/lib/objects.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { storeForTest } from "../store/testing.ts";
import { createNetwork, removeNetwork } from "./network-writes.ts";

async function cluster() {
  const { store } = storeForTest({ clock: new HandClock() });
  await store.update((tx) => tx.create("cluster", clusterForTest()));
  const create = async (Name: string): Promise<string> => {
    await store.update((tx) => createNetwork(tx, Name, { Name, Driver: "overlay" }, []));
    return store.view((tx) => tx.get("network", Name).ipam.pools[0].subnet);
  };
  return { store, create };
}

test("a removed network's subnet is free only when its last task has ended", async () => {
  const { store, create } = await cluster();
  expect(await create("old")).toBe("10.0.0.0/24");
  const networks = [{ networkId: "old", addresses: ["10.0.0.7/24"], aliases: [] }];
  const status = { state: "running", timestampMs: 0, message: "" };
  await store.update((tx) => tx.create("task", { ...task("t", "web"), networks, status }));
  await store.update((tx) => {
    tx.update("task", { ...tx.get("task", "t"), desiredState: "remove" });
    removeNetwork(tx, "old");
  });
  expect(await create("second")).toBe("10.0.1.0/24");
  await store.update((tx) => {
    tx.update("task", { ...tx.get("task", "t"), status: { ...status, state: "shutdown" } });
  });
  expect(await create("third")).toBe("10.0.0.0/24");
});

test("a new network avoids the address that a node has now", async () => {
  const { store, create } = await cluster();
  const at = (one, addr: string) => ({ ...one, status: { ...one.status, addr } });
  await store.update((tx) => tx.create("node", at(node("a"), "10.0.0.9")));
  expect(await create("first")).toBe("10.0.1.0/24");
  await store.update((tx) => tx.update("node", at(tx.get("node", "a"), "10.0.2.9")));
  expect([await create("second"), await create("third")]).toEqual(["10.0.0.0/24", "10.0.3.0/24"]);
});

test.each([
  ["10.0.5.0/24", ["overlaps 10.0.0.0/16"]],
  ["10.7.0.0/24", ["overlaps 10.7.0.2/32"]],
  ["10.8.0.0/24", []],
])("warns if the subnet %s hides what a machine uses", async (Subnet, parts) => {
  const { store } = await cluster();
  const description = { ...node("a").description, hostNetworks: ["10.7.0.2/32"] };
  await store.update((tx) => tx.create("node", { ...node("a"), description }));
  const spec = { Name: "n", IPAM: { Config: [{ Subnet }] } };
  const warnings = await store.update((tx) => createNetwork(tx, "n", spec, ["10.0.0.0/16"]));
  expect(warnings).toEqual(parts.map((part) => expect.stringContaining(part)));
});

test.each([
  ["enable_icc", true, "different networks"],
  ["enable_ip_masquerade", false, "internal"],
])("refuses an overlay that would ignore %s=false", async (option, Internal, advice) => {
  const { store } = await cluster();
  const create = (value: string) => {
    const Options = { [`com.docker.network.bridge.${option}`]: value };
    return store.update((tx) => createNetwork(tx, "n", { Name: "n", Options, Internal }, []));
  };
  await expect(create("false")).rejects.toThrow(new RegExp(`${option}.*${advice}`));
  await create("true");
});
