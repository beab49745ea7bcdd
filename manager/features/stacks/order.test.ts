import { describe, expect, test } from "vitest";
import { type ApiCaller, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { START_PATH } from "../../../shared/domain/api/stack.ts";
import { isSameSpec } from "../../../shared/domain/specs/same-spec.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import { app, changesOf, file, replicas, secret, shopForTest } from "./testing.ts";

const web = (version: number) => app("web", { Env: [`V=${version}`] });
const LATER = "service shop_web: a deploy by ada that began later has asked for something else";

async function orderedShop(caller: ApiCaller = { kind: "admin", name: "ada", from: "her desk" }) {
  const shop = await shopForTest(undefined, undefined, caller);
  /** Begins a command, and returns its deploy. */
  const begin = async () => {
    const Began = await shop.ok("GET", START_PATH);
    return (Services, rest = {}, more = {}) =>
      shop.deploy({ Services, ...more }, { Began, ...rest });
  };
  return {
    ...shop,
    begin,
    up: async (...args) => (await begin())(...args),
    stored: () => shop.store.view((tx) => tx.count("stackCommand")),
  };
}

describe("a deploy that began earlier", () => {
  test("is refused, also as a first deploy with no write between the two starts", async () => {
    const shop = await orderedShop();
    const [slow, quick] = [await shop.begin(), await shop.begin()];
    await quick([web(2)]);
    const before = shop.index();
    await expect(slow([web(1), app("db")])).rejects.toThrow(`${LATER} (version 1)`);
    expect(shop.index()).toBe(before);
  });

  test("is refused with a reason, so that its client can give its builds' names back", async () => {
    const shop = await orderedShop();
    const body = { Spec: { Services: [web(1)] }, Began: await shop.ok("GET", START_PATH) };
    await shop.up([web(2)]);
    const { json } = await shop.ask("POST", "/skep/v1/stacks/shop/deploy", body);
    expect(json.reason).toMatchObject({ kind: "overtaken" });
  });

  test("succeeds if it arrives first, and so does the later one", async () => {
    const shop = await orderedShop();
    const [first, second] = [await shop.begin(), await shop.begin()];
    await first([web(1)]);
    await second([web(2)]);
    expect(shop.envOf("shop_web")).toEqual(["V=2"]);
  });

  test("is refused after a later one that changed nothing and added no version", async () => {
    const shop = await orderedShop();
    await shop.up([web(1)]);
    const slow = await shop.begin();
    expect(changesOf(await shop.up([web(1)]))).toEqual([]);
    await expect(slow([web(2)])).rejects.toThrow(LATER);
    expect(await shop.history()).toHaveLength(1);
  });

  test("succeeds with the same content, without taking the later one's place", async () => {
    const shop = await orderedShop();
    const [first, second] = [await shop.begin(), await shop.begin()];
    await shop.up([web(3)]);
    expect(changesOf(await first([web(3)]))).toEqual([]);
    await expect(second([web(2)])).rejects.toThrow(LATER);
  });

  test("succeeds with the same content after a scaling", async () => {
    const shop = await orderedShop();
    const slow = await shop.begin();
    await shop.up([web(1)]);
    await shop.update("shop_web", (spec) => ({ ...spec, ...replicas(3) }));
    expect(changesOf(await slow([web(1)]))).toEqual([]);
  });

  test("succeeds with other services, and its prune spares those of the later one", async () => {
    const shop = await orderedShop();
    await shop.up([app("old")]);
    const slow = await shop.begin();
    await shop.up([app("db")]);
    const result = await slow([web(1)], { Prune: true });
    expect(changesOf(result)).toEqual(["remove shop_old", "create shop_web"]);
    expect(result.Warnings.map(({ Message }) => Message)).toEqual([
      "shop_db stays, because a deploy by ada that began later has asked for it",
    ]);
  });

  test("does not bring back older data of a secret that other services share", async () => {
    const shop = await orderedShop();
    const slow = await shop.begin();
    await shop.up([app("db", secret("shop_key"))], {}, { Secrets: [file("key", "new")] });
    const deploy = (data) =>
      slow([app("web", secret("shop_key"))], {}, { Secrets: [file("key", data)] });
    await expect(deploy("old")).rejects.toThrow(
      "secret shop_key: a deploy by ada that began later",
    );
    await deploy("new");
    expect(shop.dataOf("shop_db")).toEqual(["new"]);
  });

  test("creates no service that a later prune does not want", async () => {
    const shop = await orderedShop();
    const slow = await shop.begin();
    await shop.up([web(1)], { Prune: true, Keep: ["shop_ops"] });
    await shop.up([web(1)]);
    await expect(slow([web(1), app("db")])).rejects.toThrow(/shop_db: .* asked for its removal/);
    expect(changesOf(await slow([web(1), app("ops")]))).toEqual(["create shop_ops"]);
  });

  test("does not undo a rollback", async () => {
    const shop = await orderedShop();
    await shop.up([web(1)]);
    await shop.up([web(2)]);
    const slow = await shop.begin();
    await shop.rollBack();
    await expect(slow([web(3)])).rejects.toThrow(/a rollback by ada .* \(version 3\)/);
    await shop.up([web(3)]);
  });

  test("does not bring back a removed stack", async () => {
    const shop = await orderedShop();
    await shop.up([web(1)]);
    const slow = await shop.begin();
    await shop.ok("POST", "/skep/v1/stacks/shop/removal");
    await shop.ok("DELETE", "/services/shop_web");
    await expect(slow([web(1)])).rejects.toThrow("a removal by ada that began later");
    await shop.up([web(1)]);
  });
});

describe("a slow deploy and a change of single objects", () => {
  const stack = (version: number, key = "old") => [
    [app("web", { Env: [`V=${version}`], ...secret("shop_key") })],
    {},
    { Secrets: [file("key", key)] },
  ];
  const post = (path, body) => (shop) => shop.ok("POST", path, body);
  const update = (change) => (shop) => shop.update("shop_web", change);
  const fix = update((spec) => ({ ...spec, Labels: { ...spec.Labels, fix: "1" } }));
  const pause = post("/skep/v1/services/shop_web/pause-update", {});
  const scale = (count: number) => update((spec) => ({ ...spec, ...replicas(count) }));
  const single = (spec) => ({ ...spec, ...replicas(1) });
  const countIn = (shop) => shop.service("shop_web").spec.Mode?.Replicated?.Replicas ?? 1;
  const stop = post("/skep/v1/stop", { Services: ["shop_web"] });
  const setKey = async (shop) => {
    const { Version } = await shop.ok("GET", "/secrets/shop_key");
    const path = `/skep/v1/secrets/shop_key/update?version=${Version.Index}`;
    await shop.ok("POST", path, file("key", "new"));
  };

  async function during(change, caller?: ApiCaller) {
    const shop = await orderedShop(caller);
    await shop.up(...stack(1));
    await shop.up(...stack(2));
    const slow = await shop.begin();
    await change(shop);
    return { shop, slow };
  }

  test.each([
    ["an update", fix],
    ["a service's rollback", post("/skep/v1/services/shop_web/rollback", { To: 1 })],
    ["docker stack deploy", (shop) => shop.stockDeploy(web(9))],
    ["a service's removal", (shop) => shop.ok("DELETE", "/services/shop_web")],
    ["a stop", stop],
    ["a pause", pause],
  ])("does not undo %s, but the next deploy does", async (_, change) => {
    const { shop, slow } = await during(change);
    const before = shop.index();
    await expect(slow(...stack(2))).rejects.toThrow("a change by ada that began later has");
    expect(shop.index()).toBe(before);
    await shop.up(...stack(2));
  });

  test.each([
    [
      "a pause that has ended",
      async (shop) => {
        await pause(shop);
        await shop.ok("POST", "/skep/v1/services/shop_web/resume-update", {});
      },
    ],
    ["a restart", post("/skep/v1/services/shop_web/restart", {})],
    [
      "--force",
      update((spec) => ({ ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 } })),
    ],
    ["a change of another service", (shop) => shop.stockDeploy(app("db"))],
    [
      "a stop that has ended",
      async (shop) => {
        await stop(shop);
        await shop.ok("POST", "/skep/v1/start", { Services: ["shop_web"] });
      },
    ],
  ])("succeeds after %s", async (_, change) => {
    const { shop, slow } = await during(change);
    await slow(...stack(3));
    expect(shop.envOf("shop_web")).toEqual(["V=3"]);
  });

  test.each([2, 3])("keeps a scaling with V=%d, but the next deploy does not", async (version) => {
    const { shop, slow } = await during(scale(3));
    const [services, ...rest] = stack(version);
    const { Warnings } = await slow(services.map(single), ...rest);
    expect([shop.envOf("shop_web"), countIn(shop)]).toEqual([[`V=${version}`], 3]);
    expect(Warnings).toMatchObject([{ Message: expect.stringContaining("it keeps 3 replicas") }]);
    await shop.up(services.map(single), ...rest);
    expect(countIn(shop)).toBe(1);
  });

  test("does not give a new volume more writers than its file asks for", async () => {
    const { shop, slow } = await during(scale(3));
    const Mounts = [{ Type: "volume", Source: "data", Target: "/db" }];
    const withData = [single(app("web", { Mounts }))];
    await expect(slow(withData)).rejects.toThrow("a change by ada that began later has scaled it");
    await shop.up(withData);
    expect(countIn(shop)).toBe(1);
  });

  test("does not let replicas with their own volumes write a single replica's", async () => {
    const shop = await orderedShop();
    const db = (Source: string) => [
      single(app("web", { Mounts: [{ Type: "volume", Source, Target: "/db" }] })),
    ];
    await shop.up(db("data-{{.Task.Slot}}"));
    const slow = await shop.begin();
    await scale(3)(shop);
    await expect(slow(db("data-1"))).rejects.toThrow("would all write its new mount");
    await shop.up(db("data-1"));
    expect(countIn(shop)).toBe(1);
  });

  describe("with skep.volume=shared", () => {
    const sharing = (Options?: object) => {
      const VolumeOptions = Options && { DriverConfig: { Name: "local", Options } };
      const Mounts = [{ Type: "volume", Source: "data", Target: "/files", VolumeOptions }];
      return [single(app("web", { Mounts }, { Labels: { "skep.volume": "shared" } }))];
    };

    test("keeps a scaling if all replicas get one new volume", async () => {
      const { shop, slow } = await during(scale(3));
      await shop.store.update((tx) => {
        for (const one of [...tx.all("cluster")])
          tx.update("cluster", { ...one, waitsForVolumes: true });
      });
      await expect(slow(sharing())).rejects.toThrow("has scaled it");
      await slow(sharing(), { SharesVolumes: true });
      expect([countIn(shop), sharesHome(shop.service("shop_web").spec)]).toEqual([3, true]);
    });

    test("keeps a scaling with a new share", async () => {
      const { shop, slow } = await during(scale(3));
      await slow(sharing({ type: "nfs", o: "addr=192.0.2.9", device: ":/files" }));
      expect(countIn(shop)).toBe(3);
    });
  });

  test("keeps a scaling of replicas that write the same volume already", async () => {
    const shop = await orderedShop();
    const Mounts = [{ Type: "volume", Source: "data", Target: "/files" }];
    const shared = { Labels: { "skep.volume": "shared" } };
    await shop.up([app("web", { Mounts }, shared)]);
    const slow = await shop.begin();
    await scale(3)(shop);
    await slow([app("web", { Mounts, Env: ["V=2"] }, shared)]);
    expect(countIn(shop)).toBe(3);
  });

  test("treats an image's VOLUME as one of several replicas after a scaling", async () => {
    const { shop, slow } = await during(scale(3));
    const SeenVolumes = { shop_web: { Paths: ["/cache"] } };
    await slow([web(3)], { AnonymousVolumes: "keep", SeenVolumes });
    const { Mounts = [] } = shop.service("shop_web").spec.TaskTemplate.ContainerSpec;
    expect([countIn(shop), Mounts]).toEqual([3, []]);
  });

  test("an autoscaler's many changes leave one record, and refuse nothing", async () => {
    const { shop, slow } = await during(async (one) => {
      for (const count of [2, 5, 3, 1]) await scale(count)(one);
    });
    const kinds = shop.store.view((tx) => [...tx.all("stackCommand")].map(({ kind }) => kind));
    expect(kinds.sort()).toEqual(["change", "deploy"]);
    expect((await slow(...stack(3))).Warnings).toEqual([]);
  });

  test("does not undo a secret's new data", async () => {
    const { slow } = await during(setKey);
    await expect(slow(...stack(2))).rejects.toThrow("a change by ada that began later has");
  });

  test("succeeds after a write of Skep's own", async () => {
    const { shop, slow } = await during(fix, SKEPD);
    await slow(...stack(3));
    expect(shop.envOf("shop_web")).toEqual(["V=3"]);
  });

  test("succeeds if it has the secret's new data too", async () => {
    const { shop, slow } = await during(setKey);
    await slow(...stack(3, "new"));
    expect(shop.dataOf("shop_web")).toEqual(["new"]);
  });

  test("many changes push no deploy's record out", async () => {
    const { shop } = await during(async (one) => {
      for (let at = 0; at < 51; at++) await one.stockDeploy(app(`s${at}`));
    });
    const kinds = shop.store.view((tx) => [...tx.all("stackCommand")].map(({ kind }) => kind));
    expect([kinds.length, kinds.includes("deploy")]).toEqual([51, true]);
  });
});

