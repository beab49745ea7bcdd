import { describe, expect, test } from "vitest";
import { openShop } from "../../../test/features/volumes/shop.ts";
import { forgotten } from "../../volumes/home.ts";
import { endRecords } from "../../volumes/mounts/records.ts";
import { claimStacks } from "../access/writes/owned-stacks.ts";
import { creatorOf, deployerOf, endedOrigins } from "./origin.ts";
import { app, changesOf, LABELS, shopForTest } from "./testing.ts";

const checkout = (digit: string, rest: object = {}) => ({
  Checkout: { Commit: digit.repeat(40), Remotes: [`git.example/${digit}`], ...rest },
});
const web = (version: number) => ({ Services: [app("web", { Env: [`V=${version}`] })] });

describe("a version's commit", () => {
  test("is that of its deploy, or of a rollback's target", async () => {
    const shop = await shopForTest();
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
    const shop = await shopForTest();
    await shop.deploy(web(1), checkout("a"));
    expect(changesOf(await shop.deploy(web(1), checkout("b")))).toEqual([]);
    expect(await shop.history()).toMatchObject([{ Commit: "a".repeat(40) }]);
  });

  test.each([
    [{ Commit: "main" }, /^Checkout.Commit: "main": expected the full hash/],
    [{ Root: "" }, /^Checkout.Root: /],
    [{ Remotes: ["https://ada:SECRET@git.example/a"] }, /^Checkout.Remotes: (?!.*SECRET)/],
  ])("refuses %j", async (wrong, message) => {
    await expect((await shopForTest()).deploy(web(1), checkout("a", wrong))).rejects.toThrow(
      message,
    );
  });
});

describe("a stack's repository", () => {
  const repositoryOf = async (shop) => (await shop.deploy(web(1), { Check: true })).Repository;

  test("is that of the last deploy from git, also of one that changed nothing", async () => {
    const shop = await shopForTest();
    await shop.deploy(web(1), checkout("a"));
    await shop.deploy(web(2));
    await shop.deploy(web(2), { ...checkout("c"), IsPart: true });
    expect(await repositoryOf(shop)).toEqual(checkout("a").Checkout);
    await shop.deploy(web(2), checkout("b"));
    expect(await repositoryOf(shop)).toEqual(checkout("b").Checkout);
  });

  test("keeps its root commit when a shallow clone deploys", async () => {
    const shop = await shopForTest();
    await shop.deploy(web(1), checkout("a", { Root: "1".repeat(40) }));
    await shop.deploy(web(2), checkout("a"));
    expect(await repositoryOf(shop)).toMatchObject({ Root: "1".repeat(40) });
  });

  test("is stored by a deploy that changes nothing else", async () => {
    const shop = await shopForTest();
    await shop.deploy(web(1));
    await shop.deploy(web(1), checkout("a"));
    expect(await repositoryOf(shop)).toMatchObject({ Remotes: ["git.example/a"] });
  });
});

describe("a volume's repository", () => {
  const db = (...names: readonly string[]) => {
    const VolumeOptions = { Labels: LABELS };
    const Mounts = names.map((Source, at) => ({
      Type: "volume",
      Source,
      Target: `/${at}`,
      VolumeOptions,
    }));
    return [app("db", { Mounts })];
  };
  const creators = ({ cluster }, ...names: readonly string[]) =>
    cluster.store.view((tx) => names.map((name) => creatorOf(tx, "shop", name)?.Commit[0]));

  test("stays through another repository's deploy and a removal of the stack", async () => {
    const shop = await openShop();
    await shop.up(db("old"));
    await shop.up(db("old", "first", "slot-{{.Task.Slot}}"), checkout("a"));
    await shop.down();
    expect(shop.cluster.store.view((tx) => deployerOf(tx, "shop"))).toEqual(checkout("a").Checkout);
    await shop.up(db("old", "first", "slot-{{.Task.Slot}}", "second"), checkout("b"));
    const names = ["old", "first", "slot-1", "slot-2", "second"];
    expect(creators(shop, ...names)).toEqual(["a", "a", "a", "a", "b"]);
  });

  test("is the stack's, if a deploy without git has made the volume", async () => {
    const shop = await openShop();
    await shop.up(db("first"), checkout("a"));
    await shop.up(db("first", "plain"));
    await shop.up(db("first", "plain"), checkout("b"));
    expect(creators(shop, "plain")).toEqual(["a"]);
  });

  test("stays when a team gets the removed stack's name, but the team does not learn it", async () => {
    const shop = await openShop();
    const { store } = shop.cluster;
    await shop.up(db("data"), checkout("a"));
    await shop.down();
    expect(await store.update((tx) => claimStacks(tx, ["shop"], () => "team"))).toEqual([]);
    await shop.up(db("own"), { guard: "accept" });
    // The gateway gives a new service its owner.
    await store.update((tx) => {
      for (const service of [...tx.all("service")])
        tx.update("service", { ...service, owner: "team" });
    });
    expect(store.view((tx) => deployerOf(tx, "shop"))).toBeUndefined();
    await shop.up(db("own"), checkout("b"));
    expect(creators(shop, "data", "own")).toEqual(["a", "b"]);
  });

  test("ends with the volume, and so does the stack's", async () => {
    const shop = await openShop();
    const { store } = shop.cluster;
    await shop.up(db("data"), checkout("a"));
    await shop.down();
    expect(store.view(endedOrigins)).toEqual([]);
    await store.update((tx) => {
      endRecords(tx, "data");
      tx.update("volumeHome", forgotten(tx.get("volumeHome", "data")));
    });
    expect(store.view((tx) => deployerOf(tx, "shop"))).toBeUndefined();
    expect(store.view(endedOrigins)).toHaveLength(1);
    await shop.up(db("data"), { ...checkout("b"), guard: "accept" });
    expect(creators(shop, "data")).toEqual(["b"]);
  });
});
