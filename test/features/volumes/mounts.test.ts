/** The check of mounts, with the managers' own duties and the agents' task loops. */
import { describe, expect, test } from "vitest";
import { parseAction } from "../../../manager/api/action.ts";
import { removeService, writeSpec } from "../../../manager/control/service-writes.ts";
import { leftDataFindings } from "../../../manager/features/problems/left-data.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { rollBackStack } from "../../../manager/features/stacks/rollback.ts";
import { VOLUMES } from "../../../manager/features/volumes/feature.ts";
import { rolledBackService } from "../../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { DutyViews } from "../../../manager/topics/duty-views.ts";
import { listsFrom, VOLUME_LISTS } from "../../../manager/volumes/mounts/lists.ts";
import { settledRecords } from "../../../manager/volumes/mounts/separated.ts";
import { newId } from "../../../shared/util/ids.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { VolumeCluster } from "../../lib/volume-cluster.ts";

const NODES = ["a", "b", "c"];
const nfs = (device: string, o = "addr=192.0.2.9") => ({
  DriverConfig: { Options: { type: "nfs", o, device } },
});

/** Takes `SOURCE:TARGET[:ro]`, as a Compose file does. */
function mount(text, VolumeOptions?) {
  if (typeof text !== "string") return text;
  const [Source, Target, mode] = text.split(":");
  const kind = Source.startsWith("/")
    ? { Type: "bind", BindOptions: { CreateMountpoint: true } }
    : { Type: "volume", VolumeOptions };
  return { ...kind, Source, Target, ReadOnly: mode === "ro" };
}

function app(name, mounts, { Replicas = 1, Image = "pg:1", Labels = {}, on, Args } = {}) {
  const ContainerSpec = { Image, Args, Mounts: mounts.map((one) => mount(one)) };
  const Placement = on && { Constraints: [`node.id==${on}`] };
  const TaskTemplate = { ContainerSpec, Placement };
  return { Name: `shop_${name}`, Labels, Mode: { Replicated: { Replicas } }, TaskTemplate };
}

async function openShop(policy?) {
  const cluster = await VolumeCluster.start(policy);
  const rng = seededRng(3);
  const views = new DutyViews();
  const listOf = (id) => [id, { names: [...cluster.machine(id).volumes.keys()], isWhole: true }];
  const lists = () => listsFrom(Object.fromEntries(NODES.map(listOf)));
  const live = { has: (id, name) => lists().has(id, name) };
  views.publish(VOLUME_LISTS, live, new AbortController().signal);
  const services = () => cluster.store.view((tx) => [...tx.all("service")]);
  const act = async (action, document, guard?, seconds = 6) => {
    const now = cluster.clock.now();
    const context = { now, subject: "shop", client: "", features: FEATURES, views, guard };
    const { answer } = await cluster.store.update((tx) =>
      action(JSON.parse(JSON.stringify(document)))(tx, now, {
        ...context,
        newId: () => newId(rng),
      }),
    );
    await cluster.run(seconds);
    const textOf = (remarks) => remarks.map(({ Message }) => Message).join("\n");
    const outcomes = (answer.Mounts ?? []).map(({ Outcome }) => Outcome);
    return { outcomes, warned: textOf(answer.Warnings), refused: textOf(answer.Refusals) };
  };
  /** As `skep up`. `paths` are those of the image's `VOLUME`. */
  const up = (Services, { guard, paths = [], seconds, ...rest } = {}) => {
    const names = Services.map(({ Name }) => Name);
    const seen = (name) => {
      const task = cluster.tasks(name).at(-1);
      return [name, { Paths: paths, Container: task && { TaskID: task.id, Volumes: {} } }];
    };
    const document = {
      Spec: { Services },
      Files: ["shop/compose.yaml"],
      Orphans: services().flatMap(({ spec }) => (names.includes(spec.Name) ? [] : spec.Name)),
      AnonymousVolumes: "keep",
      SeenVolumes: Object.fromEntries(names.map(seen)),
    };
    return act(deployStack, { ...document, ...rest }, guard, seconds);
  };
  return {
    cluster,
    up,
    rollBack: (guard?) => act(rollBackStack, {}, guard),
    down: async () => {
      for (const { id } of services())
        await cluster.store.update((tx) => removeService(tx, id, FEATURES));
      await cluster.run(4);
    },
    accept: (name) => {
      const asked = { action: "accept-data", argumentsJson: new Uint8Array() };
      const accept = parseAction([VOLUMES.serviceActions], asked);
      return cluster.store.update((tx) => accept(tx, tx.by("service", "name", name)[0], {}));
    },
    problems: () => cluster.store.view((tx) => leftDataFindings({ tx, views, now: 0 })),
    /** As the orchestrator does after a failed update. */
    failUpdate: () =>
      cluster.store.update((tx) => {
        writeSpec(tx, rolledBackService(services()[0], undefined, cluster.clock.now()), "");
      }),
    settled: () => cluster.store.view((tx) => settledRecords(tx, live).length),
    records: () => cluster.store.view((tx) => tx.count("mountRecord")),
    index: () => services().map(({ meta }) => meta.versionIndex),
  };
}

