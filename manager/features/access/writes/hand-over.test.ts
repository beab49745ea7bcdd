import { describe, expect, onTestFinished, test } from "vitest";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { settle } from "../../../../test/lib/hand-clock.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { homeAt } from "../../../volumes/home.ts";
import { releaseAbandonedStacks } from "./abandoned-loop.ts";
import { app, bind, denied, file, ok, teamsForTest, volume } from "./testing.ts";

const mounting = (name, ...Mounts) => app(name, { Mounts });
const handOver = (client, stack, Volumes) =>
  client.post(`/skep/v1/stacks/${stack}/hand-over`, { Volumes });

test("a login gets an existing stack only by the hand-over, which says what it needs", async () => {
  const { admin, login, named, store } = await teamsForTest();
  const shared = volume("common", { Target: "/common" });
  const agent = app("agent", { Mounts: [bind("/srv"), shared] }, {}, "billing");
  await ok(admin.create(agent));
  await ok(admin.create(app("other", { Mounts: [shared] }, {}, "misc")));
  await ok(admin.change("secret", file("key", "second", "billing")));
  const bob = await login("bob", "deploy", ["billing"]);
  expect(bob.warnings.map(String)).toEqual([
    expect.stringContaining("skep access hand-over billing"),
  ]);
  const db = app("db", { Image: "app:2", Mounts: [volume("billing_data")] }, {}, "billing");
  const deploy = () => bob.deploy({ Services: [db] }, {}, "billing");
  expect(await denied(deploy())).toContain("skep access hand-over billing");
  await denied(handOver(bob, "billing"));

  const { specVersion } = named("service", "billing_db");
  const report = await ok(handOver(admin, "billing"));
  expect(report.Given.map(({ Name }) => Name).sort()).toEqual(
    ["agent", "conf", "data", "db", "key", "net"].map((name) => `billing_${name}`),
  );
  expect(report.Logins).toEqual([{ Name: "bob", Lacks: ["path=/srv", "volume=common"] }]);
  expect(named("service", "billing_db").specVersion).toBe(specVersion);
  const owners = store.view((tx) => [...tx.all("secret")].map(({ owner }) => owner));
  expect(owners).toEqual(Array(2).fill(named("service", "billing_db").owner));
  await ok(deploy());
  expect((await ok(handOver(admin, "billing"))).Given).toEqual([]);
  expect((await handOver(admin, "typo")).status).toBe(404);
});

test("an owner lasts through an admin's deploys, new data and rollbacks, and follows no label", async () => {
  const { admin, jane, named, secret } = await teamsForTest();
  const stack = (data) => ({
    Services: [app("web", secret("shop_key"))],
    Secrets: [file("key", data)],
  });
  await ok(admin.deploy(stack("1")));
  await ok(admin.deploy(stack("2")));
  await ok(admin.deploy({}, { Prune: true }));
  await ok(admin.post("/skep/v1/stacks/shop/rollback", { To: 1 }));
  const run = await ok(admin.post("/skep/v1/runs?service=shop_web", { End: "day" }));
  const objects = [
    named("service", "shop_web"),
    named("secret", "shop_key"),
    named("service", run.Name),
  ];
  expect(objects.map(({ owner }) => owner)).toEqual(Array(3).fill("owner1"));

  await ok(admin.update(app("db", {}, { Labels: { [STACK_LABEL]: "shop" } }, "billing")));
  await ok(jane.deploy({}, { Prune: true }));
  expect(named("service", "billing_db")).not.toHaveProperty("owner");
  expect(named("service", "shop_web")).toBeUndefined();
});

