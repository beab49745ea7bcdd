import { expect, test } from "vitest";
import { rollOut } from "../secret-rollouts/roll-out.ts";
import { app, config, file, secret, shopForTest } from "./testing.ts";

const DOUBT = "earlier data of the secret shop_key, which were replaced outside a deploy";

async function shopWithKey() {
  const shop = await shopForTest();
  const up = (version: number, key: string) =>
    shop.deploy({
      Secrets: [file("key", key)],
      Configs: [file("site", "old")],
      Services: [
        app("web", { Env: [`V=${version}`], ...secret("shop_key"), ...config("shop_site") }),
      ],
    });
  const set = async (kind: string, name: string) => {
    const { Version } = await shop.ok("GET", `/${kind}s/shop_${name}`);
    const path = `/skep/v1/${kind}s/shop_${name}/update?version=${Version.Index}`;
    await shop.ok("POST", path, file(name, "new"));
  };
  await up(1, "old");
  await up(2, "old");
  return { ...shop, up, set };
}

test.each([undefined, 1])(
  "a rollback to %s asks before it revives a rotated secret",
  async (To) => {
    const shop = await shopWithKey();
    await shop.set("secret", "key");
    const before = shop.index();
    const { json } = await shop.ask("POST", "/skep/v1/stacks/shop/rollback?guard=refuse", { To });
    expect(json.reason).toEqual({ kind: "guarded", doubts: [expect.stringContaining(DOUBT)] });
    expect(shop.index()).toBe(before);
    const back = await shop.ok("POST", "/skep/v1/stacks/shop/rollback?guard=accept", { To });
    expect(back.Warnings).toMatchObject([{ Message: expect.stringContaining(DOUBT) }]);
    expect(shop.dataOf("shop_web")).toEqual(["old", "old"]);
  },
);

test("only a version from before the rotation asks, also after later deploys", async () => {
  const shop = await shopWithKey();
  await shop.set("secret", "key");
  await shop.store.update((tx) => rollOut(tx, Number.MAX_SAFE_INTEGER));
  await shop.up(3, "new");
  await expect(shop.rollBack(2)).rejects.toThrow(DOUBT);
  await shop.rollBack();
  expect([shop.envOf("shop_web"), shop.dataOf("shop_web")]).toEqual([["V=2"], ["new", "old"]]);
});

test("a deploy's own secret and a config go back without a question", async () => {
  const shop = await shopWithKey();
  await shop.up(3, "wrong");
  await shop.set("config", "site");
  expect((await shop.rollBack(2)).Warnings).toEqual([]);
  expect(shop.dataOf("shop_web")).toEqual(["old", "old"]);
});
