import { describe, expect, onTestFinished, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { StopResult } from "../../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { member, OrderCluster } from "../../../test/lib/order-cluster.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { SCHEDULE_ACTIONS } from "../cron/actions.ts";
import { Verdicts } from "../problems/verdicts/verdicts.ts";
import { planSite } from "../sites/site-order.ts";
import { app as shopApp, shopForTest } from "../stacks/testing.ts";
import { restartServices, startServices, stopServices } from "./actions.ts";

const ACTIONS = { stop: stopServices, start: startServices, restart: restartServices };
const ONCE = { TaskTemplate: { RestartPolicy: { Condition: "none" } } } as const;
const replicas = (Replicas: number) => ({ Mode: { Replicated: { Replicas } } });
const awaiting = (what: string) => ({ Labels: { "skep.after": what, "skep.after.updates": "on" } });

async function deployed(...specs: readonly ServiceSpec[]) {
  const cluster = await OrderCluster.start();
  onTestFinished(() => cluster.stop());
  await cluster.deploy(specs);
  await cluster.run(20);
  cluster.log.length = 0;
  const context = () => ({ ...cluster.context, subject: "", client: "", views: new DutyViews() });
  const ask = async (verb: keyof typeof ACTIONS, names: string[], again: string[] = []) => {
    const [Services, Again] = [names, again].map((some) => some.map((name) => `s_${name}`));
    const act = ACTIONS[verb]({ Services, Again });
    const { answer } = await cluster.store.update((tx) => act(tx, cluster.clock.now(), context()));
    return (answer as StopResult).Services.map(({ Action, Name }) => `${Action} ${Name}`);
  };
  const tasks = (name: string) =>
    cluster.store.view((tx) => tx.by("task", "service", cluster.service(name).id));
  const verdict = (name: string) =>
    cluster.store.view((tx) => new Verdicts().of(tx, cluster.service(name), []));
  const order = (...lines: string[]) => [...new Set(cluster.log.filter((x) => lines.includes(x)))];
  const cycle = async (...names: string[]) => {
    await ask("stop", names);
    await cluster.run(5);
    await ask("start", names);
    await cluster.run(20);
  };
  return { cluster, ask, tasks, verdict, order, cycle, context };
}

describe.each([
  ["three replicas", replicas(3)],
  ["replicas that are never restarted", { ...replicas(3), ...ONCE }],
  ["a global service", { Mode: { Global: {} } }],
  ["a global service that is never restarted", { Mode: { Global: {} }, ...ONCE }],
  [
    "a job at work",
    { Mode: { ReplicatedJob: { MaxConcurrent: 3, TotalCompletions: 9 } }, ...ONCE },
  ],
  ["a global job at work", { Mode: { GlobalJob: {} }, ...ONCE }],
])("%s", (_, kind) => {
  test("stop, stay stopped under a new leader, and come back with the same spec", async () => {
    const { cluster, ask, tasks, verdict } = await deployed(member("web", 1, "serve", kind));
    const { spec, specVersion } = cluster.service("web");
    expect(await ask("stop", ["web"])).toEqual(["stop s_web"]);
    await cluster.run(5);
    cluster.failOver();
    await cluster.setAvailability("a", "drain");
    await cluster.run(10);
    await cluster.setAvailability("a", "active");
    await cluster.run(10);
    expect(tasks("web").map(({ status }) => status.state)).toEqual(Array(3).fill("shutdown"));
    expect(verdict("web")).toMatchObject({ state: "stopped", isOk: true, ready: 0, wanted: 0 });
    expect(await ask("stop", ["web"])).toEqual(["none s_web"]);

    expect(await ask("start", ["web"])).toEqual(["start s_web"]);
    await cluster.run(10);
    expect([cluster.running("web").length, cluster.starts("web:1")]).toEqual([3, 3]);
    expect(cluster.service("web")).toMatchObject({ spec, specVersion });
    expect(tasks("web").filter(({ runsAgain }) => runsAgain)).toEqual([]);
    expect(await ask("start", ["web"])).toEqual(["none s_web"]);
  });

  test("start again before their tasks have ended", async () => {
    const { cluster, ask } = await deployed(member("web", 1, "serve", kind));
    await ask("stop", ["web"]);
    await cluster.clock.advance(100);
    await ask("start", ["web"]);
    await cluster.run(10);
    expect(cluster.running("web")).toHaveLength(3);
    expect(cluster.log.lastIndexOf("web:1 shutdown")).toBeLessThan(
      cluster.log.indexOf("web:1 starting"),
    );
  });
});

test("a replica comes back in its slot, which may name its volume", async () => {
  const { cluster, cycle } = await deployed(member("db", 1, "serve", replicas(2)));
  await cluster.crash(cluster.running("db").find(({ slot }) => slot === 1));
  await cluster.send(member("db", 1));
  await cluster.run(10);
  expect(cluster.running("db").map(({ slot }) => slot)).toEqual([2]);
  await cycle("db");
  expect(cluster.running("db").map(({ slot }) => slot)).toEqual([2]);
});

test.each([1, 5])("an update and a scaling to %i wait for the start", async (count) => {
  const { cluster, ask } = await deployed(member("web", 1, "serve", replicas(3)));
  await ask("stop", ["web"]);
  await cluster.run(5);
  await cluster.send(member("web", 2, "serve", replicas(count)));
  await cluster.run(30);
  expect(cluster.running("web")).toEqual([]);
  await ask("start", ["web"]);
  await cluster.run(20);
  expect(cluster.images("web")).toEqual(Array(count).fill("web:2"));
  expect([cluster.starts("web:1"), cluster.starts("web:2")]).toEqual([0, count]);
});

test("a start does not spread an update that has failed", async () => {
  const { cluster, cycle } = await deployed(member("web", 1, "serve", replicas(3)));
  const UpdateConfig = { Parallelism: 1, Delay: 10e9 };
  await cluster.send(member("web", 2, "failed", { ...replicas(3), UpdateConfig }));
  await cluster.run(30);
  expect(cluster.service("web").updateStatus?.state).toBe("paused");
  const old = () => cluster.images("web").filter((image) => image === "web:1").length;
  const before = old();
  expect(before).toBeGreaterThan(0);
  await cycle("web");
  expect(old()).toBe(before);
});

test("an update that begins with a start is rolled back if it fails", async () => {
  const UpdateConfig = { FailureAction: "rollback", Monitor: 10e9 } as const;
  const { cluster, ask } = await deployed(member("web", 1, "serve", { UpdateConfig }));
  await ask("stop", ["web"]);
  await cluster.run(5);
  await cluster.deploy([member("web", 2, "failed", { UpdateConfig })]);
  await cluster.run(40);
  expect(cluster.service("web").updateStatus?.state).toBe("rollback_completed");
  expect(cluster.images("web")).toEqual(["web:1"]);
});

test("a restart refuses an update that is paused", async () => {
  const { cluster, ask } = await deployed(member("web", 1));
  await cluster.send(member("web", 2, "failed"));
  await cluster.run(30);
  await expect(ask("restart", ["web"])).rejects.toThrow("the update of s_web has not finished");
});

test("replicas that share a volume's name come back on their nodes", async () => {
  const ContainerSpec = { Mounts: [{ Type: "volume", Source: "cache", Target: "/c" } as const] };
  const spec = member("web", 1, "serve", { ...replicas(2), TaskTemplate: { ContainerSpec } });
  const { cluster, ask } = await deployed(spec);
  const places = () =>
    cluster
      .running("web")
      .map((one) => `${one.slot} ${one.nodeId}`)
      .sort();
  const before = places();
  await ask("stop", ["web"]);
  await cluster.run(5);
  const Placement = { Constraints: [`node.id == ${before[0].slice(2)}`] };
  await cluster.send(member("load", 1, "serve", { ...replicas(5), TaskTemplate: { Placement } }));
  await cluster.run(5);
  await ask("start", ["web"]);
  await cluster.run(10);
  expect(places()).toEqual(before);
});

test("a start that only resumes does not run a failed migration again", async () => {
  const { cluster, ask, context } = await deployed(member("migrate", 1, "failed", ONCE));
  await ask("stop", ["migrate"]);
  const act = startServices({ Services: ["s_migrate"], OnlyResume: true });
  await cluster.store.update((tx) => act(tx, cluster.clock.now(), context()));
  await cluster.run(10);
  expect(cluster.starts("migrate:1")).toBe(0);
});

describe("a stack with a database, a migration and an app", () => {
  const stack = (version: number) => [
    member("db", 1, "slow", ONCE),
    member("migrate", version, "complete", { ...ONCE, ...awaiting("db:healthy") }),
    member("app", version, "serve", { ...ONCE, ...awaiting("db:healthy,migrate:completed") }),
  ];
  const ALL = ["app", "db", "migrate"];
  async function stopped() {
    const world = await deployed(...stack(1));
    await world.ask("stop", ALL);
    await world.cluster.run(5);
    return world;
  }

  test("the app's start brings its database first, and no second migration", async () => {
    const { cluster, ask, order } = await stopped();
    expect(await ask("start", ["app"])).toEqual(["start s_app", "start s_db", "start s_migrate"]);
    await cluster.run(20);
    expect(order("db:1 running", "app:1 starting")).toEqual(["db:1 running", "app:1 starting"]);
    expect(cluster.starts("migrate:1")).toBe(0);
  });

  test.each(["start", "restart"] as const)("%s runs the migration if it is named", async (verb) => {
    const { cluster, ask } = await deployed(...stack(1));
    await ask(verb, ["migrate"], ["migrate"]);
    await cluster.run(20);
    expect([cluster.starts("migrate:1"), cluster.starts("app:1")]).toEqual([1, 0]);
  });

  test("a deploy starts it in order, and never runs the old app", async () => {
    const { cluster, order } = await stopped();
    await cluster.deploy(stack(2));
    await cluster.run(30);
    const steps = ["db:1 running", "migrate:2 starting", "migrate:2 complete", "app:2 running"];
    expect(order(...steps, "app:1 starting", "migrate:1 starting")).toEqual(steps);
  });

  test("a deploy of the same file starts it", async () => {
    const { cluster, order } = await stopped();
    await cluster.deploy(stack(1));
    await cluster.run(30);
    expect(order("db:1 running", "app:1 running")).toEqual(["db:1 running", "app:1 running"]);
  });

  test("specs that come one by one start nothing, and keep their order at the start", async () => {
    const { cluster, ask, order } = await stopped();
    await cluster.send(...stack(2));
    await cluster.run(90);
    expect(cluster.log.filter((line) => line.endsWith("starting"))).toEqual([]);
    await ask("start", ALL);
    await cluster.run(60);
    const steps = ["db:1 running", "migrate:2 starting", "migrate:2 complete", "app:2 running"];
    expect(order(...steps, "app:1 starting")).toEqual(steps);
  });

  test("a rollback starts nothing, not even a service that it brings back", async () => {
    const { cluster, ask } = await deployed(member("web", 1), member("old", 1));
    await cluster.store.update((tx) => tx.remove("service", cluster.service("old").id));
    await cluster.deploy([member("web", 2)]);
    await cluster.run(20);
    await ask("stop", ["web"]);
    await cluster.rollBackStack(1);
    await cluster.run(20);
    expect([...cluster.images("web"), ...cluster.images("old")]).toEqual([]);
    await ask("start", ["web", "old"]);
    await cluster.run(30);
    expect([...cluster.images("web"), ...cluster.images("old")]).toEqual(["web:1", "old:1"]);
  });

  test("a restart replaces the database and then the app", async () => {
    const { cluster, ask, order } = await deployed(...stack(1));
    expect(await ask("restart", ALL)).toEqual(["restart s_app", "restart s_db", "none s_migrate"]);
    await cluster.run(40);
    const steps = ["db:1 shutdown", "db:1 running", "app:1 shutdown", "app:1 running"];
    expect(order(...steps, "migrate:1 starting")).toEqual(steps);
  });

  test("a restart of the app leaves a stopped database alone", async () => {
    const { cluster, ask } = await stopped();
    await ask("restart", ["app"]);
    await cluster.run(20);
    expect([cluster.images("app"), cluster.images("db")]).toEqual([["app:1"], []]);
  });

  test("the app starts although its database was removed meanwhile", async () => {
    const { cluster, ask } = await stopped();
    await cluster.store.update((tx) => tx.remove("service", cluster.service("db").id));
    await ask("start", ["app"]);
    await cluster.run(10);
    expect(cluster.images("app")).toEqual(["app:1"]);
  });

  test("a start brings back a service that has failed for good", async () => {
    const { cluster, ask } = await deployed(...stack(1));
    await cluster.crash(cluster.running("app")[0]);
    await cluster.run(10);
    expect(await ask("start", ALL)).toEqual(["start s_app", "none s_db", "none s_migrate"]);
    await cluster.run(10);
    expect(cluster.images("app")).toEqual(["app:1"]);
  });
});

test("a schedule starts no run while its job is stopped, and makes up for none", async () => {
  const cron = { Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "* * * * *" } };
  const { cluster, ask, tasks, context } = await deployed(member("job", 1, "serve", cron));
  while (cluster.running("job").length === 0) await cluster.run(5);
  await ask("stop", ["job"]);
  await cluster.run(180);
  expect(tasks("job").filter(isWanted)).toEqual([]);
  const run = cluster.store.update((tx) =>
    SCHEDULE_ACTIONS.run({})(tx, cluster.service("job"), context()),
  );
  await expect(run).rejects.toThrow("s_job is stopped. `skep start s_job` starts it");
  await ask("start", ["job"]);
  await cluster.clock.advance(1);
  const results = () => cluster.service("job").schedule?.runs.map(({ result }) => result);
  expect(results()).toEqual(["stopped"]);
  await cluster.run(61);
  expect(results()).toEqual(["stopped", "running"]);
});

