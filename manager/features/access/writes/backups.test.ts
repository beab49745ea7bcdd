/** Teams and other stacks back up their volumes to the place of the cluster's backups. */
import { expect, test } from "vitest";
import { newMeta } from "../../../store/new-meta.ts";
import { accessOf } from "../../../volumes/repository-access.ts";
import { inventoryOf } from "../../cluster-backups/recover/inventory.ts";
import { checkSecret } from "../../cluster-backups/schedule.ts";
import { placeOf } from "../../volume-backups/place.ts";
import { secretsOf } from "../../volume-backups/request.ts";
import { app, denied, file, ok, teamsForTest, volume } from "./testing.ts";

const SCHEDULE = "/skep/v1/backup/schedule";
const PLACE = "rest:https://b.example.com/x";
/** printf %s shop | openssl dgst -sha256 -hmac first */
const SHOPS_PASSWORD = "9a6a0c19ba71bb24161edd16bdc8db22be9fdc12e1fbe5b83fe2b89d23057fd8";

const backedUp = (stack, more = {}, name = `${stack}_data`) =>
  app("db", { Mounts: [volume(name)] }, { Labels: { "skep.backup": "@daily", ...more } }, stack);

async function start(Teams = true) {
  const teams = await teamsForTest();
  const { admin, store } = teams;
  for (const [Name, text] of Object.entries({ url: PLACE, password: "first\n" }))
    await ok(admin.post("/secrets/create", { Name, Data: btoa(text) }));
  const Secrets = { repository: "url", password: "password" };
  await ok(admin.post(SCHEDULE, { Schedule: "manual", Secrets, Teams }));
  const repositoryOf = (name, given?) =>
    store.view((tx) => {
      const secrets = secretsOf(tx, name, given);
      return { ...accessOf(tx, secrets, name), place: placeOf(tx, secrets) };
    });
  return { ...teams, repositoryOf };
}

test("each team gets repositories and a password of its own, without a grant", async () => {
  const { jane, login, repositoryOf } = await start();
  const max = await login("max", "deploy", ["blog"]);
  await ok(jane.deploy({ Services: [backedUp("shop")] }));
  await ok(max.create({ ...backedUp("blog"), Labels: { "skep.backup": "@daily" } }));
  const [shop, blog] = [repositoryOf("shop_data"), repositoryOf("blog_data")];
  expect(shop).toMatchObject({ location: `${PLACE}/_shop.shop_data`, password: SHOPS_PASSWORD });
  expect(blog.location).toBe(`${PLACE}/_blog.blog_data`);
  expect(blog.password).not.toBe(shop.password);
  expect(blog.place).not.toBe(shop.place);
  await denied(max.post("/skep/v1/volumes/snapshots", { Name: "shop_data" }));
  const Volumes = [{ Name: "blog_data", From: "shop_data", ID: "5".repeat(64) }];
  await denied(max.post("/skep/v1/volumes/restore", { Volumes }));
  expect(repositoryOf("blog_data", { team: "shop" })).toEqual(blog);
});

test("a volume keeps its repository when its service is gone", async () => {
  const { jane, repositoryOf } = await start();
  await ok(jane.create(backedUp("shop")));
  const before = repositoryOf("shop_data");
  await ok(jane.send("DELETE", "/services/shop_db"));
  expect(repositoryOf("shop_data")).toEqual(before);
});

test("a team's own secret gets none of the place's", async () => {
  const { jane, repositoryOf } = await start();
  await ok(jane.post("/secrets/create", file("own", "rest:https://own.example.com/")));
  const withCa = await jane.create(backedUp("shop", { "skep.backup.ca": "own" }));
  expect(withCa.message).toContain("expected a secret for skep.backup.repository too");
  const own = { "skep.backup.repository": "own", "skep.backup.password": "own" };
  expect(await denied(jane.create(backedUp("shop", own)))).toMatch(/root on the nodes.* --teams/);
  await ok(jane.create(backedUp("shop")));
  expect(() => repositoryOf("shop_data", { ca: "shop_own" })).toThrow("Name the secrets");
});

test("the place is open only to teams, and only while an admin says so", async () => {
  const { admin, jane, store } = await start(false);
  expect(store.view((tx) => [...tx.all("clusterBackup")][0])).not.toHaveProperty("servesTeams");
  expect((await jane.create(backedUp("shop"))).message).toContain("skep backup schedule --teams");
  await ok(admin.post(SCHEDULE, { Teams: true }));
  expect(await ok(admin.post(SCHEDULE, { Keep: "3" }))).toMatchObject({ Teams: true });
  await ok(jane.create(backedUp("shop")));
  expect((await admin.create(backedUp("plain"))).message).toContain("skep.backup.repository too");
  expect((await admin.send("DELETE", SCHEDULE)).message).toContain("--no-teams");
  expect(await ok(admin.post(SCHEDULE, { Teams: false }))).not.toHaveProperty("Teams");
  await ok(admin.send("DELETE", SCHEDULE));
});

