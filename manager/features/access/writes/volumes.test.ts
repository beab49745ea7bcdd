import { describe, expect, test } from "vitest";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { isForeign } from "../../../../shared/domain/volumes/volume-identity.ts";
import { node } from "../../../../test/lib/objects.ts";
import { volumeOwnersOf } from "../../../dispatcher/spec-source.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { homeAt } from "../../../volumes/home.ts";
import { bindOwner, volumeOwnerOn } from "../../../volumes/owner.ts";
import { foreignServersOf } from "../../autoscale/reporter.ts";
import { app, bind, denied, ok, teamsForTest, volume } from "./testing.ts";

const declared = (stack, name) =>
  volume(name, { VolumeOptions: { Labels: { [STACK_LABEL]: stack } } });
const db = (stack, mount, Labels = {}) => app("db", { Mounts: [mount] }, { Labels }, stack);
const HOME = { "skep.volume": "home" };

async function start(grants?) {
  const teams = await teamsForTest(grants);
  const { store } = teams;
  return {
    ...teams,
    isTeams: (name, identity, nodeId = NODE_ID) =>
      store.view((tx) => !isForeign(volumeOwnerOn(tx, name, nodeId), identity)),
    settle: (name, identity) =>
      store.update((tx) =>
        tx.create("volumeHome", { ...homeAt(name, NODE_ID, () => {}), used: true, identity }),
      ),
  };
}

test("a claim gets only what Skep makes for the team", async () => {
  const { jane, admin, store, named, isTeams } = await start();
  await ok(jane.create(db("shop", volume("shop_data"))));
  const found = ["task:t.owner1", "task:t", "task:t.owner2", "created:1"];
  expect(found.filter((one) => isTeams("shop_data", one))).toEqual(["task:t.owner1"]);

  await ok(admin.create(db("logs", volume("shop_data", { ReadOnly: true }))));
  const sent = (name) => {
    const { id: serviceId, spec } = named("service", name);
    const bytes = store.view((tx) => volumeOwnersOf(tx, { serviceId, nodeId: NODE_ID }, spec));
    return JSON.parse(Buffer.from(bytes).toString())[0];
  };
  expect(sent("shop_db")).toEqual({ stack: "shop", owner: "owner1", identities: ["task:none"] });
  expect(sent("logs_db")).toEqual({ stack: "shop", owner: "owner1", identities: [""] });
});

test("a team may leave its own service's folder, and no other", async () => {
  const { jane, admin, settle } = await start(["path=/srv/pg", "path=/srv/new"]);
  const leave = (name) => jane.post("/skep/v1/volumes/leave", { Names: [name] });
  await ok(jane.create(db("shop", bind("/srv/pg"))));
  await ok(admin.create(db("logs", bind("/srv/pg"))));
  for (const name of ["shop_db", "logs_db"]) await settle(`${name}:/srv/pg`, "filled:1");
  const moved = db("shop", bind("/srv/new"));
  expect((await jane.update(moved)).message).toContain("skep volume leave /srv/pg");
  expect(await denied(leave("/srv/pg"))).toContain("SERVICE:/srv/pg");
  for (const name of ["logs_db:/srv/pg", "absent:/srv/pg"])
    expect(await denied(leave(name))).toContain("is in no stack of jane");
  await ok(leave("shop_db:/srv/pg"));
  await ok(jane.update(moved));
});

test("a hand-over gives the home's volume, and the others of its name when it names them", async () => {
  const { admin, settle, isTeams } = await start();
  await ok(admin.create(db("misc", volume("misc_data"), HOME)));
  await settle("misc_data", "created:1");
  const given = () => ["created:1", "created:2"].filter((one) => isTeams("misc_data", one));
  await ok(admin.post("/skep/v1/stacks/misc/hand-over", {}));
  expect(given()).toEqual(["created:1"]);
  await ok(admin.post("/skep/v1/stacks/misc/hand-over", { Volumes: ["misc_data"] }));
  expect(given()).toEqual(["created:1", "created:2"]);
});

test.for([
  ["has its volume", {}, true],
  ["has lost its volume", { fault: "replaced" }, false],
])("a second hand-over and a start at a home that %s", async ([, fields, isOthersGiven]) => {
  const { admin, store, settle, isTeams } = await start();
  await store.update((tx) => tx.create("node", node("b")));
  await ok(admin.create(db("misc", volume("misc_data"), HOME)));
  await settle("misc_data", "created:1");
  await ok(admin.post("/skep/v1/stacks/misc/hand-over", {}));
  const home = store.view((tx) => tx.get("volumeHome", "misc_data"));
  await store.update((tx) => tx.update("volumeHome", { ...home, ...fields }));
  await ok(admin.post("/skep/v1/stacks/misc/hand-over", { Volumes: ["misc_data"] }));
  await store.update((tx) => bindOwner(tx, home));
  const given = [NODE_ID, "b"].map((id) => isTeams("misc_data", "created:2", id));
  expect(given).toEqual([false, isOthersGiven]);
});

