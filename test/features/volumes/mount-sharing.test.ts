/** Who else has a mount's data: a renamed service, or another node. */
import { describe, expect, test } from "vitest";
import { writeSpec } from "../../../manager/control/service-writes.ts";
import { changedService } from "../../../manager/orchestrator/next-spec.ts";
import { twinWritersOf } from "../../../manager/volumes/mounts/writers.ts";
import { app, mount, NODES, nfs, openShop } from "./shop.ts";

describe("a rename", () => {
  test.each([
    ["a volume", "data:/db", "home"],
    ["a volume that may fail over", "data:/db", "anywhere"],
    ["a folder", "/srv/pg:/db", "home"],
    ["a share", mount("data:/db", nfs(":/a")), "home"],
  ])("with %s needs --prune, and then waits", async (_name, one, policy) => {
    const shop = await openShop(policy);
    await shop.up([app("db", [one])]);
    const home = shop.cluster.nodeOf("shop_db");
    const renamed = [app("pg", [one], { Image: "other:2" })];
    expect((await shop.up(renamed, { guard: "accept" })).refused).toMatch(/shop_db.*--prune/);
    shop.cluster.machine(home).stopMs = 20_000;
    const { outcomes } = await shop.up(renamed, { Prune: true, guard: "refuse" });
    expect(outcomes).toEqual(["goes-on"]);
    expect(shop.cluster.reasonOf("shop_pg")).toContain("waits for the end of task");
    await shop.cluster.run(25);
    const where = typeof one === "string" ? home : expect.any(String);
    expect([shop.cluster.nodeOf("shop_pg"), shop.problems()]).toEqual([where, []]);
  });

  test("is only a doubt if another program has the volume at another path", async () => {
    const shop = await openShop();
    await shop.up([app("upload", ["files:/in"])]);
    const next = [app("scan", ["files:/scan"], { Image: "other:2" })];
    expect((await shop.up(next, { guard: "refuse" })).refused).toMatch(/shop_upload.*--prune/);
    const { refused, warned } = await shop.up(next, { guard: "accept" });
    expect([refused, warned]).toEqual(["", expect.stringMatching(/shop_upload.*Two writers/)]);
  });

  test("is refused with another publisher's image and path", async () => {
    const shop = await openShop();
    await shop.up([app("redis", ["data:/bitnami/redis/data"], { Image: "bitnami/redis:7" })]);
    const { refused } = await shop.up([app("cache", ["data:/data"], { Image: "redis:8" })]);
    expect(refused).toMatch(/shop_redis.*--prune/);
  });

  test("of a global service waits too", async () => {
    const shop = await openShop();
    const global = (name) => [{ ...app(name, ["data:/db"]), Mode: { Global: {} } }];
    await shop.up(global("db"));
    for (const id of NODES) shop.cluster.machine(id).stopMs = 20_000;
    await shop.up(global("pg"), { Prune: true });
    expect(shop.cluster.nodesOf("shop_pg")).toEqual([]);
    await shop.cluster.run(25);
    expect(shop.cluster.nodesOf("shop_pg")).toEqual(NODES);
  });

  test.each([
    ["skep.start.timeout", "10m", /differ only by their names/],
    ["skep.shm-size", "256m", /differ only by their names/],
    ["skep.gpus", "1", /^$/],
    ["role", "second", /^$/],
  ])("is told from a second service by what the label %s means", async (name, value, refusal) => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"], { Labels: { [name]: value } })]);
    const { refused } = await shop.up([app("pg", ["data:/db"])], {
      Files: undefined,
      guard: "refuse",
    });
    expect(refused).toMatch(refusal);
  });

  test("is guarded if the old service is in no stack, and its volume has the stack's name", async () => {
    const shop = await openShop();
    await shop.cluster.create("db", app("db", ["shop_data:/db"]));
    await shop.cluster.run();
    const { refused } = await shop.up([app("pg", ["shop_data:/db"])], { guard: "refuse" });
    expect(refused).toMatch(/differ only by their names/);
  });

  test("of the stack is guarded if both write one volume", async () => {
    const shop = await openShop();
    await shop.cluster.create("old_db", app("db", ["data:/db"]));
    const { refused } = await shop.up([app("db", ["data:/db"])], { guard: "refuse", Orphans: [] });
    expect(refused).toContain("old_db writes the volume data too");
  });

  const TWIN = /writes the volume data too, and the two differ only by their names/;
  const [db, other] = [app("db", ["data:/db"]), { Args: ["backup"] }];
  test.each([
    ["the label shared", { Labels: { "skep.volume": "shared" } }, {}, /^$/],
    ["another file", other, { Files: ["shop/backup.yaml"] }, /^$/],
    ["another project's file", other, { Files: ["tools/compose.yaml"] }, /no longer has/],
    ["a service under a profile", {}, { Orphans: [] }, /^$/],
    ["another file with the same program", {}, { Files: ["shop/pg.yaml"] }, TWIN],
    ["a client that names no files", {}, { Files: undefined }, TWIN],
  ])("is not taken for %s", async (_name, rest, options, warning) => {
    const shop = await openShop();
    await shop.up([db]);
    const { refused, warned } = await shop.up([app("pg", ["data:/db"], rest)], {
      ...options,
      guard: "accept",
    });
    expect([refused, warned]).toEqual(["", expect.stringMatching(warning)]);
  });

  test.each([
    ["in another checkout", {}, { Files: ["shop2/compose.yaml"] }],
    ["after an upgrade", { Files: undefined }, {}],
  ])("is known by its program %s", async (_name, first, second) => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"], { Image: "shop-db" })], first);
    const { refused } = await shop.up([app("pg", ["data:/db"], { Image: "shop-pg" })], second);
    expect(refused).toContain("--prune");
  });

  test("of a folder's service to another node is guarded", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["/srv/pg:/db"], { on: "a" })]);
    const { refused } = await shop.up([app("pg", ["/srv/pg:/db"], { on: "b" })], { Prune: true });
    expect(refused).toContain("on host-a");
  });

  test("is not seen in a stack that comes back with one more service at the same path", async () => {
    const shop = await openShop();
    const both = [app("one", ["one:/data"]), app("two", ["two:/data"])];
    await shop.up(both);
    await shop.down();
    const { outcomes } = await shop.up([app("new", ["new:/data"]), ...both], { guard: "refuse" });
    expect([outcomes, shop.records()]).toEqual([["new", "goes-on", "goes-on"], 0]);
  });
});