test("a deploy that takes no place is never refused, and refuses nobody", async () => {
  const shop = await orderedShop();
  const slow = await shop.begin();
  await shop.up([app("db")]);
  await shop.deploy({ Services: [web(1), app("db", { Env: ["V=1"] })] });
  await slow([web(3)]);
  expect(shop.envOf("shop_web")).toEqual(["V=3"]);
});

test("a made-up start blocks no later command", async () => {
  const shop = await orderedShop();
  const claim = (Index) =>
    shop.deploy({ Services: [web(1)] }, { Began: { Index, Count: Number.MAX_SAFE_INTEGER } });
  await expect(claim(shop.index() + 1)).rejects.toThrow(/^Began.Index: \d+: expected at most/);
  await claim(shop.index());
  await claim(shop.index());
  await shop.up([web(2)]);
  expect(shop.envOf("shop_web")).toEqual(["V=2"]);
});

test("a deploy must read again if one of its services has changed since it read them", async () => {
  const shop = await orderedShop();
  await shop.up([web(1), app("db")]);
  const ReadAfter = shop.index();
  await shop.update("shop_db", (spec) => ({ ...spec, ...replicas(2) }));
  await shop.up([web(2)], { ReadAfter });
  const body = { Spec: { Services: [app("db")] }, ReadAfter };
  const { status, json } = await shop.ask("POST", "/skep/v1/stacks/shop/deploy", body);
  expect([status, json.message]).toEqual([
    400,
    "service shop_db has changed since the client has read it",
  ]);
});