test("--stacks opens the place to the others, each with a password of its own", async () => {
  const { admin, jane, repositoryOf } = await start(false);
  expect((await admin.create(backedUp("plain"))).message).toContain("schedule --stacks");
  expect(await ok(admin.post(SCHEDULE, { Stacks: true }))).toMatchObject({ Stacks: true });
  expect((await jane.create(backedUp("shop"))).message).toContain("schedule --teams");
  const alone = (Name, Labels = {}) => ({
    ...backedUp("x", {}, `${Name}-data`),
    Name,
    Labels: { "skep.backup": "@daily", ...Labels },
  });
  const own = { "skep.backup.repository": "url", "skep.backup.password": "password" };
  const odd = alone("odd", { "com.docker.stack.namespace": "../a b" });
  for (const spec of [backedUp("plain"), alone("plain"), odd, backedUp("named", own)])
    await ok(admin.create(spec));
  const all = ["plain_data", "plain-data", "odd-data", "named_data"].map((v) => repositoryOf(v));
  expect(all.map(({ location }) => location.slice(PLACE.length))).toEqual([
    "/_plain.plain_data",
    "/__plain.plain-data",
    expect.stringMatching(/^\/_a-b-\w+\.odd-data$/),
    "/named_data",
  ]);
  expect(new Set(all.map(({ password }) => password)).size).toBe(4);
  expect((await admin.send("DELETE", SCHEDULE)).message).toContain("--no-stacks");
  const { ShutOut } = await ok(admin.post(SCHEDULE, { Stacks: false }));
  expect(ShutOut.sort()).toEqual(["odd", "plain", "plain_db"]);
});

test("a hand-over that would end a stack's backups is refused, until teams have the place", async () => {
  const { admin, repositoryOf } = await start(false);
  await ok(admin.post(SCHEDULE, { Stacks: true }));
  await ok(admin.create(backedUp("plain")));
  const before = repositoryOf("plain_data");
  const handOver = () => admin.post("/skep/v1/stacks/plain/hand-over", {});
  expect((await handOver()).message).toMatch(/end the backups of volume plain_data.*--teams/);
  expect(repositoryOf("plain_data")).toEqual(before);
  await ok(admin.post(SCHEDULE, { Teams: true }));
  await ok(handOver());
  expect(repositoryOf("plain_data")).toEqual(before);
  await ok(admin.post(SCHEDULE, { Teams: false }));
  expect(() => repositoryOf("plain_data")).toThrow(/have no place.*--teams/);
});

test("a recovery finds a stack's repository in the place, also after its service's removal", async () => {
  const { admin, store, repositoryOf } = await start(false);
  await ok(admin.post(SCHEDULE, { Stacks: true }));
  await ok(admin.create(backedUp("plain")));
  const { place, ...access } = repositoryOf("plain_data");
  await store.update((tx) => {
    const fields = { place, volume: "plain_data", series: "s", nodeId: "n", endedMs: 1 };
    tx.create("backupRepository", { id: `${place}/plain_data`, meta: newMeta(), ...fields });
    const [cluster] = tx.all("cluster");
    tx.update("cluster", { ...cluster, awaitedVolumes: [{ name: "plain_data", nodeIds: ["n"] }] });
  });
  const tried = () =>
    store.view((tx) => inventoryOf(tx, "")).volumes[0].repositories.map((one) => one.access);
  expect(tried()).toEqual([access]);
  await ok(admin.send("DELETE", "/services/plain_db"));
  expect(tried()).toContainEqual(access);
  expect(repositoryOf("plain_data")).toMatchObject(access);
});

test("a deploy warns when a secret's new data leave an unchanged service without backups", async () => {
  const { admin } = await start(false);
  const labels = { "skep.backup.repository": "own", "skep.backup.password": "password" };
  const Labels = { "com.docker.stack.namespace": "plain" };
  const warnings = async (text) => {
    const Secrets = [{ Name: "plain_own", Labels, Data: btoa(text) }];
    const { Warnings } = await ok(
      admin.deploy({ Services: [backedUp("plain", labels)], Secrets }, {}, "plain"),
    );
    return Warnings.map(({ Message }) => Message);
  };
  expect(await warnings(PLACE)).toEqual([]);
  expect(await warnings("sftp:me@b.example.com:/x")).toEqual([
    "plain_db: its backups will fail: expected a secret for skep.backup.ssh-key too",
  ]);
});

test("a later stack of the same name gets none of the earlier one's backups", async () => {
  const { jane, login, store } = await start();
  await ok(jane.create(backedUp("shop")));
  await ok(jane.send("DELETE", "/services/shop_db"));
  await store.update((tx) => {
    tx.remove("access", "jane");
    tx.remove("ownedStack", "shop");
  });
  const later = await login("max", "deploy", ["shop"]);
  await denied(later.post("/skep/v1/volumes/snapshots", { Name: "shop_data" }));
  await denied(later.create(backedUp("shop")));
});

test("the password of the teams' backups is neither erased, nor changed without confirmation", async () => {
  const { admin, jane, store, named, repositoryOf } = await start();
  await ok(jane.create(backedUp("shop")));
  const set = (name, text) => () =>
    store.view((tx) =>
      checkSecret(tx, { kind: "set", stored: named("secret", name), data: Buffer.from(text) }),
    );
  expect(set("password", "second")).not.toThrow();
  const { place } = repositoryOf("shop_data");
  const fields = { place, volume: "shop_data", series: "s", nodeId: "n", endedMs: 1 };
  await store.update((tx) =>
    tx.create("backupRepository", { id: `${place}/shop_data`, meta: newMeta(), ...fields }),
  );
  expect(set("password", "second")).toThrow(/\(shop\).*skep backup schedule --password/);
  expect(set("password", "first")).not.toThrow();
  expect(set("url", "rest:https://c.example.com/")).not.toThrow();
  await ok(admin.post("/secrets/create", { Name: "same", Data: btoa("first") }));
  await ok(admin.post("/secrets/create", { Name: "next", Data: btoa("second") }));
  const name = (password, query = "") => admin.post(SCHEDULE + query, { Secrets: { password } });
  expect((await ok(name("same"))).Warnings).toEqual([]);
  expect((await name("next")).json.message).toMatch(/\(shop\).*restic key add/);
  expect((await ok(admin.send("GET", SCHEDULE))).Secrets.password).toBe("same");
  expect((await ok(name("next", "?guard=accept"))).Secrets.password).toBe("next");
});