test("a slot keeps the handed-over volume that a template names later", async () => {
  const { admin, jane, store, named } = await start();
  await ok(admin.post("/skep/v1/stacks/shop/hand-over", { Volumes: ["shop_data_1"] }));
  await ok(jane.create(db("shop", volume("shop_data_{{.Task.Slot}}"))));
  const { id: serviceId, spec } = named("service", "shop_db");
  const gets = (slot) => {
    const bytes = store.view((tx) => volumeOwnersOf(tx, { serviceId, slot }, spec));
    return !isForeign(JSON.parse(Buffer.from(bytes).toString())[0], "created:1");
  };
  expect([1, 2].map(gets)).toEqual([true, false]);
});

test("an admin's deploy is refused if a team has taken the name of its volume", async () => {
  const { admin, jane } = await start();
  await ok(jane.create(db("shop", declared("shop", "shop_staging_data"))));
  const deploy = (mount) =>
    admin.deploy({ Services: [db("shop_staging", mount)] }, {}, "shop_staging");
  const { status, message } = await deploy(declared("shop_staging", "shop_staging_data"));
  expect([status, message]).toEqual([400, expect.stringContaining("belongs to the stack shop")]);
  await ok(admin.update(db("shop", declared("shop", "shop_staging_data"), HOME)));
  await ok(deploy(volume("shop_staging_data")));
});

test("a login forgets the home of its own volume, and no other", async () => {
  const { jane, store, settle } = await start();
  await ok(jane.create(db("shop", volume("shop_data"))));
  await settle("shop_data", "task:t.owner1");
  await settle("billing_data", "task:u");
  const forget = (...Names) => jane.post("/skep/v1/volumes/forget", { Names });
  for (const other of ["billing_data", "nothing", "/srv"]) await denied(forget("shop_data", other));
  await ok(forget("shop_data"));
  const homes = store.view((tx) => [...tx.all("volumeHome")].map((one) => [one.id, one.nodeId]));
  expect(Object.fromEntries(homes)).toEqual({ shop_data: "", billing_data: NODE_ID });
});

test("a login can't delete a volume of its name that Skep has made for another", async () => {
  const { jane, settle } = await start();
  await ok(jane.create(db("shop", volume("shop_data"))));
  await ok(jane.send("DELETE", "/services/shop_db"));
  await settle("shop_data", "task:t");
  const removal = jane.post("/skep/v1/volumes/shop_data/remove?guard=accept", {});
  expect(await denied(removal)).toContain("hand-over shop --volume shop_data");
});

test("a login that uses a copy which no node has listed is told to have the nodes look", async () => {
  const { jane } = await start();
  await ok(jane.create(db("shop", volume("shop_data"))));
  const use = jane.post("/skep/v1/volumes/use", { Names: ["shop_data"], Node: NODE_ID });
  expect(await denied(use)).toContain("skep volume ls");
});

describe("what a login sets up", () => {
  test("of volumes is noted until an admin changes their labels", async () => {
    const { admin, jane, named } = await start(["volume=billing_data"]);
    const confined = () => named("service", "shop_db").confined;
    const spec = (Labels, Image = "app:1") =>
      app("db", { Image, Mounts: [volume("billing_data")] }, { Labels });
    await ok(admin.create(spec(HOME)));
    await ok(jane.update(spec(HOME, "app:2")));
    expect(confined()).toBeUndefined();
    await ok(jane.update(spec({ "skep.volume": "follow" })));
    await ok(admin.update(spec({ "skep.volume": "follow" }, "app:2")));
    expect(confined()).toEqual(["billing_data"]);
    await ok(admin.update(spec(HOME)));
    expect(confined()).toBeUndefined();
  });

  test.each([
    ["a login", [], undefined],
    ["a login with the grant", ["signal=redis"], "redis"],
    ["an admin", undefined, "redis"],
  ])("a signal of %s (%j) gets a later service of an admin: %s", async (_, grants, server) => {
    const { admin, jane, named, store } = await start(grants);
    const Labels = {
      "skep.scale": "1-3",
      "skep.scale.redis": "jobs",
      "skep.scale.redis.url": "redis://redis",
      "skep.scale.redis.target": "5",
    };
    await ok((grants ? jane : admin).create(app("worker", {}, { Labels })));
    await ok(admin.create({ Name: "redis", TaskTemplate: { ContainerSpec: { Image: "redis" } } }));
    const worker = named("service", "shop_worker");
    expect(store.view((tx) => foreignServersOf(tx, worker))[0]?.spec.Name).toBe(server);
  });
});
