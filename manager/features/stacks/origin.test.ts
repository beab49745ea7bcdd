import { describe, expect, test } from "vitest";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { app, changesOf, shopForTest } from "./testing.ts";

const checkout = (digit: string, rest: object = {}) => ({
  Checkout: { Commit: digit.repeat(40), Remotes: [`git.example/${digit}`], ...rest },
});
const web = (version: number) => ({ Services: [app("web", { Env: [`V=${version}`] })] });

async function shopOf(skepVersion = SKEP_VERSION) {
  const shop = await shopForTest();
  await shop.store.update((tx) => {
    const node = tx.get("node", NODE_ID);
    tx.update("node", { ...node, description: { ...node.description, skepVersion } });
  });
  return shop;
}

describe("a version's commit", () => {
  test("is that of its deploy, or of a rollback's target", async () => {
    const shop = await shopOf();
    await shop.deploy(web(1), checkout("a", { IsDirty: true }));
    await shop.deploy(web(2), checkout("b", { IsDirty: false }));
    await shop.deploy(web(3));
    await shop.rollBack(1);
    expect((await shop.history()).map((one) => [one.Client, one.Commit, one.IsDirty])).toEqual([
      ["ada", "a".repeat(40), true],
      ["ada", undefined, undefined],
      ["ada", "b".repeat(40), false],
      ["ada", "a".repeat(40), true],
    ]);
  });

  test("makes no version and changes no service by itself", async () => {
    const shop = await shopOf();
    await shop.deploy(web(1), checkout("a"));
    expect(changesOf(await shop.deploy(web(1), checkout("b")))).toEqual([]);
    expect(await shop.history()).toMatchObject([{ Commit: "a".repeat(40) }]);
  });

  test("is left out while a manager runs 0.4.0", async () => {
    const shop = await shopOf("0.4.0");
    await shop.deploy(web(1), checkout("a", { IsDirty: true }));
    expect((await shop.history())[0]).not.toHaveProperty("Commit");
  });

  test.each([
    [{ Commit: "main" }, /^Checkout.Commit: "main": expected the full hash/],
    [{ Root: "" }, /^Checkout.Root: /],
    [{ Remotes: ["https://ada:SECRET@git.example/a"] }, /^Checkout.Remotes: (?!.*SECRET)/],
  ])("refuses %j", async (wrong, message) => {
    await expect((await shopOf()).deploy(web(1), checkout("a", wrong))).rejects.toThrow(message);
  });
});
