import { describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { service } from "../../test/lib/objects.ts";
import { app, changesOf, replicas, shopForTest } from "../features/stacks/testing.ts";
import { storeForTest } from "../store/testing.ts";
import { withFileCount } from "./kept-count.ts";

const web = (version: number, count?: number, container = {}) =>
  app("web", { Env: [`V=${version}`], ...container }, count === undefined ? {} : replicas(count));

async function shopOf(client: string) {
  const shop = await shopForTest();
  /** Returns the warnings. */
  async function deploy(spec: ServiceSpec): Promise<readonly string[]> {
    if (client === "skep up") {
      return (await shop.deploy({ Services: [spec] })).Warnings.map(({ Message }) => Message);
    }
    const { id, meta } = shop.service("shop_web") ?? {};
    const path = id === undefined ? "create" : `${id}/update?version=${meta.versionIndex}`;
    return (await shop.ok("POST", `/services/${path}`, spec)).Warnings ?? [];
  }
  return {
    shop,
    deploy,
    scale: (count: number) => shop.update("shop_web", (spec) => ({ ...spec, ...replicas(count) })),
    count: () => shop.service("shop_web").spec.Mode?.Replicated?.Replicas ?? 1,
  };
}

describe.each(["skep up", "docker stack deploy"])("%s", (client) => {
  test("keeps a count that was set by hand while the file names none", async () => {
    const { shop, deploy, scale, count } = await shopOf(client);
    await deploy(web(1));
    await scale(3);
    for (let version = 2; version < 15; version++) expect(await deploy(web(version))).toEqual([]);
    expect([count(), shop.envOf("shop_web")]).toEqual([3, ["V=14"]]);
    await scale(0);
    await deploy(web(14));
    expect(count()).toBe(1);
  });

  test("applies the file's count, and says so only if it replaces one by hand", async () => {
    const { deploy, scale, count } = await shopOf(client);
    await deploy(web(1, 2));
    expect(await deploy(web(1, 4))).toEqual([]);
    await scale(6);
    expect(await deploy(web(1, 4))).toEqual([
      expect.stringContaining("the file's 4 replaces the present count of 6"),
    ]);
    expect(count()).toBe(4);
  });

  test("goes back to one replica when the file loses the count that the service has", async () => {
    const { deploy, scale, count } = await shopOf(client);
    await deploy(web(1, 3));
    await deploy(web(1));
    expect(count()).toBe(1);
    await deploy(web(1, 3));
    await scale(5);
    await deploy(web(1));
    expect(count()).toBe(5);
    // This file changes no spec, but takes the count over.
    await deploy(web(1, 5));
    await deploy(web(1));
    expect(count()).toBe(1);
  });

  test("gives a new volume no more writers than somebody has asked for", async () => {
    const { deploy, scale, count } = await shopOf(client);
    const data = { Mounts: [{ Type: "volume", Source: "data", Target: "/db" }] };
    await deploy(web(1));
    await scale(3);
    await expect(deploy(web(2, undefined, data))).rejects.toThrow("like replicas: 1");
    await deploy(web(2, 1, data));
    expect(count()).toBe(1);
  });
});

test("the same file changes nothing after a scaling, and a rollback keeps the count", async () => {
  const { shop, deploy, scale, count } = await shopOf("skep up");
  await deploy(web(1));
  await scale(3);
  expect(changesOf(await shop.deploy({ Services: [web(1)] }))).toEqual([]);
  await deploy(web(2));
  await shop.rollBack();
  expect([count(), shop.envOf("shop_web")]).toEqual([3, ["V=1"]]);
});

test("the file's count is not stored before the feature level has risen", () => {
  const stored = service("web");
  expect(storeForTest().store.view((tx) => withFileCount(tx, stored, web(1, 3)))).toBe(stored);
});