const LEAVING = {
  "another volume": [["data:/db"], ["other:/db"]],
  "another folder": [["/home/ann/data:/db"], ["/home/bob/data:/db"]],
  "a folder for a volume": [["data:/db"], ["/srv/data:/db"]],
  "a volume for a folder": [["/srv/data:/db"], ["data:/db"]],
  "the same volume further out": [["data:/pg/data"], ["data:/pg"]],
  "the same volume further in": [["data:/pg"], ["data:/pg/data"]],
  "another volume over a part": [["data:/pg"], ["data:/pg", "wal:/pg/wal"]],
  "a subpath": [["data:/db"], [mount("data:/db", { Subpath: "v2" })]],
  "another share": [[mount("data:/db", nfs(":/a"))], [mount("data:/db", nfs(":/b"))]],
  "a tmpfs": [["data:/db"], [{ Type: "tmpfs", Target: "/db" }]],
  "no mount": [["data:/db"], []],
  "two swapped volumes": [
    ["one:/1", "two:/2"],
    ["two:/1", "one:/2"],
  ],
};

describe.each(Object.entries(LEAVING))("a change to %s", (_name, [first, second]) => {
  test.each(["an update", "a new deploy"])("in %s is a problem until it is undone", async (how) => {
    const shop = await openShop();
    await shop.up([app("db", first)]);
    expect(shop.records()).toBe(0);
    if (how === "a new deploy") await shop.down();
    const before = shop.index();
    const careful = await shop.up([app("db", second)], { guard: "refuse", seconds: 0 });
    expect([careful.refused, shop.index()]).toEqual([
      expect.stringMatching(/earlier data/),
      before,
    ]);
    const { warned, outcomes } = await shop.up([app("db", second)]);
    expect(warned).toMatch(/no longer has its earlier data.*accept-data shop_db/);
    expect([outcomes[0], shop.problems().length]).toEqual(["leaves", 1]);
    expect((await shop.up([app("db", first)], { guard: "refuse" })).refused).toBe("");
    expect(shop.problems()).toEqual([]);
  });
});

const GOING_ON = {
  "another spelling": [["/srv/data:/db"], ["/srv//data/:/db/"]],
  "another path": [["data:/db"], ["data:/var/db"]],
  "a part of the folder at its place": [["/srv/data:/pg"], ["/srv/data/db:/pg/db"]],
  "one more volume": [["data:/db"], ["data:/db", "logs:/logs"]],
  "another name for the share": [
    [mount("data:/db", nfs(":/a"))],
    [mount("new:/db", nfs(":/a", "addr=192.0.2.9,hard"))],
  ],
  "another volume that is only read": [["data:/db:ro"], ["other:/db:ro"]],
};

test.each(Object.entries(GOING_ON))("%s is not guarded", async (_name, [first, second]) => {
  const shop = await openShop();
  await shop.up([app("db", first)]);
  const { refused } = await shop.up([app("db", second)], { guard: "refuse" });
  expect([refused, shop.problems()]).toEqual(["", []]);
});

