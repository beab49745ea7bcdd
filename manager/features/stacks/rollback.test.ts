import { Readable } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { finished, withStatus } from "../../orchestrator/update-status.ts";
import { storeForTest } from "../../store/testing.ts";
import { forgetRemovedStacks } from "./forget-loop.ts";
import { app, changesOf, config, file, NETWORK, replicas, secret, shopForTest } from "./testing.ts";

const web = (v: number, rest = {}) => app("web", { Env: [`V=${v}`] }, rest);
const worker = (v: number) => app("worker", { Env: [`V=${v}`] });
const pair = (v: number) => ({ Services: [web(v), worker(v)] });
const withFiles = (v: number) => ({
  Secrets: [file("key", `key ${v}`)],
  Configs: [file("site", `site ${v}`)],
  Services: [app("web", { Env: [`V=${v}`], ...secret("shop_key"), ...config("shop_site") })],
});

describe("a rollback", () => {
  test("brings back specs, secrets and configs in one entry, as a new version", async () => {
    const shop = await shopForTest();
    await shop.deploy(withFiles(1));
    const first = shop.service("shop_web").spec.TaskTemplate;
    await shop.deploy(withFiles(2));
    const before = shop.index();
    expect(await shop.rollBack()).toMatchObject({ To: 1, Version: 3 });
    expect(shop.index()).toBe(before + 1);
    // Tasks that still run the first spec stay, because even the ids of the files are the same.
    expect(shop.service("shop_web").spec.TaskTemplate).toEqual(first);
    expect(atob((await shop.ok("GET", "/configs/shop_site")).Spec.Data)).toBe("site 1");
    expect(changesOf(await shop.deploy(withFiles(1)))).toEqual([]);
    expect(await shop.history()).toMatchObject([
      { Version: 3, Cause: "rollback to version 1", Client: "ada" },
      {
        Version: 2,
        Changes: [
          "shop_web: Env, Secrets, Configs",
          "new data in secret shop_key",
          "new data in config shop_site",
        ],
      },
      { Version: 1, Cause: "deploy", Changes: ["new service shop_web"] },
    ]);
    expect(await shop.rollBack()).toMatchObject({ To: 2, Version: 4 });
    expect(shop.dataOf("shop_web")).toEqual(["key 2", "site 2"]);
  });

  test("brings back a pruned service with its login and network, and removes a newer one", async () => {
    const shop = await shopForTest();
    const old = app("old", {}, { TaskTemplate: { Networks: [{ Target: "shop_default" }] } });
    const RegistryAuth = { shop_old: btoa("login") };
    await shop.deploy({ Networks: [NETWORK], Services: [old] }, { RegistryAuth });
    await shop.deploy({ Services: [web(1)] }, { Prune: true });
    await shop.ok("DELETE", "/networks/shop_default");
    const result = await shop.rollBack();
    expect(changesOf(result)).toEqual([
      "remove shop_web",
      "create shop_default",
      "create shop_old",
    ]);
    const { spec, registryAuth } = shop.service("shop_old");
    expect(spec.TaskTemplate.Networks[0].Target).toBe(result.Changes[1].ID);
    expect(Buffer.from(registryAuth).toString()).toBe("login");
  });

  test("reaches ten versions, whose data and images stay", async () => {
    const shop = await shopForTest();
    const Image = "first:1@sha256:".padEnd(79, "2");
    await shop.deploy({ Services: [worker(0)] });
    await shop.deploy({
      ...withFiles(1),
      Services: [app("old", { Image, ...secret("shop_key") })],
    });
    for (let v = 2; v <= 10; v++) {
      await shop.deploy(withFiles(v), { Prune: true });
      await shop.store.update((tx) => {
        for (const { id } of tx.all("specRevision")) tx.remove("specRevision", id);
      });
    }
    expect(await shop.ok("GET", "/skep/v1/used-images")).toContain(Image);
    await expect(shop.rollBack(1)).rejects.toThrow("shop has no version 1");
    await shop.rollBack(2);
    expect(shop.dataOf("shop_old")).toEqual(["key 1"]);
  });

  test("skips the deploys that never came up, however many they were", async () => {
    const shop = await shopForTest();
    const Labels = { "skep.after": "migrate:completed", "skep.after.updates": "on" };
    const migrate = (v: number) =>
      app("migrate", { Env: [`V=${v}`] }, { Mode: { ReplicatedJob: {} } });
    await shop.deploy({ Services: [web(0)] });
    await shop.deploy({ Services: [web(1)] });
    // No task runs here, so each of these updates waits for its migration.
    for (let v = 2; v <= 12; v++) await shop.deploy({ Services: [migrate(v), web(2, { Labels })] });
    expect(await shop.history()).toHaveLength(10);
    expect((await shop.rollBack()).To).toBe(2);
    expect(shop.envOf("shop_web")).toEqual(["V=1"]);
    expect(changesOf(await shop.rollBack())).toEqual([]);
  });

  test("skips no deploy because of a service whose update has failed long before", async () => {
    const shop = await shopForTest();
    const updateStatus = { state: "paused", startedMs: 1, message: "a task failed" };
    await shop.deploy(pair(1));
    for (const v of [2, 3, 4]) {
      await shop.deploy({ Services: [web(v), worker(2)] });
      await shop.store.update((tx) =>
        tx.update("service", { ...shop.service("shop_worker"), updateStatus }),
      );
    }
    expect((await shop.rollBack()).To).toBe(3);
  });

  test("skips no deploy because new data of an outside secret was still on its way", async () => {
    const shop = await shopForTest();
    const cert = (text: string) => ({ Name: "cert", Data: btoa(text) });
    const change = (how) =>
      shop.store.update((tx) => tx.update("service", how(shop.service("shop_web"))));
    await shop.ok("POST", "/secrets/create", cert("old"));
    const stack = (v: number) => ({
      Services: [app("web", { Env: [`V=${v}`], ...secret("cert") })],
    });
    for (const v of [1, 2]) await shop.deploy(stack(v));
    await change(finished);
    const { Version } = await shop.ok("GET", "/secrets/cert");
    await shop.ok("POST", `/skep/v1/secrets/cert/update?version=${Version.Index}`, cert("new"));
    await change((service) => withStatus(service, "updating", "update in progress", 1));
    await shop.deploy(stack(3));
    expect((await shop.rollBack()).To).toBe(2);
  });

  test("skips a deploy that had no running task when the next one came", async () => {
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy({ Services: [web(v)] });
    await shop.store.update((tx) =>
      tx.update("service", withStatus(shop.service("shop_web"), "updating", "in progress", 1)),
    );
    await shop.deploy({ Services: [web(3)] });
    expect((await shop.rollBack()).To).toBe(1);
  });

  test("has the same versions in a snapshot or a backup", async () => {
    const shop = await shopForTest();
    for (const v of [1, 2]) {
      await shop.deploy(
        { ...withFiles(v), Networks: [NETWORK] },
        { RegistryAuth: { shop_web: "e30=" } },
      );
    }
    const { store } = storeForTest();
    await store.restore(shop.index(), Readable.from(shop.store.image().chunks()));
    const versions = (tx) => tx.by("stackVersion", "stack", "shop");
    expect(store.view(versions)).toHaveLength(2);
    expect(store.view(versions)).toEqual(shop.store.view(versions));
  });

  test("is refused whole if a secret of that version was removed", async () => {
    const shop = await shopForTest();
    await shop.deploy(withFiles(1));
    await shop.deploy(pair(2));
    await shop.ok("DELETE", "/secrets/shop_key");
    const before = shop.index();
    await expect(shop.rollBack()).rejects.toThrow(
      /changed:\n {2}secret shop_key: it was removed.*$/,
    );
    expect(shop.index()).toBe(before);
  });

  test("does without a removed secret that no service of that version used", async () => {
    const shop = await shopForTest();
    await shop.deploy({ ...pair(1), Secrets: [file("npmrc", "token")] });
    await shop.deploy(pair(2));
    await shop.ok("DELETE", "/secrets/shop_npmrc");
    expect(await shop.rollBack()).toMatchObject({ To: 1, Refusals: [] });
    expect(await shop.rollBack()).toMatchObject({ Refusals: [] });
  });

  test("keeps the newest data of a secret from outside the stack", async () => {
    const shop = await shopForTest();
    const cert = (text: string) => ({ Name: "cert", Data: btoa(text) });
    await shop.ok("POST", "/secrets/create", cert("expired"));
    const stack = (v: number) => ({
      Services: [app("web", { Env: [`V=${v}`], ...secret("cert") })],
    });
    await shop.deploy(stack(1));
    const { Version } = await shop.ok("GET", "/secrets/cert");
    await shop.ok("POST", `/skep/v1/secrets/cert/update?version=${Version.Index}`, cert("valid"));
    await shop.deploy(stack(2));
    await shop.rollBack();
    expect([shop.envOf("shop_web"), shop.dataOf("shop_web")]).toEqual([["V=1"], ["valid"]]);
  });

  test("needs no canary, and follows the rules for rollbacks where the service has some", async () => {
    const shop = await shopForTest();
    const stack = (v: number) => ({
      Services: [
        web(v, { Labels: { "skep.update.canary": "1" } }),
        { ...worker(v), RollbackConfig: { Parallelism: 2 } },
      ],
    });
    await shop.deploy(stack(1));
    await shop.deploy(stack(2));
    await shop.rollBack();
    const { canary, updateStatus } = shop.service("shop_web");
    expect([canary, updateStatus]).toEqual([undefined, undefined]);
    expect(shop.service("shop_worker").updateStatus.state).toBe("rollback_started");
  });

  test("warns of an image without a digest", async () => {
    const shop = await shopForTest();
    for (const Image of ["app:1", "app:2"])
      await shop.deploy({ Services: [app("web", { Image })] });
    expect((await shop.rollBack()).Warnings[0].Message).toContain("app:1 had no digest");
  });

  test("says when there is no such stack, or no earlier version", async () => {
    const shop = await shopForTest();
    await expect(shop.rollBack()).rejects.toThrow("stack shop not found");
    await expect(shop.history()).rejects.toThrow("stack shop not found");
    await shop.deploy(pair(1));
    await expect(shop.rollBack()).rejects.toThrow("shop has no earlier version");
  });
});

