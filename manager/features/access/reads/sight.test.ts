import { PassThrough } from "node:stream";
import { describe, expect, test } from "vitest";
import { settle } from "../../../../test/lib/hand-clock.ts";
import { collectLines } from "../../../../test/lib/live-lines.ts";
import { service } from "../../../../test/lib/objects.ts";
import { handOver, loginOf, START_MS, teamsForTest } from "./testing.ts";

const change = (store, login, more) =>
  store.update((tx) => tx.update("access", { ...tx.get("access", login), ...more }));

describe("the store", () => {
  test("finds an own service by a prefix that a foreign id has too", async () => {
    const { store, ok, ask } = await teamsForTest();
    await store.update((tx) => {
      for (const id of ["same1", "same2"]) tx.create("service", service(id));
      tx.create("service", { ...service("same3"), owner: "owner-of-shop" });
    });
    expect((await ok("shop", "GET", "/services/same")).ID).toBe("same3");
    expect((await ask("boss", "GET", "/services/same")).text).toContain("ambiguous");
  });

  test("shows a granted network without its labels and its services", async () => {
    const { store, ok } = await teamsForTest();
    await change(store, "shop", { grants: ["network=boss_default"] });
    const { Scope, Labels, Services } = await ok("shop", "GET", "/networks/boss_default?verbose=1");
    expect([Scope, Labels, Services]).toEqual(["swarm", {}, {}]);
  });

  test("shows all stacks to a reader of *, but not the cluster's keys", async () => {
    const { store, ok, ask } = await teamsForTest();
    await change(store, "shop", { role: "read", stacks: ["*"] });
    for (const path of ["/skep/v1/problems", "/skep/v1/disks", "/skep/v1/volumes"])
      expect(await ok("shop", "GET", path)).toEqual(await ok("boss", "GET", path));
    const services = (await ask("boss", "GET", "/services")).text;
    expect(await ok("shop", "GET", "/services")).toEqual(
      JSON.parse(services.replaceAll(/"OF=\w+"/g, '"OF=[hidden]"')),
    );
    expect((await ask("shop", "GET", "/swarm")).status).toBe(403);
  });
});

describe("a manager that is behind", () => {
  const add = (more) => (tx) => tx.create("access", loginOf("new", { stacks: ["shop"], ...more }));
  test.each([
    ["admits a new login", undefined, add(), 200],
    ["refuses a removed login", add(), (tx) => tx.remove("access", "new"), 401],
    ["refuses a removed admin", add({ role: "admin" }), (tx) => tx.remove("access", "new"), 401],
    [
      "gives a former admin nothing",
      add({ role: "admin" }),
      (tx) => tx.update("access", { ...tx.get("access", "new"), role: "read" }),
      503,
    ],
  ])("%s", async (_name, before, missed, status) => {
    const { store, consensus, ask } = await teamsForTest();
    if (before) await store.update(before);
    let caughtUp: Promise<void> | undefined;
    consensus.readBarrier = () => (caughtUp ??= store.update(missed));
    expect((await ask("new", "GET", "/services")).status).toBe(status);
  });
});

test("a removed service's logs, tasks and events stay with its team, and go to no later one", async () => {
  const { store, all, ask, ok } = await teamsForTest();
  const events = `/events?since=1&until=${START_MS / 1000 + 7}`;
  const own = all("service").filter(({ owner }) => owner === "owner-of-shop");
  for (const { id } of own) await ok("boss", "DELETE", `/services/${id}`);
  expect((await ask("shop", "GET", "/skep/v1/logs?name=shop")).text).toContain("shop_db says hi");
  expect((await ask("shop", "GET", events)).text).toMatch(/"remove".*shop_db/);
  expect(await ok("shop", "GET", "/tasks")).toHaveLength(2);
  await store.update((tx) => {
    tx.remove("ownedStack", "shop");
    handOver(tx, "shop", "a-later-owner");
  });
  expect((await ask("shop", "GET", "/skep/v1/logs?name=shop")).status).toBe(404);
  expect((await ask("shop", "GET", events)).text).not.toContain("shop_db");
  expect(await ok("shop", "GET", "/tasks")).toEqual([]);
});

test("a team is told that the access log is off only while it is", async () => {
  const { ask, ok } = await teamsForTest();
  const answer = async () => (await ask("shop", "GET", "/skep/v1/http/logs")).text;
  expect(await answer()).toContain("http-access-log on");
  await ok("boss", "POST", "/skep/v1/http/access-log", { Enabled: true });
  expect(await answer()).not.toContain("http-access-log on");
});

test("a team gets its own problems whole, and of shared ones its own part", async () => {
  const { ok } = await teamsForTest();
  const { problems, services } = await ok("shop", "GET", "/skep/v1/problems");
  expect(problems.map(({ title, evidence }) => [title, evidence.logLines])).toEqual([
    ["The node w is down", undefined],
    ["shop_web is affected by a problem", undefined],
    ["shop_web keeps crashing", ["shop_web says no"]],
  ]);
  expect(services).toMatchObject([{ name: "shop_web", state: "down", reason: problems[1].title }]);
});

