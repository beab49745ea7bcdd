/** A change that leaves a mount's data behind is refused, and data that come too late for that are a problem. */
import { describe, expect, test } from "vitest";
import { app, mount, nfs, openShop } from "./shop.ts";

const LEAVING = {
  "another volume": [["data:/db"], ["other:/db"]],
  "another folder": [["/home/ann/data:/db"], ["/home/bob/data:/db"]],
  "a folder for a volume": [["data:/db"], ["/srv/data:/db"]],
  "a volume for a folder": [["/srv/data:/db"], ["data:/db"]],
  "the same volume further out": [["data:/pg/data"], ["data:/pg"]],
  "the same volume further in": [["data:/pg"], ["data:/pg/data"]],
  "another volume over a part": [["data:/pg"], ["data:/pg", "wal:/pg/wal"]],
  "a mistyped path": [["data:/var/lib/db"], ["data:/var/lib/bd"]],
  "a subpath": [["data:/db"], [mount("data:/db", { Subpath: "v2" })]],
  "another share": [[mount("data:/db", nfs(":/a"))], [mount("data:/db", nfs(":/b"))]],
  "a tmpfs": [["data:/db"], [{ Type: "tmpfs", Target: "/db" }]],
  "no mount": [["data:/db"], []],
  "two swapped volumes": [
    ["one:/1", "two:/2"],
    ["two:/1", "one:/2"],
  ],
};

describe.each(Object.entries(LEAVING))("a change to %s", (name, [first, second]) => {
  test.each(["an update", "a new deploy"])("in %s is refused", async (how) => {
    const shop = await openShop();
    await shop.up([app("db", first)]);
    expect(shop.records()).toBe(0);
    if (how === "a new deploy") await shop.down();
    const before = shop.index();
    for (const guard of ["refuse", undefined]) {
      const { refused, outcomes } = await shop.up([app("db", second)], { guard, seconds: 0 });
      expect(refused).toMatch(/no longer has its earlier data.*skep volume leave/);
      expect([outcomes[0], shop.index()]).toEqual(["leaves", before]);
    }
  });

  // No node can look into a share, so it never counts as empty.
  if (name === "another share") return;
  test("before a last write is a problem until it is undone", async () => {
    const shop = await openShop();
    await shop.up([app("db", first)]);
    await shop.upBeforeLastWrite([app("db", second)]);
    expect(shop.problems()).toHaveLength(1);
    expect((await shop.up([app("db", first)])).refused).toBe("");
    expect(shop.problems()).toEqual([]);
  });
});

const GOING_ON = {
  "another spelling": [["/srv/data:/db"], ["/srv//data/:/db/"]],
  "a part of the folder at its place": [["/srv/data:/pg"], ["/srv/data/db:/pg/db"]],
  "one more volume": [["data:/db"], ["data:/db", "logs:/logs"]],
  "another name for the share": [
    [mount("data:/db", nfs(":/a"))],
    [mount("new:/db", nfs(":/a", "addr=192.0.2.9,hard"))],
  ],
  "another volume that is only read": [["data:/db:ro"], ["other:/db:ro"]],
};

test.each(Object.entries(GOING_ON))("%s is not guarded", async (_name, [first, second]) => {
  const shop = await openShop();
  await shop.up([app("db", first)]);
  const { refused } = await shop.up([app("db", second)], { guard: "refuse" });
  expect([refused, shop.problems()]).toEqual(["", []]);
});