describe("after the deploys 1 and 2 and", () => {
  const scale = (shop) => shop.update("shop_web", (spec) => ({ ...spec, ...replicas(5) }));
  test.each([
    ["a restart", (shop) => shop.ok("POST", "/skep/v1/services/shop_web/restart", {}), 1],
    ["a scaling", scale, 1],
    ["a service's own rollback", (shop) => shop.update("shop_web", () => web(1)), 1],
    ["an update of a service", (shop) => shop.update("shop_web", () => web(3)), 2],
    ["the removal of a service", (shop) => shop.ok("DELETE", "/services/shop_web"), 2],
    ["a deploy by docker", (shop) => Promise.all(pair(3).Services.map(shop.stockDeploy)), 2],
  ])("%s, a rollback goes to the expected version", async (_name, change, to) => {
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy(pair(v));
    await change(shop);
    expect((await shop.rollBack()).To).toBe(to);
    expect([shop.envOf("shop_web"), shop.envOf("shop_worker")]).toEqual([[`V=${to}`], [`V=${to}`]]);
    const { Mode } = shop.service("shop_web").spec;
    expect(Mode?.Replicated?.Replicas ?? 1).toBe(change === scale ? 5 : 1);
  });

  test("an update and another deploy, a rollback brings back the update", async () => {
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy(pair(v));
    await shop.update("shop_web", () => web(7));
    const [outside] = await shop.history();
    expect(outside).toMatchObject({ Version: 3, Changes: ["shop_web: Env"] });
    expect((await shop.deploy(pair(4))).Version).toBe(4);
    expect((await shop.history())[1]).toEqual(outside);
    await shop.rollBack();
    expect([shop.envOf("shop_web"), shop.envOf("shop_worker")]).toEqual([["V=7"], ["V=2"]]);
  });

  test("the stack's removal, its versions are forgotten", async () => {
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy(pair(v));
    const removeAll = () =>
      Promise.all(["web", "worker"].map((name) => shop.ok("DELETE", `/services/shop_${name}`)));
    await removeAll();
    expect((await shop.deploy(pair(3))).Version).toBe(1);
    const count = () => shop.store.view((tx) => tx.count("stackVersion"));
    expect(count()).toBe(1);
    const leadership = new AbortController();
    onTestFinished(() => leadership.abort());
    const ports = { store: shop.store, clock: systemClock, logger: silentLogger };
    forgetRemovedStacks(ports, leadership.signal);
    await removeAll();
    await expect.poll(count, { timeout: 30_000 }).toBe(0);
  });
});

