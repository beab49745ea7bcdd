import { expect, onTestFinished, test } from "vitest";
import { member, OrderCluster } from "../../test/lib/order-cluster.ts";
import { Dependents } from "./stop-order.ts";

const after = (what: string) => ({ Labels: { "skep.after": what } });
const on = (id: string) => ({ TaskTemplate: { Placement: { Constraints: [`node.id==${id}`] } } });
const ONCE = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };
const DB = member("db", 1, "serve", on("a"));
const worker = (id = "a") => member("worker", 1, "serve", { ...after("db:started"), ...on(id) });

/** No task ends unless the test calls `cluster.run`. */
async function deployed(...specs) {
  const cluster = await OrderCluster.start();
  onTestFinished(() => cluster.stop());
  await cluster.deploy(specs);
  await cluster.run(20);
  const stop = (...names) =>
    cluster.store.update((tx) => {
      for (const name of names)
        tx.update("service", { ...cluster.service(name), stoppedMs: cluster.clock.now() });
    });
  const wantedAfter = async (seconds: number, ...names: string[]) => {
    await cluster.clock.advance(seconds * 1_000);
    return names.map((name) => cluster.running(name).length);
  };
  return { cluster, stop, wantedAfter };
}

test("a stop keeps its order through a completed step, and under a new leader", async () => {
  const { cluster, stop, wantedAfter } = await deployed(
    DB,
    member("migrate", 1, "complete", { ...ONCE, ...after("db:started") }),
    member("app", 1, "serve", after("migrate:completed")),
  );
  await stop("db", "migrate", "app");
  expect(await wantedAfter(5, "app", "db")).toEqual([0, 1]);
  cluster.failOver();
  expect(await wantedAfter(5, "db")).toEqual([1]);
  await cluster.run(3);
  expect(cluster.log.slice(-2)).toEqual(["app:1 shutdown", "db:1 shutdown"]);
});

test("a stop waits for a removed dependent, but only for its grace period and a minute", async () => {
  const { cluster, stop, wantedAfter } = await deployed(DB, worker());
  await cluster.store.update((tx) => tx.remove("service", cluster.service("worker").id));
  await stop("db");
  expect(await wantedAfter(69, "db")).toEqual([1]);
  expect(await wantedAfter(2, "db")).toEqual([0]);
});

test("a stop does not wait for a dependent that runs on", async () => {
  const { stop, wantedAfter } = await deployed(DB, worker());
  await stop("db");
  expect(await wantedAfter(1, "worker", "db")).toEqual([1, 0]);
});

test.for([
  ["replicated", DB],
  ["global", { ...DB, Mode: { Global: {} } }],
])("a drain stops a %s database after the worker on its node", async ([, db]) => {
  const { cluster, wantedAfter } = await deployed(db, worker());
  await cluster.setAvailability("a", "drain");
  expect(await wantedAfter(5, "worker", "db")).toEqual([0, 1]);
  await cluster.run(3);
  expect(cluster.log.slice(-2)).toEqual(["worker:1 shutdown", "db:1 shutdown"]);
});

test.for([
  ["on another node", "b", 1],
  ["that does not end", "a", 71],
])("a drain goes on without a worker %s", async ([, node, seconds]) => {
  const { cluster, wantedAfter } = await deployed(DB, worker(node));
  await cluster.setAvailability("a", "drain");
  expect(await wantedAfter(seconds, "db")).toEqual([0]);
});

test("services in a circle wait for their other dependents, and not for each other", () => {
  const [a, b, c] = Object.entries({ a: "B", b: "a", c: "a" }).map(([Name, other]) => ({
    spec: { Name, ...after(`${other}:started`) },
  }));
  const dependents = new Dependents([a, b, c]);
  expect([a, b, c].map((one) => dependents.of(one))).toEqual([[c], [c], []]);
});