test("the edges hold no request for a stopped site, which keeps its count", async () => {
  const Labels = { "skep.http": "shop.example:80", "skep.scale": "0..1" };
  const shop = await shopForTest();
  await shop.deploy({ Services: [shopApp("web", {}, { Labels })] });
  const order = () => shop.store.view((tx) => planSite(tx, shop.service("shop_web"), 0).order);
  expect(order()).toMatchObject({ wakes: true });
  await shop.ok("POST", "/skep/v1/stop", { Services: ["shop_web"] });
  expect(order()).toMatchObject({ wakes: false, holds: false });
  await shop.ok("POST", "/skep/v1/start", { Services: ["shop_web"] });
  expect(order()).toMatchObject({ wakes: true });
});

test("Docker's clients see 0/0, wait for no task, and are told why", async () => {
  const shop = await shopForTest();
  await shop.deploy({ Services: [shopApp("web", {}, replicas(2))] });
  await shop.ok("POST", "/skep/v1/stop", { Services: ["shop_web"] });
  const [{ ID, Spec, Version, ...listed }] = await shop.ok("GET", "/services?status=true");
  const text = "shop_web is stopped. `skep start shop_web` starts it";
  expect(Spec.Mode).toEqual(replicas(2).Mode);
  expect(listed).toMatchObject({
    ServiceStatus: { DesiredTasks: 0 },
    UpdateStatus: { State: "completed", Message: text },
  });
  const path = `/services/${ID}/update?version=${Version.Index}`;
  expect((await shop.ok("POST", path, { ...Spec, ...replicas(3) })).Warnings).toEqual([text]);
  expect(await shop.deploy({ Services: [shopApp("web")] })).toMatchObject({
    Started: ["shop_web"],
    Warnings: [],
  });
});

test("a request with an unknown name changes nothing", async () => {
  const shop = await shopForTest();
  await shop.deploy({ Services: [shopApp("web")] });
  const { status } = await shop.ask("POST", "/skep/v1/stop", { Services: ["shop_web", "nope"] });
  expect([status, shop.service("shop_web")?.stoppedMs]).toEqual([404, undefined]);
  expect((await shop.ask("POST", "/skep/v1/stop", {})).status).toBe(400);
});