describe("the problem", () => {
  async function leftShop(options = {}, rest = {}) {
    const shop = await openShop();
    await shop.up([app("db", ["data:/db"])]);
    const home = shop.cluster.nodeOf("shop_db");
    return { shop, home, ...(await shop.up([app("db", ["other:/db"], rest)], options)) };
  }

  test("names the earlier data, and outlasts other changes, a removal and a rename", async () => {
    const { shop, home } = await leftShop();
    await shop.up([app("db", ["other:/db"], { Image: "pg:2" })], { guard: "refuse" });
    await shop.down();
    await shop.up([app("pg", ["other:/db"])], { guard: "refuse" });
    expect(shop.problems()).toMatchObject([
      {
        title: "shop_pg runs on new data while its earlier data are elsewhere",
        cause: `The earlier data of /db are in the volume data on host-${home}.`,
        next: { command: "skep service accept-data shop_pg" },
      },
    ]);
  });

  test.each([
    ["accept-data", (shop) => shop.accept("shop_db")],
    ["volume forget", (shop) => shop.cluster.forget("data")],
    ["a rollback", (shop) => shop.rollBack("refuse")],
    ["docker volume rm", (shop, home) => shop.cluster.machine(home).volumes.delete("data")],
  ])("ends with %s", async (_name, end) => {
    const { shop, home } = await leftShop();
    await end(shop, home);
    expect(shop.problems()).toEqual([]);
  });

  test.each([
    [{ guard: "accept" }, {}],
    [{ guard: "refuse" }, { Labels: { "skep.volume": "anywhere" } }],
  ])("does not begin after %j %j, but the data are named", async (options, rest) => {
    const { shop, warned } = await leftShop(options, rest);
    expect([warned, shop.problems()]).toEqual([expect.stringContaining("volume data"), []]);
  });

  test("begins again if accepted data are left for the earlier ones", async () => {
    const { shop } = await leftShop({ guard: "accept" });
    expect((await shop.rollBack()).warned).toContain("They stay in the volume other");
    expect(shop.problems()).toHaveLength(1);
  });

  test("returns if the way back fails, and then ends with a yes", async () => {
    const { shop } = await leftShop();
    await shop.up([app("db", ["data:/db"])]);
    await shop.failUpdate();
    expect(shop.problems()).toHaveLength(1);
    await shop.up([app("db", ["data:/db"])]);
    await shop.up([app("db", ["other:/db"])], { guard: "accept" });
    expect([shop.problems(), shop.records()]).toEqual([[], 0]);
  });

  test.each([false, true])(
    "begins with another edit after the way back, removed: %s",
    async (isRemoved) => {
      const { shop } = await leftShop();
      await shop.up([app("db", ["data:/db"])]);
      if (isRemoved) await shop.down();
      const hiding = [app("db", ["data:/db", "wal:/db/wal"])];
      expect((await shop.up(hiding, { guard: "refuse" })).refused).toContain("/db/wal no longer");
    },
  );

  test("begins with another edit on the way back", async () => {
    const { shop } = await leftShop();
    await shop.up([app("db", ["data:/db", "wal:/db/wal"])]);
    expect(shop.problems()).toMatchObject([{ cause: expect.stringContaining("of /db/wal") }]);
  });

  test("leaves no record once the node has said that the data are gone", async () => {
    const { shop, home } = await leftShop();
    expect(shop.settled()).toBe(0);
    shop.cluster.machine(home).volumes.delete("data");
    expect(shop.settled()).toBe(1);
  });

  test("follows a share whose service has no replica", async () => {
    const shop = await openShop();
    const up = (device, Replicas) =>
      shop.up([app("db", [mount("d:/db", nfs(device))], { Replicas })]);
    await up(":/a", 1);
    await up(":/a", 0);
    expect((await up(":/b", 1)).outcomes).toEqual(["leaves"]);
  });

  test("does not begin for another program at the same path, or an inner mount that starts again", async () => {
    const shop = await openShop();
    const nested = app("web", ["/srv/app:/app", "modules:/app/modules"], { Image: "web" });
    await shop.up([app("redis", ["r:/data"], { Image: "redis" }), nested]);
    await shop.down();
    await shop.cluster.forget("modules");
    const next = [app("minio", ["m:/data"], { Image: "minio" }), nested];
    expect([(await shop.up(next, { guard: "refuse" })).refused, shop.problems()]).toEqual(["", []]);
  });

  test("follows a mount that was read-only meanwhile", async () => {
    const shop = await openShop();
    for (const one of ["data:/db", "data:/db:ro", "other:/db"]) await shop.up([app("db", [one])]);
    expect(shop.problems()).toHaveLength(1);
  });
});