describe("the problem", () => {
  async function leftShop(options?, rest = {}) {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"])]);
    const home = shop.cluster.nodeOf("shop_db");
    const up = options ? shop.up : shop.upBeforeLastWrite;
    return { shop, home, ...(await up([app("db", ["other:/db"], rest)], options)) };
  }

  test("names the earlier data, and outlasts other changes, a removal and a rename", async () => {
    const { shop, home } = await leftShop();
    await shop.up([app("db", ["other:/db"], { Image: "pg:2" })], { guard: "refuse" });
    await shop.down();
    await shop.up([app("pg", ["other:/db"])], { guard: "refuse" });
    expect(shop.problems()).toMatchObject([
      {
        title: "shop_pg runs on new data while its earlier data are elsewhere",
        cause: expect.stringMatching(
          `^The earlier data of /db are in the volume data on host-${home} \\(1.95 KiB, last written 1970`,
        ),
        next: { command: "skep service accept-data shop_pg" },
      },
    ]);
  });

  test.each([
    ["accept-data", (shop) => shop.accept("shop_db")],
    ["volume forget", (shop) => shop.cluster.forget("data")],
    ["a rollback", (shop) => shop.rollBack("refuse")],
    [
      "docker volume rm",
      (shop, home) => shop.cluster.machine(home).volumes.delete("data") && shop.followLists(),
    ],
  ])("ends with %s", async (_name, end) => {
    const { shop, home } = await leftShop();
    await end(shop, home);
    expect(shop.problems()).toEqual([]);
  });

  test.each([
    [{ guard: "accept" }, {}],
    [{ guard: "refuse" }, { Labels: { "skep.volume": "anywhere" } }],
  ])("does not begin after %j %j, but the data are named", async (options, rest) => {
    const { shop, warned } = await leftShop(options, rest);
    expect([warned, shop.problems()]).toEqual([expect.stringContaining("volume data"), []]);
  });

  test("stays accepted if a rename with a late prune is undone", async () => {
    const { shop } = await leftShop();
    await shop.upBeforeLastWrite([app("pg", ["third:/db"])]);
    await shop.up([app("pg", ["third:/db"])], { Prune: true });
    expect(shop.problems()).toHaveLength(1);
    await shop.accept("shop_pg");
    const { refused } = await shop.up([app("db", ["third:/db"])], { Prune: true, guard: "refuse" });
    expect([refused, shop.problems()]).toEqual(["", []]);
  });

  test("lasts for a service that runs on beside a successor whose data are accepted", async () => {
    const { shop } = await leftShop();
    await shop.upBeforeLastWrite([app("pg", ["third:/db"])]);
    await shop.accept("shop_pg");
    expect(shop.problems()).toMatchObject([{ title: expect.stringMatching(/^shop_db /) }]);
  });

  test("does not excuse leaving accepted data for the earlier ones", async () => {
    const { shop } = await leftShop({ guard: "accept" });
    expect((await shop.rollBack()).refused).toContain("They stay in the volume other");
  });

  test("returns if the way back fails, and then ends with a yes", async () => {
    const { shop } = await leftShop();
    await shop.up([app("db", ["data:/db"])]);
    await shop.failUpdate();
    expect(shop.problems()).toHaveLength(1);
    await shop.up([app("db", ["data:/db"])]);
    await shop.up([app("db", ["other:/db"])], { guard: "accept" });
    expect([shop.problems(), shop.records()]).toEqual([[], 0]);
  });

  test.each([false, true])(
    "begins with another edit after the way back, removed: %s",
    async (isRemoved) => {
      const { shop } = await leftShop();
      await shop.up([app("db", ["data:/db"])]);
      if (isRemoved) await shop.down();
      const hiding = [app("db", ["data:/db", "wal:/db/wal"])];
      expect((await shop.up(hiding, { guard: "refuse" })).refused).toContain("/db/wal no longer");
    },
  );

  test("begins with another edit on the way back", async () => {
    const { shop } = await leftShop();
    await shop.upBeforeLastWrite([app("db", ["data:/db", "wal:/db/wal"])]);
    expect(shop.problems()).toMatchObject([{ cause: expect.stringContaining("of /db/wal") }]);
  });

  test("leaves no record once the node has said that the data are gone", async () => {
    const { shop, home } = await leftShop();
    expect(shop.settled()).toBe(0);
    shop.cluster.machine(home).volumes.delete("data");
    expect(shop.settled()).toBe(1);
  });

  test("follows a share whose service has no replica", async () => {
    const shop = await openShop();
    const up = (device, Replicas) =>
      shop.up([app("db", [mount("d:/db", nfs(device))], { Replicas })]);
    await up(":/a", 1);
    await up(":/a", 0);
    expect((await up(":/b", 1)).outcomes).toEqual(["leaves"]);
  });

  test("does not begin for another program at the same path, or an inner mount that starts again", async () => {
    const shop = await openShop();
    const nested = app("web", ["/srv/app:/app", "modules:/app/modules"], { Image: "web" });
    await shop.up([app("redis", ["r:/data"], { Image: "redis" }), nested]);
    await shop.down();
    await shop.cluster.forget("modules");
    const next = [app("minio", ["m:/data"], { Image: "minio" }), nested];
    expect([(await shop.up(next, { guard: "refuse" })).refused, shop.problems()]).toEqual(["", []]);
  });

  test("follows a mount that was read-only meanwhile", async () => {
    const shop = await openShop();
    for (const one of ["data:/db", "data:/db:ro"]) await shop.up([app("db", [one])]);
    await shop.upBeforeLastWrite([app("db", ["other:/db"])]);
    expect(shop.problems()).toHaveLength(1);
  });
});

