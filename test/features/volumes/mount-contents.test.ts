/** A change of mounts is guarded only if the storage holds data that nobody keeps. */
import { describe, expect, test } from "vitest";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { NONE, UNKNOWN } from "../../../shared/domain/volumes/looks-topic.ts";
import { app, mount, nfs, openShop } from "./shop.ts";

async function shopWith(services, options = {}) {
  const shop = await openShop();
  await shop.up(services, options);
  return shop;
}

describe.each([
  ["another name", ["other:/db"]],
  ["another path", ["data:/bd"]],
  ["an inner mount", ["data:/db", "wal:/db/wal"]],
  ["no mount", []],
])("an empty volume that gets %s", (_name, mounts) => {
  async function editedShop() {
    const shop = await shopWith([app("db", ["data:/db"])]);
    shop.contents.set("data", NONE);
    shop.cluster.machine(shop.cluster.nodeOf("shop_db")).stopMs = 20_000;
    const { refused, warned } = await shop.up([app("db", mounts)]);
    await shop.lookAgain();
    expect([refused, warned, shop.problems(), shop.records()]).toEqual(["", "", [], 1]);
    await shop.cluster.run(25);
    return shop;
  }

  test("leaves no record once the old task has ended", async () => {
    const shop = await editedShop();
    await shop.lookAgain();
    expect([shop.problems(), shop.records()]).toEqual([[], 0]);
  });

  test("is a problem if the old task writes it as it stops, until that is deleted", async () => {
    const shop = await editedShop();
    shop.contents.delete("data");
    await shop.lookAgain();
    expect(shop.problems()).toMatchObject([{ severity: "critical" }]);
    shop.contents.set("data", NONE);
    await shop.lookAgain();
    expect([shop.problems(), shop.records()]).toEqual([[], 0]);
  });
});

test("the second look waits for the task of a pruned service", async () => {
  const shop = await shopWith([app("db", ["data:/db"])]);
  shop.contents.set("data", NONE);
  shop.cluster.machine(shop.cluster.nodeOf("shop_db")).stopMs = 20_000;
  await shop.up([app("pg", ["other:/db"])], { Prune: true });
  await shop.lookAgain();
  expect(shop.records()).toBe(1);
  await shop.cluster.run(25);
  await shop.lookAgain();
  expect(shop.records()).toBe(0);
});

test.each([
  ["a silent node", "data:/db", "data", UNKNOWN, /could not check its contents/],
  ["a share", mount("data:/db", nfs(":/a")), "data", NONE, /could not check its contents/],
  ["a missing folder", "/srv/db:/db", "/srv/db", { kind: "missing" }, /were in .* missing there/],
  ["a folder that no node has", "/srv/db:/db", "/srv/db", { kind: "absent" }, /missing there/],
  ["the volumes of other slots", "d{{.Task.Slot}}:/db", "d1", NONE, /earlier data/],
])("counts as data: %s", async (_name, one, storage, content, text) => {
  const rest = { Replicas: storage === "d1" ? 2 : 1 };
  const shop = await shopWith([app("db", [one], rest)]);
  shop.contents.set(storage, content);
  expect((await shop.up([app("db", [], rest)])).refused).toMatch(text);
});

test("empty volumes of all slots may be dropped", async () => {
  const shop = await shopWith([app("db", ["d{{.Task.Slot}}:/db"], { Replicas: 2 })]);
  shop.contents.set("d1", NONE).set("d2", NONE);
  expect((await shop.up([app("db", [], { Replicas: 2 })])).refused).toBe("");
});

test("another team's volume with a similar name is not taken for a slot's", async () => {
  const shop = await shopWith([app("db", ["d1:/db", "d2:/other"])]);
  await shop.up([app("db", ["d1:/db"])], { guard: "accept" });
  await shop.cluster.store.update((tx) =>
    tx.create("ownedVolume", { id: "d2", meta: newMeta(), owner: "other" }),
  );
  shop.contents.set("d1", NONE);
  expect((await shop.up([app("db", [])])).refused).toBe("");
});

test("a second replica is a problem only once the image's VOLUME holds data", async () => {
  const paths = ["/srv"];
  const shop = await shopWith([app("web", [])], { paths });
  shop.contents.set(Object.keys(shop.cluster.homes())[0], NONE);
  const { refused } = await shop.up([app("web", [], { Replicas: 2 })], { paths });
  expect([refused, shop.problems()]).toEqual(["", []]);
  shop.contents.clear();
  expect(shop.problems()).toMatchObject([{ severity: "warning" }]);
});

describe("a mount at an unrelated path", () => {
  test("is not guarded if the command changes too", async () => {
    const shop = await shopWith([app("db", ["data:/db"])]);
    const { refused } = await shop.up([app("db", ["data:/srv"], { Args: ["/srv"] })]);
    expect([refused, shop.records()]).toEqual(["", 0]);
  });

  test("stays a problem through another typo and image, until it is corrected", async () => {
    const shop = await shopWith([app("db", ["data:/db"])]);
    for (const target of ["/bd", "/bb"])
      await shop.upBeforeLastWrite([app("db", [`data:${target}`])]);
    await shop.up([app("db", ["data:/bb"], { Image: "pg:2" })]);
    expect(shop.problems()).toHaveLength(1);
    const { refused } = await shop.up([app("db", ["data:/db"], { Image: "pg:2" })]);
    expect([refused, shop.problems()]).toEqual(["", []]);
  });
});

describe.each(["up:/up", "/srv/up:/up"])("one of two writers of %s", (shared) => {
  const web = (...mounts) => app("web", mounts);
  const worker = (...mounts) => app("worker", mounts, { Args: ["work"] });

  test.each([false, true])("may drop its mount, after a removal: %s", async (isRemoved) => {
    const shop = await shopWith([web(shared), worker(shared)]);
    if (isRemoved) await shop.down();
    const { refused, warned } = await shop.up([web(shared), worker()]);
    expect([refused, warned, shop.records()]).toEqual(["", "", 0]);
  });

  test.each([
    ["both drop it", [shared], [web(), worker()]],
    ["the other only reads", [shared], [web(`${shared}:ro`), worker()]],
    ["the other gets it only now", [], [web(shared), worker()]],
    ["it gets other storage", [shared], [web(shared), worker("new:/up")]],
  ])("leaves the data if %s", async (_name, first, next) => {
    const shop = await shopWith([web(...first), worker(shared)]);
    expect((await shop.up(next)).refused).toContain("shop_worker: /up no longer");
    await shop.upBeforeLastWrite(next);
    expect(shop.problems()).not.toEqual([]);
  });

  test("is renamed with a guard instead of a refusal", async () => {
    const shop = await shopWith([web(shared), worker(shared)]);
    const renamed = [web(shared), { ...worker(shared), Name: "shop_jobs" }];
    expect((await shop.up(renamed)).refused).toContain("--prune");
    const { refused, warned } = await shop.up(renamed, { guard: "accept" });
    expect([refused, warned, shop.problems()]).toEqual([
      "",
      expect.stringContaining("Two writers"),
      [],
    ]);
  });
});