describe("an image's VOLUME", () => {
  test.each([
    ["moves", [], ["/data"], ["/srv/data"]],
    ["moves away from the volume", ["data:/pg"], ["/pg"], ["/bitnami"]],
    ["moves out of the volume", ["data:/pg/data"], ["/pg/data"], ["/pg"]],
    ["hides a part of the volume", ["data:/pg"], [], ["/pg/data"]],
  ])("that %s is guarded", async (_name, mounts, first, second) => {
    const shop = await openShop();
    await shop.up([app("db", mounts)], { paths: first });
    const { warned } = await shop.up([app("db", mounts, { Image: "pg:2" })], { paths: second });
    expect(warned).not.toContain("keeps its data");
    expect(shop.problems()).toHaveLength(1);
    await shop.rollBack("refuse");
    expect(shop.problems()).toEqual([]);
  });

  test("that is added beside the data is not guarded, nor one that the mount follows", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/pg"])]);
    const up = (target, Image, paths) =>
      shop.up([app("db", [`data:${target}`], { Image })], { paths, guard: "refuse" });
    expect((await up("/pg", "pg:2", ["/cache"])).refused).toBe("");
    expect((await up("/pg", "pg:3", ["/cache", "/pg"])).refused).toBe("");
    expect((await up("/srv", "pg:4", ["/cache", "/srv"])).refused).toBe("");
    expect(shop.problems()).toEqual([]);
  });

  test("that has moved is found again by a mount at its new path", async () => {
    const shop = await openShop();
    await shop.up([app("db", ["data:/pg"])], { paths: ["/pg"] });
    for (const [target, problems] of [
      ["/pg", 1],
      ["/srv", 0],
    ]) {
      await shop.up([app("db", [`data:${target}`], { Image: "pg:2" })], { paths: ["/srv"] });
      expect(shop.problems()).toHaveLength(problems);
    }
  });

  test("is left by a rename, and found again under the old name", async () => {
    const shop = await openShop();
    const up = (name, rest = {}) => shop.up([app(name, [])], { paths: ["/data"], ...rest });
    await up("db");
    expect((await up("pg", { Prune: true })).warned).toContain("the earlier data of shop_db");
    expect(shop.problems()).toHaveLength(1);
    await up("db", { Prune: true, guard: "refuse" });
    expect([shop.cluster.nodesOf("shop_db").length, shop.problems()]).toEqual([1, []]);
    expect((await up("pg", { Prune: true, guard: "refuse" })).refused).toContain("earlier data");
  });

  test.each([
    [{ AnonymousVolumes: "renew" }, {}],
    [{}, { Labels: { "skep.image-volumes": "discard" } }],
  ])("may be given up: %j %j", async (options, rest) => {
    const shop = await openShop();
    await shop.up([app("db", [])], { paths: ["/data"] });
    const next = { paths: ["/data"], guard: "refuse", ...options };
    const { refused, warned } = await shop.up([app("db", [], rest)], next);
    expect([refused, shop.problems()]).toEqual(["", []]);
    expect(warned).toContain("no longer has its earlier data");
  });

  test("is split by a second replica", async () => {
    const shop = await openShop();
    await shop.up([app("db", [])], { paths: ["/data"] });
    const { outcomes } = await shop.up([app("db", [], { Replicas: 2 })], { paths: ["/data"] });
    expect([outcomes, shop.problems().length]).toEqual([["splits"], 1]);
  });
});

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

  test("of the stack is guarded if both write one volume", async () => {
    const shop = await openShop();
    await shop.cluster.create("old_db", app("db", ["data:/db"]));
    const { refused } = await shop.up([app("db", ["data:/db"])], { guard: "refuse", Orphans: [] });
    expect(refused).toContain("old_db writes the volume data too");
  });

  const TWIN = /writes the volume data too, with the same image and command/;
  const [db, other] = [app("db", ["data:/db"]), { Args: ["backup"] }];
  test.each([
    ["the label shared", { Labels: { "skep.volume": "shared" } }, {}, /^$/],
    ["another file", other, { Files: ["shop/backup.yaml"] }, /^$/],
    ["another project's file", other, { Files: ["tools/compose.yaml"] }, /--prune/],
    ["a service under a profile", {}, { Orphans: [] }, /^$/],
    ["another file with the same program", {}, { Files: ["shop/pg.yaml"] }, TWIN],
    ["a client that names no files", {}, { Files: undefined }, TWIN],
  ])("is not taken for %s", async (_name, rest, options, warning) => {
    const shop = await openShop();
    await shop.up([db]);
    const { refused, warned } = await shop.up([app("pg", ["data:/db"], rest)], options);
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
    await shop.up([app("pg", ["/srv/pg:/db"], { on: "b" })], { Prune: true });
    expect(shop.problems()).toMatchObject([{ cause: expect.stringContaining("on host-a") }]);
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

describe("a second replica", () => {
  test("is a problem, and the first waits for its data and is the last to go", async () => {
    const shop = await openShop();
    const { cluster } = shop;
    await shop.up([app("web", ["uploads:/up"])]);
    const home = cluster.nodeOf("shop_web");
    const two = [app("web", ["uploads:/up"], { Replicas: 2 })];
    expect((await shop.up(two)).warned).toContain(`node.hostname==host-${home}`);
    expect(shop.problems()).toMatchObject([{ title: expect.stringMatching(/^shop_web.2 runs/) }]);
    await cluster.setAvailability(home, "drain");
    await cluster.run(30);
    expect(cluster.nodesOf("shop_web")).toHaveLength(1);
    const first = cluster.tasks("shop_web").findLast(({ slot }) => slot === 1);
    expect(first.status.err).toMatch(/waits for volume uploads.*scale shop_web=1/);
    await shop.up([app("web", ["uploads:/up"])], { guard: "refuse" });
    await cluster.setAvailability(home, "active");
    await cluster.run();
    expect([cluster.nodeOf("shop_web"), cluster.homes(), shop.problems()]).toEqual([
      home,
      { uploads: home },
      [],
    ]);
  });

  test("stays accepted across deploys, until the service had one replica again", async () => {
    const shop = await openShop();
    const up = (Replicas, guard) => shop.up([app("web", ["up:/up"], { Replicas })], { guard });
    await up(1);
    await up(2);
    await shop.accept("shop_web");
    await shop.down();
    expect([(await up(3, "refuse")).refused, shop.problems()]).toEqual(["", []]);
    await up(1);
    expect((await up(2, "refuse")).refused).toContain("split the data");
  });

  test.each([
    ["on the home", "up:/up", (on) => ({ on })],
    ["that follows a folder", "/srv/up:/up", () => ({})],
    ["with a volume of its own", "up-{{.Task.Slot}}:/up", () => ({})],
  ])("%s is not guarded", async (_name, one, rest) => {
    const shop = await openShop();
    await shop.up([app("web", [one])]);
    const two = app("web", [one], { Replicas: 2, ...rest(shop.cluster.nodeOf("shop_web")) });
    expect([(await shop.up([two], { guard: "refuse" })).refused, shop.problems()]).toEqual([
      "",
      [],
    ]);
  });

  test("is not guarded if the service never had one, also after a time without any", async () => {
    const shop = await openShop();
    for (const Replicas of [2, 0, 2]) {
      const { refused } = await shop.up([app("web", ["up:/up"], { Replicas })], {
        guard: "refuse",
      });
      expect([refused, shop.problems()]).toEqual(["", []]);
    }
    expect(shop.cluster.homes()).toEqual({});
  });

  test("beside a service of one replica is guarded in the first deploy", async () => {
    const shop = await openShop();
    const both = [app("web", ["up:/up"], { Replicas: 3 }), app("worker", ["up:/up"])];
    expect((await shop.up(both, { guard: "refuse" })).refused).toContain("split the data");
    await shop.up(both, { guard: "accept" });
    expect(shop.problems()).toEqual([]);
  });

  test("that is the only one left, away from the data, is guarded", async () => {
    const shop = await openShop();
    const up = (Replicas, Labels?) => shop.up([app("web", ["up:/up"], { Replicas, Labels })]);
    await up(1);
    const home = shop.cluster.nodeOf("shop_web");
    await up(2, { "skep.volume": "anywhere" });
    await shop.cluster.setAvailability(home, "drain");
    await shop.cluster.run();
    await up(2);
    expect((await up(1)).warned).toContain(`skep volume use up host-${home}`);
    expect(shop.problems()).toHaveLength(1);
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
    await shop.cluster.setAvailability("b", "pause");
    expect((await shop.up([app("db", ["data:/db"])])).warned).toContain("volume use data host-b");
    expect(shop.cluster.homes()["data"]).not.toBe("b");
    expect(shop.problems()).toMatchObject([{ next: { command: "skep volume use data host-b" } }]);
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