describe("a new volume that two services share", () => {
  test.each(NODES)("goes at once to %s, which only the writer asks for", async (id) => {
    const shop = await openShop();
    const both = [app("reader", ["data:/in:ro"]), app("writer", ["data:/out"], { on: id })];
    await shop.up(both, { seconds: 1 });
    expect(shop.cluster.homes()).toEqual({ data: id });
  });

  test.each(NODES)("goes to %s if another client later sends them one by one", async (id) => {
    const { cluster, up } = await openShop();
    await up([app("web", ["old:/in"])]);
    await cluster.store.update((tx) => {
      const [web] = tx.by("service", "name", "shop_web");
      const spec = { ...web.spec, TaskTemplate: app("web", ["data:/in"]).TaskTemplate };
      writeSpec(tx, changedService(web, spec, undefined, cluster.clock.now()), "");
    });
    await cluster.run(2);
    await cluster.create("writer", app("writer", ["data:/out"], { on: id, Image: "other:2" }));
    await cluster.run();
    expect(cluster.homes()).toMatchObject({ data: id });
  });
});

describe("the notice of two writers", () => {
  const ACCEPTED = { Files: undefined, guard: "accept" };

  test.each([
    ["a volume", "data:/db", "volume data"],
    ["a folder", "/srv/pg:/db", "folder /srv/pg"],
    ["a share", mount("data:/db", nfs(":/a")), "volume data"],
  ])("lasts from a rename with %s until the prune", async (_name, one, storage) => {
    const shop = await openShop();
    await shop.up([app("db", [one])]);
    const renamed = [app("pg", [one])];
    await shop.up(renamed, ACCEPTED);
    const services = ["shop_db", "shop_pg"];
    expect(shop.cluster.store.view(twinWritersOf)).toEqual([{ storage, services }]);
    await shop.up(renamed, { ...ACCEPTED, Prune: true });
    expect(shop.cluster.store.view(twinWritersOf)).toEqual([]);
  });

  test.each([
    ["the label shared", "data:/db", { Labels: { "skep.volume": "shared" } }, ACCEPTED],
    ["another image", "data:/db", { Image: "backup" }, ACCEPTED],
    ["another command", "data:/db", { Args: ["backup"] }, ACCEPTED],
    ["no replica", "data:/db", { Replicas: 0 }, ACCEPTED],
    ["a reader", "data:/db:ro", {}, ACCEPTED],
    ["another volume", "other:/db", {}, ACCEPTED],
    ["files that define both", "data:/db", {}, {}],
  ])("is absent with %s", async (_name, one, rest, options) => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"]), app("pg", [one], rest)], options);
    expect(shop.cluster.store.view(twinWritersOf)).toEqual([]);
  });
});

