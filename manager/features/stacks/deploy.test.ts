import { describe, expect, test } from "vitest";
import { task } from "../../../test/lib/objects.ts";
import { FEATURES } from "../../process/features.ts";
import {
  app,
  changesOf,
  config,
  file,
  LABELS,
  NETWORK,
  replicas,
  secret,
  shopForTest,
} from "./testing.ts";

const ON_NETWORK = { TaskTemplate: { Networks: [{ Target: "shop_default", Aliases: ["web"] }] } };
const WEB = app("web", { ...secret("shop_key"), ...config("shop_site") }, ON_NETWORK);
const SHOP = {
  Networks: [NETWORK],
  Secrets: [file("key", "one")],
  Configs: [file("site", "title")],
  Services: [WEB, app("db")],
};
const port = (PublishedPort: number) => ({
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort }] },
});

describe("a deploy", () => {
  test("creates all objects in one entry, and fills in their ids", async () => {
    const shop = await shopForTest();
    const before = shop.index();
    const result = await shop.deploy(SHOP);
    expect(shop.index()).toBe(before + 1);
    expect(result.Version).toBe(1);
    expect(changesOf(result)).toEqual(
      ["default", "key", "site", "db", "web"].map((name) => `create shop_${name}`),
    );
    expect(shop.dataOf("shop_web")).toEqual(["one", "title"]);
    const { id, spec } = shop.service("shop_web");
    expect(spec.TaskTemplate.Networks[0].Target).toBe(result.Changes[0].ID);
    expect(result.Changes.at(-1).ID).toBe(id);
  });

  test("changes nothing when it repeats typed labels, and lists a new schedule's runs", async () => {
    const shop = await shopForTest();
    const Labels = { "Skep.cron": "@every 5m", "skep.lb.sticky": "true" };
    const Spec = { ...SHOP, Services: [app("job", {}, { Labels, Mode: { ReplicatedJob: {} } })] };
    const { Warnings } = await shop.deploy(Spec);
    expect(Warnings).toMatchObject([{ Message: expect.stringContaining("next runs: ") }]);
    const again = await shop.deploy(Spec);
    expect(again.Changes.filter(({ Action }) => Action !== "none")).toEqual([]);
    expect(again.Warnings).toEqual([]);
  });

  test("names every faulty object at once, and stores nothing", async () => {
    const shop = await shopForTest();
    await shop.ok("POST", "/services/create", { ...app("taken", {}, port(80)), Labels: {} });
    await shop.ok("POST", "/networks/create", { Name: "shop_default", Driver: "overlay" });
    const before = shop.index();
    const Spec = {
      ...SHOP,
      Secrets: [file("key", "")],
      Services: [
        ...SHOP.Services,
        app("label", {}, { Labels: { "skep.lb.sticky": "maybe" } }),
        app("lost", secret("absent")),
        app("net", {}, { TaskTemplate: { Networks: [{ Target: "elsewhere" }] } }),
        app("other", {}, { Labels: { "com.docker.stack.namespace": "blog" } }),
        app("port", {}, port(80)),
        app("taken"),
        app("twice"),
        app("twice"),
      ],
    };
    const { Refusals } = await shop.deploy(Spec, { Check: true });
    expect(Object.fromEntries(Refusals.map(({ Name, Message }) => [Name, Message]))).toEqual({
      shop_default: expect.stringContaining("belongs to no stack"),
      shop_key: expect.stringContaining("larger than 0"),
      shop_label: expect.stringContaining('"maybe": expected on or off'),
      shop_lost: "secret not found: absent",
      shop_net: expect.stringContaining("network elsewhere not found"),
      shop_other: expect.stringContaining('"blog": expected shop'),
      shop_port: expect.stringContaining("port '80' is already in use by service 'shop_taken'"),
      shop_taken: expect.stringContaining("belongs to no stack"),
      shop_twice: expect.stringContaining("expected each name once"),
    });
    const answer = await shop.ask("POST", "/skep/v1/stacks/shop/deploy", { Spec });
    expect(answer.status).toBe(400);
    expect(answer.json.message.split("\n")).toHaveLength(1 + Refusals.length);
    expect(shop.index()).toBe(before);
  });

  test.each([
    ["shop", {}, /Spec.Services: nothing/],
    ["shop", { Spec: { Services: [7] } }, /Spec.Services\[0\]: 7: expected an object/],
    [
      "shop",
      { Spec: { Services: Array(501).fill({}) } },
      /the stack has 501: expected at most 500/,
    ],
    ["shop", { Spec: SHOP, RegistryAuth: { web: "e30=" } }, /expected a service's name/],
    ["shop", { Spec: SHOP, RegistryAuth: { shop_web: "{}" } }, /expected base64url/],
    ["a%40b", { Spec: SHOP }, /stack: "a@b": expected a letter/],
  ])("refuses a malformed request for %s: %#", async (name, body, refusal) => {
    const { ask } = await shopForTest();
    const { status, json } = await ask("POST", `/skep/v1/stacks/${name}/deploy`, body);
    expect([status, json.message]).toEqual([400, expect.stringMatching(refusal)]);
  });

  test("with Check answers as the deploy does, and changes nothing", async () => {
    const shop = await shopForTest();
    const before = shop.index();
    const checked = await shop.deploy(SHOP, { Check: true });
    expect(shop.index()).toBe(before);
    expect(changesOf(checked)).toEqual(changesOf(await shop.deploy(SHOP)));
  });

  test("lets services swap a port and their order of starting, and refuses real conflicts", async () => {
    const shop = await shopForTest();
    const behind = (name: string) => ({ Labels: { "skep.after": `${name}:started` } });
    await shop.deploy({
      Services: [app("a", {}, { ...port(1), ...behind("b") }), app("b", {}, port(2))],
    });
    const swapped = [app("a", {}, port(2)), app("b", {}, { ...port(1), ...behind("a") })];
    expect(changesOf(await shop.deploy({ Services: swapped }))).toHaveLength(2);
    const clash = [app("a", {}, port(3)), app("b", {}, port(3))];
    await expect(shop.deploy({ Services: clash })).rejects.toThrow(
      /shop_a: port.*\n.*shop_b: port/,
    );
    const circle = [app("c", {}, behind("d")), app("d", {}, behind("c"))];
    await expect(shop.deploy({ Services: circle })).rejects.toThrow("wait for each other");
  });

  test("tells each feature that the whole stack is written, and stores what it admits", async () => {
    const admit = (_tx, { service, stack }) => ({ ...service, waitsFor: stack });
    const shop = await shopForTest([...FEATURES, { admit }]);
    await shop.deploy({ Services: [app("web")] });
    expect(shop.service("shop_web").waitsFor).toBe("deploy");
    await shop.deploy({ Services: [app("web", { Env: ["V=2"] })] });
    await shop.rollBack();
    expect(shop.service("shop_web").waitsFor).toBe("rollback");
  });

  test("counts the tasks of all services against the limit", async () => {
    const shop = await shopForTest();
    await shop.control.actOnCluster(
      { action: "task-limit", argumentsJson: Buffer.from('{"MaxTasks":10}') },
      new AbortController().signal,
    );
    const pair = (a: number, b: number) => ({
      Services: [app("a", {}, replicas(a)), app("b", {}, replicas(b))],
    });
    await expect(shop.deploy(pair(6, 6))).rejects.toThrow("expected at most 4");
    await shop.deploy(pair(2, 8));
    expect(changesOf(await shop.deploy(pair(8, 2)))).toHaveLength(2);
  });

  test("is refused as a whole if one entry cannot hold it", async () => {
    const shop = await shopForTest();
    const stack = (text: string) => ({
      Services: ["a", "b", "c"].map((name) => app(name, { Env: [`V=${text.repeat(800_000)}`] })),
    });
    await shop.deploy(stack("1"));
    const before = shop.index();
    for (const Check of [true, false]) {
      await expect(shop.deploy(stack("2"), { Check })).rejects.toThrow(/a write of \d+ bytes/);
    }
    expect(shop.index()).toBe(before);
  });

  test("beside others leaves the whole of one of them", async () => {
    const shop = await shopForTest();
    const stack = (v: number) => ({
      Secrets: [file("key", `${v}`)],
      Services: ["a", "b"].map((name) => app(name, { Env: [`${v}`], ...secret("shop_key") })),
    });
    const results = await Promise.all([1, 2, 3, 4].map((v) => shop.deploy(stack(v))));
    const versions = results.map(({ Version }) => Version);
    expect(versions.toSorted()).toEqual([1, 2, 3, 4]);
    const last = [`${versions.indexOf(4) + 1}`];
    const found = ["shop_a", "shop_b"].flatMap((name) => [shop.envOf(name), shop.dataOf(name)]);
    expect(found).toEqual([last, last, last, last]);
  });
});

describe("a later deploy", () => {
  test("of the same stack writes nothing, also after a restart", async () => {
    const shop = await shopForTest();
    await shop.deploy(SHOP);
    expect((await shop.deploy(SHOP)).Version).toBe(1);
    await shop.ok("POST", "/skep/v1/services/shop_db/restart", {});
    const before = shop.index();
    expect(changesOf(await shop.deploy(SHOP))).toEqual([]);
    expect(shop.index()).toBe(before);
  });

  test("without replicas starts a service that was scaled to zero", async () => {
    const shop = await shopForTest();
    await shop.deploy(SHOP);
    await shop.update("shop_web", (spec) => ({ ...spec, ...replicas(0) }));
    expect(changesOf(await shop.deploy(SHOP))).toEqual(["update shop_web"]);
    expect(shop.service("shop_web").spec.Mode?.Replicated?.Replicas ?? 1).toBe(1);
  });

  test("removes the services that it lacks only with Prune", async () => {
    const shop = await shopForTest();
    await shop.deploy(SHOP);
    await shop.ok("POST", "/services/create", { ...app("foreign"), Labels: {} });
    const smaller = { ...SHOP, Services: [WEB] };
    expect(changesOf(await shop.deploy(smaller))).toEqual([]);
    expect(changesOf(await shop.deploy(smaller, { Prune: true, Keep: ["shop_db"] }))).toEqual([]);
    expect(changesOf(await shop.deploy(smaller, { Prune: true }))).toEqual(["remove shop_db"]);
  });

  test("refuses another mode, and says what to do", async () => {
    const shop = await shopForTest();
    await shop.deploy({ Services: [app("web")] });
    const global = app("web", {}, { Mode: { Global: {} } });
    await expect(shop.deploy({ Services: [global] })).rejects.toThrow("skep service rm shop_web");
  });

  test("gives new data to each of the stack's services once, and leaves no rollout", async () => {
    const shop = await shopForTest();
    const user = (name: string, Env: string[] = []) => app(name, { Env, ...secret("shop_key") });
    await shop.deploy({ Secrets: [file("key", "one")], Services: [user("web"), user("unlisted")] });
    await shop.deploy({ Secrets: [file("key", "two")], Services: [user("web", ["V=2"])] });
    for (const name of ["shop_web", "shop_unlisted"]) {
      expect([shop.service(name).specVersion, shop.dataOf(name)]).toEqual([2, ["two"]]);
    }
    const rollouts = () =>
      shop.store.view((tx) => [...tx.all("secret")].filter((s) => s.rolloutAtMs));
    expect(rollouts()).toEqual([]);

    const Secrets = shop.service("shop_web").spec.TaskTemplate.ContainerSpec.Secrets;
    await shop.ok("POST", "/services/create", { ...app("foreign", { Secrets }), Labels: {} });
    await shop.deploy({ Secrets: [file("key", "three")], Services: [user("web")] });
    expect([shop.dataOf("shop_foreign"), rollouts().length]).toEqual([["two"], 1]);
  });

  test("with the data of an earlier version gives its services that version again", async () => {
    const shop = await shopForTest();
    const idAfter = async (text: string, Labels = LABELS) => {
      await shop.deploy({ ...SHOP, Secrets: [{ ...file("key", text), Labels }] });
      return shop.service("shop_web").spec.TaskTemplate.ContainerSpec.Secrets[0].SecretID;
    };
    const first = await idAfter("one");
    expect(await idAfter("two")).not.toBe(first);
    expect([await idAfter("one"), await idAfter("one", { ...LABELS, a: "b" })]).toEqual([
      first,
      first,
    ]);
    expect(await shop.ok("GET", "/secrets")).toMatchObject([{ ID: first }]);
  });

  test("stores a new login without a new spec, and keeps the login that it lacks", async () => {
    const shop = await shopForTest();
    const login = () => Buffer.from(shop.service("shop_db").registryAuth).toString();
    await shop.deploy(SHOP, { RegistryAuth: { shop_db: btoa("old") } });
    await shop.deploy(SHOP, { RegistryAuth: { shop_db: btoa("new") } });
    expect([login(), shop.service("shop_db").specVersion]).toEqual(["new", 1]);
    await shop.deploy({ Services: [app("db", { Env: ["V=2"] })] });
    expect(login()).toBe("new");
  });

  test.each([
    ["failed", "V=1", 1],
    ["complete", "V=1", 0],
    ["complete", "V=2", 1],
    ["running", "V=2", 0],
  ])("finds a job %s, and with %s in the app runs it %i more times", async (state, env, runs) => {
    const shop = await shopForTest();
    const stack = (Env: string[]) => ({
      Services: [
        app(
          "migrate",
          {},
          { Mode: { ReplicatedJob: {} }, TaskTemplate: { RestartPolicy: { Condition: "none" } } },
        ),
        app(
          "web",
          { Env },
          { Labels: { "skep.after": "migrate:completed", "skep.after.updates": "on" } },
        ),
      ],
    });
    await shop.deploy(stack(["V=1"]));
    const { id: serviceId } = shop.service("shop_migrate");
    const run = {
      ...task("t", serviceId, { state }),
      jobIteration: 0,
      desiredState: state === "failed" ? "shutdown" : "complete",
    };
    await shop.store.update((tx) => tx.create("task", run));
    await shop.deploy(stack([env]));
    expect(shop.service("shop_migrate")).toMatchObject({ jobIteration: runs });
  });

  test("runs an unchanged job again if the request says so", async () => {
    const shop = await shopForTest();
    const job = (name, Labels) => app(name, {}, { Labels, Mode: { ReplicatedJob: {} } });
    const Spec = { Services: [app("web"), job("seed"), job("backup", { "skep.cron": "@daily" })] };
    await shop.deploy(Spec);
    expect(changesOf(await shop.deploy(Spec))).toEqual([]);
    expect(changesOf(await shop.deploy(Spec, { RerunJobs: true }))).toEqual(["update shop_seed"]);
    expect(shop.service("shop_seed").jobIteration).toBe(1);
  });

  test("resumes an update that a failure has paused", async () => {
    const shop = await shopForTest();
    await shop.deploy(SHOP);
    const updateStatus = { state: "paused", startedMs: 1, message: "a task failed" };
    await shop.store.update((tx) =>
      tx.update("service", { ...shop.service("shop_db"), updateStatus }),
    );
    expect(changesOf(await shop.deploy(SHOP))).toEqual(["update shop_db"]);
    expect(shop.service("shop_db").updateStatus.state).toBe("updating");
  });

  test("accepts an automatic rollback by the file that runs, and changes nothing else", async () => {
    const shop = await shopForTest();
    await shop.deploy(SHOP);
    const before = shop.service("shop_db");
    const updateStatus = { state: "rollback_completed", startedMs: 1, message: "" };
    await shop.store.update((tx) => tx.update("service", { ...before, updateStatus }));
    expect(changesOf(await shop.deploy(SHOP))).toEqual([]);
    expect(shop.service("shop_db")).toEqual({ ...before, meta: expect.anything() });
  });

  test("removes a config of the stack once nothing names it", async () => {
    const shop = await shopForTest();
    const names = async () => (await shop.ok("GET", "/configs")).map(({ Spec }) => Spec.Name);
    await shop.ok("POST", "/configs/create", { ...file("foreign", "x"), Labels: {} });
    await shop.deploy({ Configs: [file("old", "x")], Services: [app("a", config("shop_old"))] });
    await shop.deploy({ Services: [app("b")] }, { Prune: true });
    // The orchestrator removes the revisions of a removed service.
    await shop.store.update((tx) => {
      for (const { id, spec } of tx.all("specRevision")) {
        if (spec.Name === "shop_a") tx.remove("specRevision", id);
      }
    });
    for (let v = 3; v <= 10; v++) await shop.deploy({ Services: [app("b", { Env: [`V=${v}`] })] });
    expect(await names()).toContain("shop_old");
    const result = await shop.deploy({ Services: [{ ...app("b"), Labels: LABELS }] });
    expect(changesOf(result)).toContain("remove shop_old");
    expect(await names()).toEqual(["shop_foreign"]);
  });
});