describe("an image's VOLUME", () => {
  test.each([
    ["moves", [], ["/data"], ["/srv/data"]],
    ["moves away from the volume", ["data:/pg"], ["/pg"], ["/bitnami"]],
    ["moves away from above the volume", ["data:/pg/data"], ["/pg"], ["/bitnami"]],
    ["moves out of the volume", ["data:/pg/data"], ["/pg/data"], ["/pg"]],
    ["hides a part of the volume", ["data:/pg"], [], ["/pg/data"]],
  ])("that %s is guarded", async (_name, mounts, first, second) => {
    const shop = await openShop();
    await shop.up([app("db", mounts)], { paths: first });
    const next = [[app("db", mounts, { Image: "pg:2" })], { paths: second }];
    const { refused, warned } = await shop.up(...next);
    expect(refused).toContain("earlier data");
    expect(warned).not.toContain("keeps its data");
    await shop.upBeforeLastWrite(...next);
    expect(shop.problems()).toHaveLength(1);
    await shop.rollBack("refuse");
    expect(shop.problems()).toEqual([]);
  });

  test("that is added beside the data is not guarded, nor one that the mount follows", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/pg"])]);
    const up = (target, Image, paths) =>
      shop.up([app("db", [`data:${target}`], { Image })], { paths, guard: "refuse" });
    expect((await up("/pg", "pg:2", ["/cache"])).refused).toBe("");
    expect((await up("/pg", "pg:3", ["/cache", "/pg"])).refused).toBe("");
    expect((await up("/srv", "pg:4", ["/cache", "/srv"])).refused).toBe("");
    expect(shop.problems()).toEqual([]);
  });

  test("that is added is not guarded while the one above the data stays", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/pg/data"])], { paths: ["/pg"] });
    const next = [app("db", ["data:/pg/data"], { Image: "pg:2" })];
    expect((await shop.up(next, { paths: ["/pg", "/cache"], guard: "refuse" })).refused).toBe("");
  });

  test("that has moved is found again by a mount at its new path", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/pg"])], { paths: ["/pg"] });
    for (const [target, problems] of [
      ["/pg", 1],
      ["/srv", 0],
    ]) {
      const next = [app("db", [`data:${target}`], { Image: "pg:2" })];
      await (problems ? shop.upBeforeLastWrite : shop.up)(next, { paths: ["/srv"] });
      expect(shop.problems()).toHaveLength(problems);
    }
  });

  test("is left by a rename, and found again under the old name", async () => {
    const shop = await openShop();
    const up = (name, rest = {}) => shop.up([app(name, [])], { paths: ["/data"], ...rest });
    await up("db");
    expect((await up("pg", { Prune: true })).refused).toContain("the earlier data of shop_db");
    await shop.upBeforeLastWrite([app("pg", [])], { paths: ["/data"], Prune: true });
    expect(shop.problems()).toHaveLength(1);
    await up("db", { Prune: true, guard: "refuse" });
    expect([shop.cluster.nodesOf("shop_db").length, shop.problems()]).toEqual([1, []]);
    expect((await up("pg", { Prune: true, guard: "refuse" })).refused).toContain("earlier data");
  });

  test.each([
    [{ AnonymousVolumes: "renew" }, {}],
    [{}, { Labels: { "skep.image-volumes": "discard" } }],
  ])("may be given up: %j %j", async (options, rest) => {
    const shop = await openShop();
    await shop.up([app("db", [])], { paths: ["/data"] });
    const next = { paths: ["/data"], guard: "refuse", ...options };
    const { refused, warned } = await shop.up([app("db", [], rest)], next);
    expect([refused, shop.problems()]).toEqual(["", []]);
    expect(warned).toContain("no longer has its earlier data");
  });

  test("is split by a second replica", async () => {
    const shop = await openShop();
    await shop.up([app("db", [])], { paths: ["/data"] });
    const two = [app("db", [], { Replicas: 2 })];
    const { outcomes, refused } = await shop.up(two, { paths: ["/data"] });
    expect([outcomes, refused]).toEqual([
      ["splits"],
      expect.stringContaining("not all see the same data"),
    ]);
  });
});