describe("a volume that a worker has before the first deploy", () => {
  async function composedShop() {
    const shop = await openShop();
    shop.cluster.machine("b").volumes.set("data", "created:1");
    return shop;
  }

  test("is named with its command, and gets no home by the worker's report", async () => {
    const shop = await composedShop();
    expect((await shop.up([app("db", ["data:/db"])])).refused).toContain("volume use data host-b");
    expect(shop.cluster.homes()).toEqual({});
  });

  test("is not left behind on a drained node", async () => {
    const shop = await composedShop();
    await shop.cluster.setAvailability("b", "drain");
    expect((await shop.up([app("db", ["data:/db"])])).refused).toContain("volume use data host-b");
  });

  test("is found when it returns, also if the task runs on another node that was down", async () => {
    const shop = await composedShop();
    const { cluster } = shop;
    await cluster.setAvailability("a", "pause");
    for (const id of ["b", "c"]) await shop.setState(id, "down");
    await shop.up([app("db", ["data:/db"])]);
    await shop.setState("c", "ready");
    await cluster.run();
    await shop.followLists();
    await shop.followLists();
    expect([cluster.nodeOf("shop_db"), shop.problems()]).toEqual(["c", []]);
    await shop.setState("b", "ready");
    await shop.followLists();
    expect(shop.problems()).toMatchObject([{ next: { command: "skep volume use data host-b" } }]);
  });

  test.each([
    ["host-b", "c"],
    ["host-c", "b"],
  ])("is down, and a new node named %s has a volume of that name", async (hostname, holder) => {
    const shop = await composedShop();
    const { cluster } = shop;
    await shop.setState("b", "down");
    await shop.up([app("db", ["data:/db"], { on: "a" })]);
    await shop.setState("b", "ready");
    await shop.followLists();
    await shop.setState("b", "down");
    const node = cluster.store.view((tx) => tx.get("node", "c"));
    await cluster.store.update((tx) => tx.remove("node", "c"));
    await cluster.run();
    const description = { ...node.description, hostname };
    await cluster.store.update((tx) => tx.create("node", { ...node, description }));
    cluster.machine("c").volumes.set("data", cluster.machine("b").volumes.get("data"));
    await shop.followLists();
    const records = cluster.store.view((tx) => [...tx.all("mountRecord")]);
    expect(records).toMatchObject([{ state: "left", nodeIds: [holder] }]);
  });

  test("leaves no record if the only node that was down becomes the home", async () => {
    const shop = await composedShop();
    await shop.setState("b", "down");
    await shop.up([app("db", ["data:/db"], { on: "b" })]);
    await shop.setState("b", "ready");
    await shop.cluster.run();
    await shop.followLists();
    await shop.followLists();
    expect([shop.records(), shop.problems()]).toEqual([0, []]);
  });

  test("is not guarded with a constraint for that worker", async () => {
    const shop = await composedShop();
    const { refused } = await shop.up([app("db", ["data:/db"], { on: "b" })], { guard: "refuse" });
    expect([refused, shop.problems()]).toEqual(["", []]);
  });

  test("is not guarded once it is forgotten", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"])]);
    await shop.down();
    await shop.cluster.forget("data");
    await shop.cluster.run(2);
    const { refused } = await shop.up([app("db", ["data:/db"])], { guard: "refuse" });
    expect([refused, shop.problems()]).toEqual(["", []]);
  });
});