test("keeps one record for repeated deploys, and a bounded number in all", async () => {
  const shop = await orderedShop();
  for (const version of [1, 2, 2]) await shop.up([web(version)]);
  expect(shop.stored()).toBe(1);
  const copy = (count, stackAt) =>
    shop.store.update((tx) => {
      const [one] = tx.all("stackCommand");
      for (let at = 0; at < count; at++)
        tx.create("stackCommand", { ...one, id: `${count}-${at}`, stack: stackAt(at) });
    });
  await copy(49, () => "shop");
  await shop.up([app("db")]);
  expect(shop.stored()).toBe(50);
  await copy(950, (at) => `s${at}`);
  await shop.ok("POST", "/skep/v1/stacks/other/removal");
  expect(shop.stored()).toBe(1_000);
});

test("answers with the specs that a wait will read, if the client asks", async () => {
  const shop = await orderedShop();
  await shop.deploy({ Services: [web(1)] });
  const { Specs } = await shop.up([web(2)]);
  const { ID, Spec } = await shop.ok("GET", "/services/shop_web");
  expect(Specs).toEqual({ [ID]: Spec });
  expect(await shop.rollBack()).not.toHaveProperty("Specs");
  const back = await shop.ok("POST", "/skep/v1/stacks/shop/rollback", { WithSpecs: true });
  expect(isSameSpec(back.Specs[ID], Spec)).toBe(true);
});
