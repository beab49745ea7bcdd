import { describe, expect, test } from "vitest";
import type { NetworkSpec } from "../../../shared/domain/spec.ts";
import { app, changesOf, LABELS, NETWORK, shopForTest } from "./testing.ts";

const MTU = "com.docker.network.driver.mtu";
const WEB = app("web", {}, { TaskTemplate: { Networks: [{ Target: "shop_default" }] } });
const ENCRYPTED = { Options: { encrypted: "true" } };
const OPTED_OUT = { Options: { encrypted: "false" } };
const subnet = (Subnet: string, more = {}) => ({ IPAM: { Config: [{ Subnet, ...more }] } });

async function openShop() {
  const shop = await shopForTest();
  return {
    ...shop,
    up: (fields: NetworkSpec = {}, web = WEB) =>
      shop.deploy({ Networks: [{ ...NETWORK, ...fields }], Services: [web] }),
    network: () => shop.store.view((tx) => tx.by("network", "name", "shop_default")[0]),
    /** Turns the setting on as 0.6.0 did, which left the networks as they were. */
    setDefault: () =>
      shop.store.update((tx) => {
        const [cluster] = tx.all("cluster");
        const spec = { ...cluster.spec, NetworkDefaults: { Encrypted: true } };
        tx.update("cluster", { ...cluster, spec });
      }, AbortSignal.timeout(5_000)),
  };
}

describe("a deploy that changes a network", () => {
  test.for([
    ["encrypted", {}, ENCRYPTED, { Options: { encrypted: "" } }],
    ["encrypted, after false", OPTED_OUT, ENCRYPTED, { Options: { encrypted: "" } }],
    ["encrypted: false", {}, OPTED_OUT, OPTED_OUT],
    ["attachable", {}, { Attachable: true }, { Attachable: true }],
    ["attachable, dropped", { Attachable: true }, {}, { Attachable: false }],
    ["a label", {}, { Labels: { ...LABELS, a: "b" } }, { Labels: { a: "b" } }],
  ])("takes effect in place: %s", async ([, before, after, stored]) => {
    const shop = await openShop();
    await shop.up(before);
    const [{ id }, service] = [shop.network(), shop.service("shop_web")];
    expect(changesOf(await shop.up(after))).toEqual(["update shop_default"]);
    expect(shop.network()).toMatchObject({ id, spec: stored });
    expect(shop.service("shop_web")).toBe(service);
    expect(changesOf(await shop.up(after))).toEqual([]);
  });

  test.for([
    [{}, { Internal: true }, "Internal from false to true"],
    [{ Internal: true }, {}, "Internal from true to false"],
    [{}, { EnableIPv6: true }, "EnableIPv6 from false to true"],
    [{}, { Driver: "bridge", Scope: "swarm" }, "Driver from overlay to bridge"],
    [{}, { Options: { [MTU]: "1300" } }, `${MTU} from none to 1300`],
    [ENCRYPTED, OPTED_OUT, "encrypted to false"],
    [{}, subnet("10.9.0.0/24"), "to 10.9.0.0/24"],
    [subnet("10.9.0.0/24"), subnet("10.9.0.0/24", { IPRange: "10.9.0.0/25" }), "range 10.9.0.0/25"],
    [subnet("10.9.0.0/24"), subnet("10.9.0.0/24", { Gateway: "10.9.0.9" }), "gateway 10.9.0.9"],
  ])("is refused whole: from %j to %j", async ([before, after, words]) => {
    const shop = await openShop();
    await shop.up(before);
    const index = shop.index();
    const refused = shop.up(after, { ...WEB, Labels: { ...LABELS, v: "2" } });
    await expect(refused).rejects.toThrow(words);
    await expect(refused).rejects.toThrow("another name");
    expect(shop.index()).toBe(index);
  });

  test("only a check leaves it plain", async () => {
    const shop = await openShop();
    await shop.up();
    const spec = { Networks: [{ ...NETWORK, ...ENCRYPTED }], Services: [WEB] };
    expect(changesOf(await shop.deploy(spec, { Check: true }))).toEqual(["update shop_default"]);
    expect(shop.network().spec.Options).toBeUndefined();
  });
});

describe("a harmless deploy", () => {
  const byDocker = { Driver: "overlay", CheckDuplicate: true, IPAM: { Driver: "default" } };
  const noted = { ...LABELS, "skep.migrate.subnets": "10.77.0.0/24" };

  test.for([
    [
      "that the docker CLI made",
      { ...byDocker, ConfigFrom: { Network: "" } },
      { EnableIPv4: true },
    ],
    ["with another spelling of encrypted", { Options: { encrypted: "" } }, ENCRYPTED],
    ["whose subnet the file no longer names", subnet("10.9.0.0/24"), {}],
    ["with its own gateway", subnet("10.9.0.0/24"), subnet("10.9.0.0/24", { Gateway: "10.9.0.1" })],
    ["whose subnet a migration has replaced", { Labels: noted }, subnet("10.77.0.0/24")],
  ])("passes for a network %s", async ([, made, file]) => {
    const shop = await openShop();
    await shop.ok("POST", "/networks/create", { ...NETWORK, Driver: "overlay", ...made });
    const network = shop.network();
    expect(await shop.up(file)).toMatchObject({ Refusals: [], Warnings: [] });
    expect(shop.network()).toBe(network);
  });

  test("may name the subnet that the cluster has chosen", async () => {
    const shop = await openShop();
    await shop.up();
    const result = await shop.up(subnet(shop.network().ipam.pools[0].subnet));
    expect([changesOf(result), result.Refusals]).toEqual([[], []]);
  });

  test.for(["before", "after"])("switches nothing if the default came %s it", async (when) => {
    const shop = await openShop();
    if (when === "before") await shop.setDefault();
    await shop.up();
    if (when === "after") await shop.setDefault();
    const network = shop.network();
    expect(await shop.up()).toMatchObject({ Refusals: [], Warnings: [] });
    expect(shop.network()).toBe(network);
  });
});

describe("an encrypted network", () => {
  test("stays so when the file drops the option, and the deploy says that", async () => {
    const shop = await openShop();
    await shop.up(ENCRYPTED);
    const { Warnings, Refusals } = await shop.up();
    expect(Refusals).toEqual([]);
    expect(Warnings[0].Message).toContain("stays encrypted");
    expect(shop.network().spec).toMatchObject(ENCRYPTED);
  });

  test.for([{}, OPTED_OUT])("stays so in a rollback to %j", async (before) => {
    const shop = await openShop();
    await shop.up(before);
    await shop.up(ENCRYPTED, { ...WEB, Labels: { ...LABELS, v: "2" } });
    const result = await shop.rollBack();
    expect(changesOf(result)).toEqual(["update shop_web"]);
    expect(result.Warnings.at(-1).Message).toContain("stays encrypted");
    expect(shop.network().spec.Options).toEqual({ encrypted: "" });
  });

  test("is what the cluster's default makes of one that drops encrypted: false", async () => {
    const shop = await openShop();
    await shop.setDefault();
    await shop.up(OPTED_OUT);
    await shop.up();
    expect(shop.network().spec.Options).toEqual({ encrypted: "" });
  });
});
