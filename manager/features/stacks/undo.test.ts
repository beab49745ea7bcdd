import { expect, test } from "vitest";
import { task } from "../../../test/lib/objects.ts";
import { app, changesOf, replicas, shopForTest } from "./testing.ts";

async function deployed(...versions: readonly number[]) {
  const shop = await shopForTest();
  const begin = () => shop.ok("GET", "/skep/v1/command-start");
  const up = async (v: number, more = [], began = undefined) => {
    const Began = began ?? (await begin());
    const Services = [app("web", { Env: [`V=${v}`] }), ...more];
    const { Version } = await shop.deploy({ Services }, { Began });
    return { Version, Began };
  };
  for (const v of versions) await up(v);
  const undo = (Undoes) =>
    shop.ok("POST", "/skep/v1/stacks/shop/rollback?guard=refuse", { Undoes });
  return { ...shop, begin, up, undo };
}

test("takes back its own deploy, also after a scaling", async () => {
  const { up, undo, update, envOf } = await deployed(1);
  const own = await up(2);
  await update("shop_web", (spec) => ({ ...spec, ...replicas(3) }));
  expect((await undo(own)).To).toBe(1);
  expect(envOf("shop_web")).toEqual(["V=1"]);
  await expect(undo(own)).rejects.toThrow("has deployed or rolled back shop since");
});

test.each([2, 3])("leaves somebody else's later deploy of V=%d", async (v) => {
  const { up, undo, envOf } = await deployed(1);
  const own = await up(2);
  await up(v);
  await expect(undo(own)).rejects.toThrow("has deployed or rolled back shop since");
  expect(envOf("shop_web")).toEqual([`V=${v}`]);
});

test("leaves somebody else's change of a service", async () => {
  const { up, undo, update } = await deployed(1);
  const own = await up(2);
  await update("shop_web", (spec) => ({ ...spec, Labels: { ...spec.Labels, fixed: "yes" } }));
  await expect(undo(own)).rejects.toThrow("another command has changed shop since");
});

test("does not overtake a fix that began after its deploy", async () => {
  const { begin, up, undo, envOf } = await deployed(1);
  const own = await up(2);
  const fix = await begin();
  await undo(own);
  await up(3, [], fix);
  expect(envOf("shop_web")).toEqual(["V=3"]);
});

test("refuses for a first deploy, and for one that has changed nothing", async () => {
  const { up, undo } = await deployed();
  await expect(undo(await up(1))).rejects.toThrow("shop has no earlier version");
  await up(2);
  await expect(undo(await up(2))).rejects.toThrow("has made no new version");
});

test("refuses while a migration runs", async () => {
  const { up, undo, store, service } = await deployed(1);
  const own = await up(2, [
    app("migrate", {}, { Mode: { ReplicatedJob: {} } }),
    app("api", {}, { Labels: { "skep.after": "migrate:completed" } }),
  ]);
  const [{ id: nodeId }] = store.view((tx) => [...tx.all("node")]);
  const running = task("t", service("shop_migrate").id, { nodeId, state: "running" });
  await store.update((tx) => tx.create("task", { ...running, serviceName: "shop_migrate" }));
  await expect(undo(own)).rejects.toThrow("shop_migrate still runs");
});

test("no rollback brings back a short time to start", async () => {
  const { deploy, rollBack, service } = await shopForTest();
  for (const time of ["25s", "10m"]) {
    const Labels = { "skep.start.timeout": time };
    await deploy({ Services: [app("web", { Env: [`V=${time}`] }, { Labels })] });
  }
  await rollBack();
  const { Labels, TaskTemplate } = service("shop_web").spec;
  expect([Labels["skep.start.timeout"], TaskTemplate.ContainerSpec.Env]).toEqual([
    "10m",
    ["V=25s"],
  ]);
});

async function deployedWithShortTime(state: string) {
  const shop = await shopForTest();
  const up = (v: number, time: string, Untimed = ["shop_web"]) => {
    const web = app("web", { Env: [`V=${v}`] }, { Labels: { "skep.start.timeout": time } });
    return shop.deploy({ Services: [web] }, { Untimed });
  };
  for (const v of [1, 2]) await up(v, "2m");
  const [{ id: nodeId }] = shop.store.view((tx) => [...tx.all("node")]);
  const own = task("t", shop.service("shop_web").id, { nodeId, state });
  const desiredState = ["failed", "complete"].includes(state) ? "shutdown" : "running";
  await shop.store.update((tx) => tx.create("task", { ...own, desiredState }));
  const setUpdate = (state) =>
    shop.store.update((tx) =>
      tx.update("service", { ...shop.service("shop_web"), updateStatus: { state, startedMs: 1 } }),
    );
  await setUpdate("completed");
  return { ...shop, up, setUpdate, own };
}

test.each(["running", "complete"])(
  "an unchanged deploy leaves a %s service's short time, and so the way back",
  async (state) => {
    const { up, rollBack, envOf } = await deployedWithShortTime(state);
    expect(changesOf(await up(2, "10m"))).toEqual([]);
    await rollBack();
    expect(envOf("shop_web")).toEqual(["V=1"]);
  },
);

test.each([
  ["changes", "running", 3, ["shop_web"]],
  ["is still starting", "starting", 2, ["shop_web"]],
  ["has failed for good", "failed", 2, ["shop_web"]],
  ["is given the time by its user", "running", 2, []],
])("a service that %s loses its short time to start", async (_, state, v, untimed) => {
  const { up, service } = await deployedWithShortTime(state);
  await up(v, "10m", untimed);
  expect(service("shop_web").spec.Labels["skep.start.timeout"]).toBe("10m");
});

test("an unchanged deploy does not disturb an update that has a short time", async () => {
  const { up, service, setUpdate } = await deployedWithShortTime("starting");
  await setUpdate("updating");
  expect(changesOf(await up(2, "10m"))).toEqual([]);
  expect(service("shop_web").updateStatus.state).toBe("updating");
});

test("a service that has completed, and failed since, loses its short time", async () => {
  const { up, service, store, own } = await deployedWithShortTime("complete");
  const later = task("u", own.serviceId, { nodeId: own.nodeId, slot: own.slot, state: "failed" });
  await store.update((tx) => tx.create("task", { ...later, desiredState: "shutdown" }));
  await up(2, "10m");
  expect(service("shop_web").spec.Labels["skep.start.timeout"]).toBe("10m");
});