describe("a plan", () => {
  test("checks the role, and reports the login's changes beyond the login's end", async () => {
    const { store, ask, ok } = await teamsForTest();
    await change(store, "shop", { expiresMs: START_MS + 30_000 });
    const plan = `/skep/v1/plans/${(await ok("shop", "POST", "/skep/v1/plans")).ID}`;
    expect((await ask("shop", "GET", `${plan}/docker/swarm`)).status).toBe(403);
    expect((await ask("shop", "DELETE", `${plan}/docker/services/boss_web`)).status).toBe(404);
    await ok("boss", "DELETE", `${plan}/docker/services/boss_web`);
    await ok("shop", "DELETE", `${plan}/docker/services/shop_web`);
    expect((await ok("shop", "GET", plan)).Objects).toMatchObject([{ Name: "shop_web" }]);
    await ok("shop_x", "DELETE", plan);
    expect((await ok("boss", "GET", plan)).Objects).toHaveLength(2);
  });

  test("is left for an admin, however many the teams open", async () => {
    const { ask } = await teamsForTest();
    const statuses = [];
    for (const login of ["shop", "shop", "shop", "shop_x", "shop_x", "boss"])
      statuses.push((await ask(login, "POST", "/skep/v1/plans")).status);
    expect(statuses).toEqual([201, 201, 503, 201, 503, 201]);
  });
});

describe("the live state", () => {
  async function following() {
    const teams = await teamsForTest();
    const response = new PassThrough();
    const lines = collectLines(response);
    const caller = { kind: "login", name: "shop", from: "", accessId: "shop" };
    teams.loop.stream.add(response, undefined, () => teams.loop.limitsOf(caller));
    const passes = () => teams.clock.advance(6_000).then(settle);
    return { ...teams, response, lines, passes };
  }
  const namesIn = ({ state }) => state.services.map(({ name }) => name).sort();

  test("has only the team's changes, events and usage", async () => {
    const { deploy, ok, named, lines, passes } = await following();
    const [own, foreign] = ["shop_web", "boss_web"].map((name) => named("service", name).id);
    for (const stack of ["boss", "shop", "shop_x"]) await deploy(stack, 3);
    await passes();
    for (const id of [own, foreign]) await ok("boss", "DELETE", `/services/${id}`);
    await passes();
    expect(lines.flatMap(({ changes }) => changes?.removed?.services ?? [])).toEqual([own]);
    expect(JSON.stringify(lines)).toMatch(/"shop:3".*shop_web was removed/);
    expect(JSON.stringify(lines)).not.toMatch(new RegExp(`boss|shop.x|${foreign}`));
  });

  test("shows the present of a stack that is handed over, but not its past", async () => {
    const { store, ok, lines, passes } = await following();
    await change(store, "shop", { stacks: ["boss"] });
    await store.update((tx) => handOver(tx, "boss"));
    await passes();
    const last = lines.findLast(({ kind }) => kind === "state");
    expect(namesIn(last)).toEqual(["boss_db", "boss_job", "boss_web"]);
    expect(last.state.tasks).toHaveLength(2);
    expect(namesIn(await ok("shop", "GET", `/skep/v1/live/at?time=${START_MS + 2_000}`))).toEqual(
      [],
    );
    const timeline = `/skep/v1/live/timeline?from=${START_MS}&to=${START_MS + 60_000}`;
    expect((await ok("shop", "GET", timeline)).events).toEqual([]);
  });

  test.each([
    ["is removed", (store) => store.update((tx) => tx.remove("access", "shop"))],
    ["expires", (store) => change(store, "shop", { expiresMs: START_MS + 8_000 })],
  ])("ends when the login %s", async (_name, end) => {
    const { store, ask, response, passes } = await following();
    await end(store);
    await passes();
    expect(response.destroyed).toBe(true);
    expect((await ask("shop", "GET", "/skep/v1/live/timeline")).status).toBeGreaterThan(400);
  });
});

describe("a team learns that another stack is in its way, but not which one", () => {
  const edit = (store, name, change) =>
    store.update((tx) => tx.update("service", change(tx.by("service", "name", name)[0])));

  test("at a route", async () => {
    const { store, named, ok } = await teamsForTest();
    const { spec, httpPlaces } = named("service", "shop_web");
    const route = { "skep.http": spec.Labels["skep.http"], "skep.http.allow": "nowhere" };
    const routed = (one) => ({ ...one.spec, Labels: { ...one.spec.Labels, ...route } });
    await edit(store, "boss_web", (one) => ({ ...one, spec: routed(one), httpPlaces }));
    await edit(store, "shop_web", (one) => ({ ...one, spec: routed(one), httpPlaces: [] }));
    const report = (login) => ok(login, "GET", "/skep/v1/http");
    expect(
      (await report("boss")).Routes.find(({ Service }) => Service === "shop_web"),
    ).toMatchObject({
      Problem: "it belongs to the service boss_web",
      TakenBy: "boss_web",
    });
    const own = await report("shop");
    expect(own.Routes).toMatchObject([
      { Problem: "it belongs to a service of another stack", TakenBy: "" },
    ]);
    expect(own.Warnings).toContainEqual(
      expect.stringContaining("shop_web: skep.http.allow has no effect"),
    );
    expect(JSON.stringify(own)).not.toContain("boss");
  });

  test("at a volume", async () => {
    const { store, named, ok } = await teamsForTest();
    const { TaskTemplate } = named("service", "shop_db").spec;
    const VolumeOptions = { Labels: { "com.docker.stack.namespace": "shop" } };
    const Mounts = [{ Type: "volume", Source: "shop_data", Target: "/data", VolumeOptions }];
    const mounting = { ...TaskTemplate, ContainerSpec: { Image: "db", Mounts } };
    for (const name of ["shop_db", "boss_db"])
      await edit(store, name, (one) => ({ ...one, spec: { ...one.spec, TaskTemplate: mounting } }));
    const volume = async (login) =>
      (await ok(login, "POST", "/skep/v1/stacks/shop/volumes", {})).Volumes.find(
        ({ Name }) => Name === "shop_data",
      );
    expect(await volume("boss")).toMatchObject({
      Kept: "boss_db mounts it",
      MountedBy: ["boss_db"],
    });
    expect(await volume("shop")).toMatchObject({ Kept: "another stack mounts it", MountedBy: [] });
  });
});