describe("a volume", () => {
  test("is claimed with all slots of its template, unless the cluster knows one", async () => {
    const { jane, store } = await teamsForTest();
    await store.update((tx) =>
      tx.create(
        "volumeHome",
        homeAt("shop_old_7", NODE_ID, () => {}),
      ),
    );
    await denied(jane.create(mounting("web", volume("shop_old_{{.Task.Slot}}"))));
    await denied(jane.create(mounting("web", volume("shop_data.old.abc-0"))));
    const chosen = volume('{{index .Service.Labels "x"}}');
    expect(await denied(jane.create(mounting("web", chosen)))).toContain("no admin");
    await ok(jane.create(mounting("web", volume("{{.Service.Name}}_{{ .Task.Slot }}"))));
    const owners = ["shop_web_12", "shop_web_x"].map((name) =>
      store.view((tx) => ownerOfVolume(tx, name)),
    );
    expect(owners).toEqual(["owner1", undefined]);
  });

  const HOST = `host-${NODE_ID}`;
  const ofAdmin = (template, ...more) =>
    app("agent", { Mounts: [volume(template), ...more] }, { Labels: { app: "shop" } }, "billing");

  test.each([
    ["shop_cache_{{.Node.Hostname}}", "shop_cache_a-later-node", "shop_data"],
    ["shop_cache_{{.Node.Hostname}}", "shop_cache_{{.Task.Slot}}", "shop_data{{.Task.Slot}}"],
    ["shop_{{.Node.Platform.OS}}_{{.Task.Slot}}_log", "shop_linux_1_log", "shop_linux_1"],
    ["shop_n{{.Task.Slot}}{{.Node.ID}}", "shop_n1x", "shop_data"],
    ['{{index .Service.Labels "app"}}_log', "shop_log", "shop_x_log"],
    ["{{.Service.Labels.app}}_log", "shop_log", "shop_x_log"],
    ['{{printf "%s" .Service.Labels.app -}} _log', "shop_log", "shop_data"],
  ])("%s of an admin keeps a team from %s", async (template, taken, free) => {
    const { admin, jane } = await teamsForTest();
    await ok(admin.create(ofAdmin(template)));
    expect(await denied(jane.create(mounting("web", volume(taken))))).toContain("--volume");
    await ok(jane.create(mounting("web", volume(free))));
  });

  test.each([1, 2])("stays an admin's %i updates after its template was dropped", async (count) => {
    const { admin, jane } = await teamsForTest();
    await ok(admin.create(ofAdmin("shop_cache_{{.Node.Hostname}}")));
    for (let at = 0; at < count; at++) await ok(admin.update(ofAdmin(`billing_data${at}`)));
    expect(await denied(jane.create(mounting("web", volume("shop_cache_a"))))).toContain(
      "--volume",
    );
  });

  test("that begins with a host name is that of each present node", async () => {
    const { admin, jane, login } = await teamsForTest();
    await ok(admin.create(ofAdmin("{{.Node.Hostname}}_data")));
    await ok(jane.create(mounting("web", volume("shop_data"))));
    const bob = await login("bob", "deploy", [HOST]);
    const spec = app("web", { Mounts: [volume(`${HOST}_data`)] }, {}, HOST);
    expect(await denied(bob.create(spec))).toContain("--volume");
  });

  test("of a team can't be written once an admin's template may put it beside a bind", async () => {
    const { admin, jane } = await teamsForTest();
    await ok(jane.create(mounting("web", volume("shop_cache_a"))));
    const agent = ofAdmin("shop_cache_{{.Node.Hostname}}", bind("/"));
    const { Warnings } = await ok(admin.create(agent));
    expect(Warnings).toContainEqual(expect.stringContaining("shop_cache_a belongs to the logins"));
    const message = await denied(jane.create(mounting("other", volume("shop_cache_a"))));
    expect(message).toContain("has access to its node");
  });

  test("that another stack's template may mean is not handed over unless it is named", async () => {
    const { admin } = await teamsForTest();
    await ok(admin.create(ofAdmin("misc_cache_{{.Node.Hostname}}")));
    const Mounts = [volume("misc_cache_a"), volume("misc_data", { Target: "/other" })];
    await ok(admin.create(app("db", { Mounts }, {}, "misc")));
    const { Given } = await ok(handOver(admin, "misc"));
    expect(Given.filter(({ Kind }) => Kind === "volume")).toEqual([
      { Kind: "volume", Name: "misc_data" },
    ]);
  });

  test("that had options needs their grant, also in a plain mount", async () => {
    const { admin, jane } = await teamsForTest();
    const VolumeOptions = { DriverConfig: { Options: { o: "bind", type: "none", device: "/" } } };
    await ok(admin.create(mounting("tool", volume("shop_root1", { VolumeOptions }))));
    await ok(jane.send("DELETE", "/services/shop_tool"));
    const message = await denied(jane.create(mounting("web", volume("shop_root1"))));
    expect(message).toContain("--allow volume-options");
    await denied(jane.create(mounting("web", volume("shop_root{{.Task.Slot}}"))));
  });

  test("that only an engine has waits for an admin's word", async () => {
    const { admin, jane, store } = await teamsForTest();
    const Services = [mounting("web", volume("shop_data"))];
    const found = { FoundVolumes: { NodeID: NODE_ID, Names: ["shop_data"] } };
    expect(await denied(jane.deploy({ Services }, found))).toContain(
      "hand-over shop --volume shop_data",
    );
    await ok(jane.deploy({ Services }));
    const guarded = () => store.view((tx) => tx.get("ownedVolume", "shop_data").isNew);
    expect(guarded()).toBe(true);
    await ok(handOver(admin, "shop", ["shop_data"]));
    expect(guarded()).toBeUndefined();
    await ok(jane.deploy({ Services }, found));
  });

  test("of a team gets a warning in another stack's service", async () => {
    const { admin, jane } = await teamsForTest();
    await ok(jane.create(mounting("web", volume("shop_x_data"))));
    const { Warnings } = await ok(
      admin.create(app("db", { Mounts: [volume("shop_x_data")] }, {}, "shop_x")),
    );
    expect(Warnings).toContainEqual(expect.stringContaining("logins of the stack shop"));
  });

  test("goes to a later stack of the same name only by the hand-over", async () => {
    const { admin, jane, login, store, clock } = await teamsForTest();
    const leading = new AbortController();
    onTestFinished(() => leading.abort());
    releaseAbandonedStacks({ store, clock, logger: silentLogger }, leading.signal);
    const isHeld = async () => {
      await clock.advance(1_000).then(settle);
      return store.view((tx) => tx.get("ownedStack", "shop")) !== undefined;
    };
    const spec = mounting("web", volume("shop_data"));
    await ok(jane.create(spec));
    await store.update((tx) => tx.remove("access", "jane"));
    expect(await isHeld()).toBe(true);
    await ok(admin.send("DELETE", "/services/shop_web"));
    expect(await isHeld()).toBe(false);
    const bob = await login("bob", "deploy", ["shop"]);
    await denied(bob.create(spec));
    const VolumeOptions = { Labels: { "com.docker.stack.namespace": "shop" } };
    const declared = await admin.create(mounting("web", volume("shop_data", { VolumeOptions })));
    expect(declared.message).toContain("skep access hand-over shop --volume shop_data");
    expect((await ok(handOver(admin, "shop"))).Given).toEqual([
      { Kind: "volume", Name: "shop_data" },
    ]);
    await ok(bob.create(spec));
  });
});

test("a team can change what has come from a Docker Swarm", async () => {
  const { admin, jane } = await teamsForTest();
  const key = (data) => ({
    ...file("key", data),
    Labels: { [STACK_LABEL]: "shop", "skep.migrate.source": "id" },
  });
  const Labels = { "skep.migrate.kept": "image", "skep.migrate.was-start-first": "true" };
  const Mounts = [volume("shop_data", { VolumeOptions: { Labels } })];
  await ok(admin.deploy({ Secrets: [key("1")], Services: [app("db", { Mounts })] }));
  await ok(jane.change("secret", key("2")));
  await ok(jane.update(app("db", { Mounts, Image: "app:2" })));
});