describe("a stack that docker has deployed", () => {
  test("keeps what ran as the version before the first deploy", async () => {
    const shop = await shopForTest();
    await shop.stockDeploy(web(1));
    expect(await shop.history()).toMatchObject([{ Version: 1, Cause: "found running" }]);
    expect((await shop.deploy(pair(2))).Version).toBe(2);
    expect(changesOf(await shop.rollBack())).toEqual(["remove shop_worker", "update shop_web"]);
    expect(shop.envOf("shop_web")).toEqual(["V=1"]);
  });

  test("goes back to docker's deploy before, unless one service has changed since", async () => {
    const [shop, changed] = [await shopForTest(), await shopForTest()];
    for (const spec of [web(1), worker(1), web(2), worker(2)]) {
      for (const one of [shop, changed]) await one.stockDeploy(spec);
    }
    expect(await shop.rollBack()).toMatchObject({ To: 1, Version: 3 });
    expect([shop.envOf("shop_web"), shop.envOf("shop_worker")]).toEqual([["V=1"], ["V=1"]]);
    await changed.update("shop_web", (spec) => ({ ...spec, ...replicas(2) }));
    await expect(changed.rollBack()).rejects.toThrow("no earlier version");
  });
});

describe("docker's previous specs are no version", () => {
  const cache = app("cache");
  const prune = (shop) => shop.ok("DELETE", "/services/shop_worker");
  const deploy = async (shop, ...specs) => {
    for (const spec of specs) await shop.stockDeploy(spec);
  };

  test.each([
    ["pruned a service", (shop) => prune(shop).then(() => deploy(shop, web(2)))],
    ["added a service", (shop) => deploy(shop, web(2), worker(2), cache)],
    ["done both", (shop) => prune(shop).then(() => deploy(shop, cache, web(2)))],
    ["left one out twice", (shop) => deploy(shop, web(2), worker(2), web(3), web(4))],
  ])("if its last deploy has %s", async (_name, change) => {
    const shop = await shopForTest();
    await deploy(shop, web(1), worker(1));
    await change(shop);
    expect(await shop.history()).toHaveLength(1);
    await expect(shop.rollBack()).rejects.toThrow("no earlier version");
  });

  test("only until a deploy of the same services follows", async () => {
    const shop = await shopForTest();
    await deploy(shop, web(1), worker(1));
    await prune(shop);
    await deploy(shop, web(2), cache, web(3), cache);
    await shop.rollBack();
    expect([shop.envOf("shop_web"), shop.service("shop_worker")]).toEqual([["V=2"], undefined]);
  });

  test("and the note of a prune goes with the last service", async () => {
    const shop = await shopForTest();
    await deploy(shop, web(1), worker(1));
    await prune(shop);
    await shop.ok("DELETE", "/services/shop_web");
    expect(shop.store.view((tx) => tx.count("stackCommand"))).toBe(0);
  });
});

