/** What the routes do with anonymous volumes, whichever client calls them. */
import { expect, test } from "vitest";
import { task } from "../../../test/lib/objects.ts";
import { nodeForTest } from "../../gateway/testing/gateway.ts";
import { CONTAINERS } from "../../image-volumes/containers-driver.ts";
import { FEATURES } from "../../process/features.ts";
import { STORAGE_LOOKS } from "../../volumes/mounts/looks.ts";
import { app, shopForTest } from "../stacks/testing.ts";

const volumeOf = (slot: number) => `a${slot}`.repeat(32);

/** The database has a replica in each of these states, and `web` depends on it. */
async function shopWith(...states: string[]) {
  const node = { isSilent: false, asked: [], empty: [] };
  const containers = {
    async volumesOf({ slot }) {
      node.asked.push(slot);
      if (node.isSilent) throw new Error("it does not answer");
      return { "/data": volumeOf(slot) };
    },
    pathsOf: async () => ["/data"],
  };
  const ask = async ({ order }) => ({ kind: node.empty.includes(order.storage) ? "none" : "data" });
  const views = new Map([
    [CONTAINERS, containers],
    [STORAGE_LOOKS, { ask, lastContentOf() {} }],
  ]);
  const shop = await shopForTest(FEATURES, { read: (key) => views.get(key) });
  await shop.stockDeploy(app("db", {}, { Mode: { Replicated: { Replicas: states.length } } }));
  await shop.stockDeploy(app("web", {}, { Labels: { "skep.after": "db:started" } }));
  const db = () => shop.service("shop_db");
  await shop.store.update((tx) => {
    tx.create("node", nodeForTest("w"));
    for (const [at, state] of states.entries()) {
      const desired = state === "running" ? state : "shutdown";
      const made = task(`t${at}`, db().id, { nodeId: "w", slot: at + 1, state, desired });
      const container = { containerId: `c${at}`, pid: 1, exitCode: 0 };
      tx.create("task", { ...made, status: { ...made.status, container } });
    }
  });
  const post = (path: string, more = {}) =>
    shop.ok("POST", `/skep/v1/${path}`, { Services: ["shop_db"], ...more });
  const isKept = () => JSON.stringify(db().spec).includes(volumeOf(1));
  return { shop, node, db, post, isKept };
}

test.for([
  ["stop", "running"],
  ["restart", "running"],
  ["services/shop_db/restart", "running"],
  ["start", "failed"],
  ["start", "complete"],
])("%s keeps the volume of a single %s replica", async ([path, state]) => {
  const { post, isKept } = await shopWith(state);
  await post(path);
  expect(isKept()).toBe(true);
});

test.for([{ Discard: true }, { Check: true }])("a stop with %j keeps nothing", async (more) => {
  const { post, isKept, db } = await shopWith("running");
  await post("stop", more);
  expect(db().stoppedMs === undefined).toBe("Check" in more);
  await post("start");
  expect(isKept()).toBe(false);
});

test("a start gives up no volume of a dependency", async () => {
  const { post, isKept } = await shopWith("failed");
  const { Notes } = await post("start", { Services: ["shop_web"], Discard: true });
  expect([isKept(), Notes]).toEqual([true, [expect.stringContaining("shop_db keeps the data")]]);
});

test("the start of a replica beside a running one is guarded", async () => {
  const { shop, post, node } = await shopWith("failed", "running");
  const before = shop.index();
  await expect(post("start?guard=refuse", { Strict: true })).rejects.toThrow("shop_db loses");
  expect(shop.index()).toBe(before);
  const { Services, Warnings } = await post("start?guard=accept", { Strict: true });
  expect([Services[0].Action, Warnings.length]).toEqual(["start", 1]);
  expect(node.asked).not.toContain(2);
});

test.for(["stop", "restart", "services/shop_db/restart"])(
  "%s of two replicas needs a yes, and names a way ahead for each client",
  async (path) => {
    const { shop, post, db } = await shopWith("running", "running");
    const [before, byId] = [shop.index(), { Services: [db().id], Again: [] }];
    await expect(post(path, byId)).rejects.toThrow(/shop_db loses.*accept=anonymous-volumes/);
    await expect(post(`${path}?guard=refuse`)).rejects.toThrow("--discard-anon-volumes shop_db");
    expect(shop.index()).toBe(before);
    const { Warnings } = await post(`${path}?guard=accept&warnings=1`);
    expect(Warnings).toEqual([expect.stringContaining("shop_db loses")]);
  },
);

test("a yes is not enough for a strict request", async () => {
  const { post } = await shopWith("running", "running");
  const strict = post("restart?guard=accept", { Strict: true });
  await expect(strict).rejects.toThrow("shop_db would lose");
});

test("a stop leaves a silent node to the start, which a removal can't", async () => {
  const { shop, post, node, db, isKept } = await shopWith("running");
  node.isSilent = true;
  await expect(post("stop", { Strict: true, Before: "down" })).rejects.toThrow("does not answer");
  await post("stop", { Strict: true });
  await post("stop", { Strict: true });
  expect((await shop.ok("GET", "/services/shop_db")).SkepUncheckedVolumes).toBe(true);
  await expect(post("start", { Strict: true })).rejects.toThrow("Try again when its node answers");
  node.isSilent = false;
  await post("start", { Strict: true });
  expect([isKept(), db().hasUncheckedVolumes]).toEqual([true, undefined]);
});

test("a restore goes on without a node that is down", async () => {
  const { shop, post } = await shopWith("running", "running");
  const status = { state: "down", message: "", addr: "" };
  await shop.store.update((tx) => tx.update("node", { ...tx.get("node", "w"), status }));
  await expect(post("stop", { Strict: true })).rejects.toThrow("host-w is down");
  expect((await post("stop", { Strict: true, Before: "restore" })).Warnings).toEqual([]);
});

test.for([
  ["stop", "running", {}],
  ["restart", "running", { Again: [] }],
  ["start", "failed", { Again: [] }],
])("a %s by id keeps the volume", async ([path, state, more]) => {
  const { post, isKept, db } = await shopWith(state);
  await post(path, { Services: [db().id], ...more });
  expect(isKept()).toBe(true);
});

test("a running replica's empty volume counts as data, because its stop may fill it", async () => {
  const { post, node } = await shopWith("running", "failed");
  node.empty.push(volumeOf(1), volumeOf(2));
  for (const path of ["stop", "restart"])
    await expect(post(path, { Strict: true })).rejects.toThrow("shop_db would lose");
  expect((await post("start?guard=refuse", { Strict: true })).Warnings).toEqual([]);
});

test("ended replicas restart without a word only if the volumes of all are empty", async () => {
  const { post, node } = await shopWith("failed", "failed");
  node.empty.push(volumeOf(2));
  await expect(post("restart", { Strict: true })).rejects.toThrow("shop_db would lose");
  node.empty.push(volumeOf(1));
  expect((await post("restart?guard=refuse", { Strict: true })).Warnings).toEqual([]);
});
