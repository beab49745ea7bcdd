/** Every client is refused a harmful change of mounts, and the way ahead that it is told works. */
import { describe, expect, test } from "vitest";
import { newRecord } from "../../../manager/volumes/mounts/records.ts";
import { twinWritersOf } from "../../../manager/volumes/mounts/writers.ts";
import { writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { app, mount, nfs, openShop } from "./shop.ts";

const STACK = "com.docker.stack.namespace";

/** Plays `docker stack deploy`, which sends each service by itself and has no `guard` parameter. */
async function dockerDeploy({ cluster }, services, stack = "shop") {
  for (const one of services) {
    const Name = one.Name.replace("shop", stack);
    const spec = { ...one, Name, Labels: { ...one.Labels, [STACK]: stack } };
    const exists = cluster.store.view((tx) => tx.by("service", "name", Name).length > 0);
    await (exists ? cluster.update(Name, spec) : cluster.create(Name, spec));
    await cluster.run(1);
  }
  await cluster.run(6);
}

/** Each returns the refusal's text, or "" if the deploy was accepted. */
const CLIENTS = {
  skep: async (shop, services) => (await shop.up(services, { guard: "refuse" })).refused,
  "the API": async (shop, services) => (await shop.up(services)).refused,
  docker: (shop, services) =>
    dockerDeploy(shop, services).then(
      () => "",
      (error) => error.message,
    ),
};

const toLeave = (refusal: string): string => /`skep volume leave (.+?)`/.exec(refusal)?.[1] ?? "";

describe.each(Object.entries(CLIENTS))("through %s", (_client, deploy) => {
  async function shopWith(...services) {
    const shop = await openShop();
    expect(await deploy(shop, services)).toBe("");
    return shop;
  }

  test.each([
    ["a renamed volume", "data:/db", ["other:/db"]],
    ["a dropped mount", "data:/db", []],
    ["another folder", "/srv/one:/db", ["/srv/two:/db"]],
    ["another share", mount("data:/db", nfs(":/a")), [mount("data:/db", nfs(":/b"))]],
  ])("%s is refused until its data are left on purpose", async (_name, first, next) => {
    const shop = await shopWith(app("db", [first]));
    const [before, task] = [shop.index(), shop.cluster.tasks("shop_db")];
    const refusal = await deploy(shop, [app("db", next)]);
    expect(refusal).not.toContain("--yes");
    await shop.leave(toLeave(refusal));
    expect([shop.index(), shop.cluster.tasks("shop_db")]).toEqual([before, task]);
    expect(await deploy(shop, [app("db", next)])).toBe("");
    expect([shop.problems(), shop.records()]).toEqual([[], 0]);
  });

  test("a renamed volume is told the line that keeps its data", async () => {
    const shop = await shopWith(app("db", ["data:/db"]));
    expect(await deploy(shop, [app("db", ["other:/db"])])).toContain('"name: data"');
  });

  test("leaving one volume accepts no other, and only the next change", async () => {
    const shop = await shopWith(app("db", ["data:/db", "logs:/logs"]));
    await shop.leave("logs");
    expect(toLeave(await deploy(shop, [app("db", [])]))).toBe("data");
    const updated = app("db", ["data:/db", "logs:/logs"], { Image: "pg:2" });
    expect(await deploy(shop, [updated])).toBe("");
    expect(toLeave(await deploy(shop, [app("db", ["data:/db"], { Image: "pg:2" })]))).toBe("logs");
  });

  test("a volume passes to another service, and keeps its home", async () => {
    const worker = (...mounts) => app("worker", mounts, { Image: "worker" });
    const shop = await shopWith(app("web", ["up:/up"]), worker());
    const home = shop.cluster.nodeOf("shop_web");
    const passed = [app("web", []), worker("up:/up")];
    await shop.leave(toLeave(await deploy(shop, passed)));
    expect(await deploy(shop, passed)).toBe("");
    expect([shop.cluster.nodeOf("shop_worker"), shop.problems()]).toEqual([home, []]);
  });

  test("two services leave their common volume after one command", async () => {
    const both = (one) => [app("web", [one]), app("worker", [one], { Image: "worker" })];
    const shop = await shopWith(...both("up:/up"));
    expect(await shop.leave(toLeave(await deploy(shop, both("new:/up"))))).toEqual([
      "shop_web and shop_worker have data in up. The next change of each may leave them behind",
    ]);
    expect(await deploy(shop, both("new:/up"))).toBe("");
  });

  test("a sharer that keeps the volume through that deploy is asked when it leaves later", async () => {
    const both = (web, worker) => [app("web", [web]), app("worker", [worker], { Image: "worker" })];
    const shop = await shopWith(...both("up:/up", "up:/up"));
    await shop.leave(toLeave(await deploy(shop, both("new:/up", "up:/up"))));
    expect(await deploy(shop, both("new:/up", "up:/up"))).toBe("");
    expect(toLeave(await deploy(shop, both("new:/up", "pu:/up")))).toBe("up");
  });

  test("a removed stack comes back with another volume once the first is left", async () => {
    const shop = await shopWith(app("db", ["data:/db"]));
    await shop.down();
    await shop.leave(toLeave(await deploy(shop, [app("pg", ["other:/db"])])));
    expect(await deploy(shop, [app("pg", ["other:/db"])])).toBe("");
  });

  test("a service with unchanged mounts is deployed while its node is down", async () => {
    const shop = await shopWith(app("db", ["data:/db", "/srv/logs:/logs"]));
    await shop.setState(shop.cluster.nodeOf("shop_db"), "down");
    const next = app("db", ["data:/db", "/srv/logs:/logs"], { Image: "pg:2" });
    expect(await deploy(shop, [next])).toBe("");
  });

  test("one file shares a volume between two commands of one image, also after a scaling to 0", async () => {
    const worker = app("worker", ["up:/up"], { Args: ["work"] });
    const shop = await shopWith(app("web", ["up:/up"]), worker);
    for (const replicas of [0, 1]) {
      await shop.cluster.scale("shop_worker", replicas);
      await shop.cluster.run(4);
    }
    expect(shop.cluster.nodesOf("shop_worker")).toEqual(shop.cluster.nodesOf("shop_web"));
  });

  test("a volume that another stack's database writes is refused, unless it is shared", async () => {
    const shop = await openShop();
    await dockerDeploy(shop, [app("db", ["data:/db"], { Image: "old-db" })], "old");
    const db = (Labels?) => [app("db", ["data:/db"], { Image: "shop-db", Labels })];
    expect(await deploy(shop, db())).toMatch(/stack name old.*service rm old_db.*=shared/);
    expect(await deploy(shop, db({ "skep.volume": "shared" }))).toBe("");
  });
});

test("a volume that only a node knows may be left, and an unknown name may not", async () => {
  const shop = await openShop();
  shop.cluster.machine("b").volumes.set("data", "created:1");
  await shop.leave(toLeave((await shop.up([app("db", ["data:/db"])])).refused));
  expect((await shop.up([app("db", ["data:/db"])])).refused).toBe("");
  await expect(shop.leave("dtaa")).rejects.toThrow('no service has data in "dtaa"');
});

test("a rollback passes once the newer volume is left", async () => {
  const shop = await openShop();
  await shop.up([app("db", ["data:/db"])]);
  await shop.up([app("db", ["other:/db"])], { guard: "accept" });
  await shop.leave(toLeave((await shop.rollBack()).refused));
  expect((await shop.rollBack()).refused).toBe("");
});

const sidecar = (one) => app("backup", [one], { Image: "restic" });

function withContainer(spec, fields) {
  const ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, ...fields };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

describe("a second writer that the docker CLI adds to a stack", () => {
  const pair = ([first, second], one = "data:/db") => [
    withContainer(app("db", [one]), first),
    withContainer(app("pg", [one]), second),
  ];
  const POSTGRES = { Image: "postgres:17" };

  test.each([
    ["other variables", [{ Env: ["QUEUE=a"] }, { Env: ["QUEUE=b"] }]],
    ["another command", [{}, { Args: ["work"] }]],
    ["another image", [{}, { Image: "restic" }]],
    ["another working folder", [{ Dir: "/app/mail" }, { Dir: "/app/thumbnails" }]],
    ["another user", [{}, { User: "cron" }]],
    ["a database's client", [POSTGRES, { ...POSTGRES, Args: ["pg_dump", "-U", "postgres"] }]],
  ])("starts with %s", async (_name, containers) => {
    const shop = await openShop();
    await dockerDeploy(shop, pair(containers).slice(0, 1));
    await dockerDeploy(shop, pair(containers));
    expect(shop.cluster.nodeOf("shop_pg")).toBe(shop.cluster.nodeOf("shop_db"));
    expect(shop.cluster.store.view(twinWritersOf)).toEqual([]);
  });

  test.each([
    ["only its name", [{}, {}], "data:/db"],
    ["only its name, on a folder", [{}, {}], "/srv/pg:/db"],
    ["only its name, on a share", [{}, {}], mount("data:/db", nfs(":/a"))],
    ["the order of its variables", [{ Env: ["A=1", "B=2"] }, { Env: ["B=2", "A=1"] }]],
    ["the digest of its tag", [{}, { Image: `pg:1@sha256:${"1".repeat(64)}` }]],
    ["a database's publisher and flags", [POSTGRES, { Image: "postgis/postgis", Args: ["-F"] }]],
    ["a database's shell", [POSTGRES, { ...POSTGRES, Args: ["sh", "-c", "exec postgres -F"] }]],
    ["a queue's variables", [{ Image: "rabbitmq:3" }, { Image: "rabbitmq:4", Env: ["A=1"] }]],
  ])("is refused while the first stays, if it differs by %s", async (_name, containers, one) => {
    const [shop, [db, pg]] = [await openShop(), pair(containers, one)];
    await dockerDeploy(shop, [db]);
    await expect(dockerDeploy(shop, [pg])).rejects.toThrow(/Two writers.*--prune.*=shared/);
    await shop.cluster.remove("shop_db");
    await dockerDeploy(shop, [pg]);
    expect(shop.cluster.nodesOf("shop_pg")).toHaveLength(1);
  });

  test.each([
    ["postgres:17", "/var/lib/postgresql/data"],
    ["elasticsearch:9", "/usr/share/elasticsearch/data"],
  ])("of %s may share a volume beside the one of its own data", async (Image, folder) => {
    const shop = await openShop();
    const server = (name, data, more) => app(name, [`${data}:${folder}`, `${more}:/x`], { Image });
    await dockerDeploy(shop, [server("a", "one", "certs"), server("b", "two", "certs")]);
    expect(shop.cluster.nodeOf("shop_b")).toBe(shop.cluster.nodeOf("shop_a"));
    expect(shop.cluster.store.view(twinWritersOf)).toEqual([]);
    await expect(dockerDeploy(shop, [server("c", "one", "logs")])).rejects.toThrow("Two writers");
  });
});

describe("a renamed service that 0.7.0 has accepted to wait", () => {
  async function renamedShop(one = "data:/db", second = {}) {
    const shop = await openShop();
    const { cluster } = shop;
    await dockerDeploy(shop, [app("db", [one]), sidecar(one)]);
    cluster.isJudged = false;
    await cluster.create("shop_pg", { ...app("pg", [one], second), Labels: { [STACK]: "shop" } });
    await cluster.store.update((tx) => {
      const [service] = tx.by("service", "name", "shop_pg");
      tx.create("mountRecord", newRecord(service, writtenBy(service)[0], { state: "awaiting" }));
    });
    cluster.isJudged = true;
    await cluster.run();
    expect(cluster.nodesOf("shop_pg")).toEqual([]);
    return shop;
  }

  test.each([
    ["a volume", "data:/db"],
    ["a folder", "/srv/pg:/db"],
    ["a share", mount("data:/db", nfs(":/a"))],
  ])("waits with %s until the old one is removed and has stopped", async (_name, one) => {
    const { cluster } = await renamedShop(one);
    expect(cluster.reasonOf("shop_pg")).toMatch(/end of the service shop_db.*--prune.*=shared/);
    expect(cluster.store.view(twinWritersOf)).toEqual([]);
    cluster.machine(cluster.nodeOf("shop_db")).stopMs = 20_000;
    await cluster.remove("shop_db");
    await cluster.run(5);
    expect(cluster.nodesOf("shop_pg")).toEqual([]);
    await cluster.run(25);
    expect([cluster.nodesOf("shop_db"), cluster.nodesOf("shop_pg").length]).toEqual([[], 1]);
  });

  test("with another command waits until it is deployed again", async () => {
    const shop = await renamedShop("data:/db", { Args: ["work"] });
    await dockerDeploy(shop, [app("pg", ["data:/db"], { Args: ["work"] })]);
    await shop.cluster.run();
    expect([shop.cluster.nodesOf("shop_pg").length, shop.records()]).toEqual([1, 0]);
  });

  test("waits on through deploys of both names and a new leader", async () => {
    const shop = await renamedShop();
    for (const name of ["db", "pg"])
      await dockerDeploy(shop, [app(name, ["data:/db"], { Image: "pg:2" })]);
    shop.cluster.failOver();
    await shop.cluster.run();
    const running = () => ["db", "pg"].filter((one) => shop.cluster.nodesOf(`shop_${one}`)[0]);
    expect(running()).toEqual(["db"]);
    await shop.cluster.remove("shop_db");
    await shop.cluster.run();
    expect(running()).toEqual(["pg"]);
  });

  test("waits on when the volume's node is lost, and the volume is forgotten", async () => {
    const { cluster } = await renamedShop();
    await cluster.setState(cluster.nodeOf("shop_db"), "down");
    await cluster.run();
    await cluster.forget("data");
    await cluster.run();
    expect(cluster.nodesOf("shop_pg")).toEqual([]);
    expect(cluster.reasonOf("shop_pg")).toContain("end of the service shop_db");
  });

  test("starts once the old one has no replica, which then may not get one again", async () => {
    const { cluster } = await renamedShop();
    await cluster.scale("shop_db", 0);
    await cluster.run();
    expect(cluster.nodesOf("shop_pg")).toHaveLength(1);
    await expect(cluster.scale("shop_db", 1)).rejects.toThrow("shop_pg writes the volume data too");
  });

  test("starts beside the old one with the label shared", async () => {
    const shop = await renamedShop();
    await dockerDeploy(shop, [app("pg", ["data:/db"], { Labels: { "skep.volume": "shared" } })]);
    expect([shop.cluster.nodesOf("shop_pg").length, shop.records()]).toEqual([1, 0]);
  });
});

test("a renamed database with a writing sidecar needs --prune, also with a yes", async () => {
  const shop = await openShop();
  const file = (name) => [
    app(name, ["data:/db"]),
    app("backup", ["data:/db"], { Image: "restic" }),
  ];
  await shop.up(file("db"));
  expect((await shop.up(file("pg"), { guard: "accept" })).refused).toContain("--prune");
  expect((await shop.up(file("pg"), { Prune: true })).refused).toBe("");
});

test("a command that has ended for good may be run again under another name", async () => {
  const { cluster } = await openShop();
  const once = app("load", ["data:/in"]);
  once.TaskTemplate.RestartPolicy = { Condition: "none" };
  await cluster.create("first", once);
  await cluster.run();
  await expect(cluster.create("second", once)).rejects.toThrow("Two writers");
  cluster.machine(cluster.nodeOf("first")).endAll(0);
  await cluster.run();
  expect(await cluster.create("second", once)).toEqual([]);
});