describe("a write that names what its client has seen", () => {
  const OVERTAKEN = { reason: { kind: "out-of-sequence" } };

  test.each([
    ["a deploy", (shop) => shop.deploy(pair(4))],
    ["another update under the same number", (shop) => shop.update("shop_web", () => web(9))],
    ["a removal", (shop) => shop.ok("DELETE", "/services/shop_worker")],
  ])("rolls no stack back after %s", async (_name, change) => {
    const path = "/skep/v1/stacks/shop/rollback";
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy(pair(v));
    await shop.update("shop_web", () => web(3));
    const { Basis } = await shop.ok("GET", path);
    await change(shop);
    const before = shop.index();
    expect((await shop.ask("POST", path, { To: 1, Basis })).json).toMatchObject(OVERTAKEN);
    expect(shop.index()).toBe(before);
    await shop.ok("POST", path, { To: 1, Basis: (await shop.ok("GET", path)).Basis });
    expect(shop.envOf("shop_web")).toEqual(["V=1"]);
  });

  test("acts only on that version of a service", async () => {
    const shop = await shopForTest();
    for (const v of [1, 2]) await shop.deploy(pair(v));
    const act = (action: string, Seen: number) =>
      shop.ask("POST", `/skep/v1/services/shop_web/${action}`, { Seen, To: 1 });
    for (const action of ["promote-update", "abort-update", "rollback", "restart"])
      expect((await act(action, 1)).json).toMatchObject(OVERTAKEN);
    expect((await act("rollback", 2)).status).toBe(204);
  });
});
