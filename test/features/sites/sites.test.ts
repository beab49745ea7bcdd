/** Sites through deploys, with the leader's real duties on virtual time and scripted edges. */
import { describe, expect, test } from "vitest";
import { NetworkView } from "../../../manager/dispatcher/network-view.ts";
import { EDGE_REPORTS } from "../../../manager/features/sites/edge-reports.ts";
import { checkFirstSite } from "../../../manager/features/sites/site-check.ts";
import { REPLACEMENT_MS, SETTLE_MS } from "../../../manager/features/sites/site-order.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { EDGE_KEY, loadKey, tasksKey } from "../../../shared/features/sites/sites-topic.ts";
import { inProd } from "../../lib/addressed.ts";
import { member } from "../../lib/order-cluster.ts";
import { serving, site, world } from "./scripted-edges.ts";

const STOP_FIRST = { UpdateConfig: { Parallelism: 1, Order: "stop-first" } } as const;
const RUNNING = { kind: "edge", state: "running", version: "3.2.0", problem: "" };

describe("edges", () => {
  test("have their requests counted, and other nodes do not", async () => {
    const { cluster, views, report } = await serving();
    const { id } = cluster.service("web");
    const count = () => views.read(EDGE_REPORTS).countRequests().services;
    expect(count()).toEqual({ [id]: [0, 0] });
    for (const node of ["a", "b"]) report(node, loadKey(id), { kind: "load", total: 9, errors: 2 });
    expect(count()).toEqual({ [id]: [9, 2] });
  });

  test("get orders and an address only while a site exists", async () => {
    const { cluster, edges, onIngress } = await world();
    await cluster.run(1);
    expect([edges.orders.size, onIngress()]).toEqual([0, []]);
    await cluster.send(
      site(1, "shop.test:80", { TaskTemplate: { Placement: { Constraints: ["node.id==b"] } } }),
    );
    await cluster.run(10);
    expect([[...edges.orders.keys()], onIngress()]).toEqual([["a"], ["a", "b"]]);
    expect(cluster.service("web").endpoint?.virtualIps).toEqual([]);
    await cluster.store.update((tx) => tx.remove("service", cluster.service("web").id));
    await cluster.run(40);
    expect([edges.orders.size, onIngress()]).toEqual([0, []]);
  });

  test("follow the operator's labels and the nodes' roles, but no engine's label", async () => {
    const { cluster, edges, change, onIngress } = await serving();
    const { description } = cluster.store.view((tx) => tx.get("node", "b"));
    await cluster.changeNode("b", {
      description: { ...description, engineLabels: { "skep.edge": "on" } },
    });
    await cluster.changeNode("c", { role: "manager" });
    await cluster.run(1);
    expect([...edges.orders.keys()]).toEqual(["a", "c"]);
    expect(onIngress()).toContain("c");
    await change("c", { "skep.edge": "off" });
    await change("a", {});
    await cluster.run(1);
    expect(edges.orders.size).toBe(0);
  });

  test("that lack HAProxy give the first create a warning", async () => {
    const { cluster, views, report } = await world();
    await cluster.send(site(1));
    await cluster.clock.advance(0);
    const { signal } = new AbortController();
    const warnings = checkFirstSite({ store: cluster.store, views }, site(1), undefined, signal);
    report("a", EDGE_KEY, { ...RUNNING, state: "missing" });
    expect(await warnings).toEqual([expect.stringContaining("host-a: HAProxy is missing")]);
  });
});

describe("a deploy of one replica", () => {
  test("always has a task by default", async () => {
    const { cluster, visit } = await serving();
    await cluster.send(site(2));
    expect(await visit(15)).toEqual(new Set(["task"]));
    expect(cluster.images("web")).toEqual(["web:2"]);
  });

  test("lets requests wait if it stops the old task first, also across an election", async () => {
    const { cluster, visit, elect, orderOf } = await serving(site(1, undefined, STOP_FIRST));
    expect(orderOf().holds).toBe(false);
    await cluster.send(site(2, undefined, STOP_FIRST));
    expect(await visit(2)).toEqual(new Set(["task", "wait"]));
    elect();
    expect(await visit(20)).toEqual(new Set(["wait", "task"]));
    expect(orderOf().holds).toBe(false);
  });

  test("lets requests wait until the new task passes its traffic check, and says why", async () => {
    const { cluster, visit, orderOf, report, list } = await serving(site(1, undefined, STOP_FIRST));
    await cluster.send(site(2, undefined, STOP_FIRST));
    await visit(20);
    const holdsIf = async (passes: boolean): Promise<boolean> => {
      const [task] = cluster.running("web");
      const status = { ...task.status, check: { passes, detail: "" } };
      await cluster.store.update((tx) => tx.update("task", { ...task, status }));
      await cluster.clock.advance(2 * SETTLE_MS);
      return orderOf().holds;
    };
    expect(await holdsIf(false)).toBe(true);
    report("a", EDGE_KEY, RUNNING);
    expect(list().Routes[0].Problem).toBe("its tasks run, but none passes its traffic check");
    expect(await holdsIf(true)).toBe(false);
  });

  test("that is stuck ends the waiting", async () => {
    const { cluster, visit, orderOf } = await serving(site(1, undefined, STOP_FIRST));
    await cluster.send(site(2, undefined, STOP_FIRST, "slow"));
    expect(await visit(5)).toEqual(new Set(["task", "wait"]));
    await cluster.clock.advance(REPLACEMENT_MS);
    expect(orderOf().holds).toBe(false);
  });

  test("keeps the old task at its own port", async () => {
    const { cluster, orderOf } = await serving();
    const tasks = cluster.running("web").map(({ id }) => id);
    await cluster.send(site(1, "shop.test:81,shop.test:82/admin"));
    await cluster.run(1);
    expect(orderOf().detours).toEqual([
      { tasks, port: 81, protocol: "http", instead: { port: 80, protocol: "http" } },
      { tasks, port: 82, protocol: "http" },
    ]);
    await cluster.run(15);
    expect(orderOf().detours).toBeUndefined();
  });
});

test("visitors of a site that wakes stop waiting at its second failed start, until it is mended", async () => {
  const sleepy = (version: number, script: string) =>
    site(version, undefined, { Labels: { "skep.scale": "0..1" } }, script);
  const { cluster, orderOf } = await world();
  await cluster.send(sleepy(1, "slow"));
  const failStart = async (): Promise<boolean> => {
    await cluster.run(2);
    await cluster.crash(cluster.store.view((tx) => [...tx.all("task")].find(isWanted)));
    await cluster.run(1);
    return orderOf().wakes;
  };
  expect([await failStart(), await failStart()]).toEqual([true, false]);
  await cluster.send(sleepy(2, "slow"));
  await cluster.run(1);
  expect([cluster.running("web"), orderOf().wakes]).toEqual([[], true]);
});

test("nobody waits for a site that is pinned at zero, and the list says why", async () => {
  const { cluster, orderOf, list, report } = await serving(
    site(1, undefined, { Labels: { "skep.scale": "0..1" } }),
  );
  report("a", EDGE_KEY, RUNNING);
  const scale = { replicas: 0, isPinned: true, sinceMs: 1, reason: "" };
  await cluster.store.update((tx) => tx.update("service", { ...cluster.service("web"), scale }));
  await cluster.run(10);
  expect(orderOf()).toMatchObject({ wakes: false, holds: false });
  expect(inProd(list().Routes[0].Problem)).toContain("skep --context prod autoscale unpin s_web");
});

test("the edges learn which site scales by itself", async () => {
  const { cluster, orderOf } = await serving();
  expect(orderOf().scales).toBeUndefined();
  await cluster.send(site(1, undefined, { Labels: { "skep.scale": "0..1" } }));
  await cluster.run(1);
  expect(orderOf().scales).toBe(true);
});

test("nobody waits for a first task, or after a crash", async () => {
  const { cluster, visit } = await world();
  await cluster.send(site(1));
  expect(await visit(20)).toEqual(new Set(["503", "task"]));
  await cluster.crash(cluster.running("web")[0]);
  expect(await visit(20)).toEqual(new Set(["503", "task"]));
});

test("a drain starts the site's next task first", async () => {
  const { cluster, visit } = await serving();
  const { nodeId } = cluster.running("web")[0];
  const { spec } = cluster.store.view((tx) => tx.get("node", nodeId));
  await cluster.changeNode(nodeId, { spec: { ...spec, Availability: "drain" } });
  expect(await visit(15)).toEqual(new Set(["task"]));
  expect(cluster.running("web").map((task) => task.nodeId)).not.toContain(nodeId);
});

test.each([
  ["a new host", site(1), site(1, "shop.test:80,b.test/x"), 1],
  ["the label", member("web", 1, "slow"), site(1), 2],
  ["the label's removal", site(1), member("web", 1, "slow"), 2],
  ...[{ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } }].map((ports) => [
    "the label beside a published port",
    member("web", 1, "slow", ports),
    site(1, "shop.test", ports),
    1,
  ]),
])("%s replaces only tasks that need it", async (_name, before, after, starts) => {
  const { cluster } = await serving(before);
  await cluster.send(after);
  await cluster.run(20);
  expect([cluster.starts("web:1"), cluster.running("web").length]).toEqual([starts, 1]);
});

test("a canary has its share from its creation to its promotion", async () => {
  const Labels = { "skep.update.canary": "1", "skep.http.canary": "5%" };
  const more = { Labels, Mode: { Replicated: { Replicas: 3 } } };
  const { cluster, orderOf } = await serving(site(1, undefined, more));
  expect(orderOf().canary).toBeUndefined();
  await cluster.send(site(2, undefined, more));
  await cluster.run(0.5);
  const early = orderOf().canary;
  await cluster.run(15);
  const canaries = cluster.running("web").filter(({ specVersion }) => specVersion === 2);
  expect([early, orderOf().canary]).toEqual([{ tasks: [canaries[0]?.id], percent: 5 }, early]);
  await cluster.act("web", "promote-update");
  await cluster.run(1);
  expect(orderOf().canary).toBeUndefined();
});

describe("a host that moves to another service", () => {
  const next = member("next", 1, "slow", { Labels: { "skep.http": "shop.test:80" } });

  test("lets requests wait for its first task", async () => {
    const { cluster, visit } = await serving();
    await cluster.deploy([site(1, "old.test:80"), next]);
    expect(await visit(15, "next")).toEqual(new Set(["wait", "task"]));
  });

  test("stays there when the first service's update goes back by itself", async () => {
    const { cluster, orderOf, elect, list } = await serving();
    const UpdateConfig = { Parallelism: 1, FailureAction: "rollback" } as const;
    await cluster.deploy([site(2, "old.test:80", { UpdateConfig }, "failed"), next]);
    await cluster.run(30);
    expect(cluster.service("web").spec.Labels?.["skep.http"]).toBe("shop.test:80");
    await cluster.send({ ...site(1), Mode: { Replicated: { Replicas: 2 } } });
    elect();
    await cluster.run(1);
    expect([orderOf("web"), orderOf("next").routes.length]).toEqual([undefined, 1]);
    expect(list().Routes.map(({ Problem }) => Problem)).toContain(
      "it belongs to the service s_next",
    );
  });
});

test("the list counts what edges report, and says why a route has no task", async () => {
  const { cluster, report, list } = await serving();
  const shown = () => list().Routes.map(({ ReadyTasks, Problem }) => [ReadyTasks, Problem]);
  const tasks = { kind: "tasks", ready: ["unknown", cluster.running("web")[0]?.id] };
  report("b", EDGE_KEY, RUNNING);
  report("b", tasksKey(cluster.service("web").id), tasks);
  expect(shown()).toEqual([[0, "no edge runs HAProxy"]]);
  report("a", EDGE_KEY, RUNNING);
  expect(shown()).toEqual([[0, "its tasks run, but no edge reaches their port 80"]]);
  report("a", tasksKey(cluster.service("web").id), tasks);
  expect(shown()).toEqual([[1, ""]]);
  await cluster.crash(cluster.running("web")[0]);
  await cluster.run(1);
  expect(shown()).toEqual([[0, "its last task failed: task: non-zero exit (1)"]]);
});

describe("the nodes' view of a site", () => {
  async function viewed() {
    const TaskTemplate = { Placement: { Constraints: ["node.id==b"] } };
    const { cluster, change } = await serving(site(1, undefined, { TaskTemplate }));
    const view = new NetworkView();
    cluster.store.watch(
      (tx) => view.load(tx),
      ({ changes }) => {
        for (const one of changes) view.note(one);
      },
    );
    const cursor = view.open("b", () => {});
    return { cluster, change, view, next: () => cursor.next(() => view.rowsOf("b"), 0) };
  }

  test("has the closed network, the routed ports and the edges", async () => {
    expect((await viewed()).next()).toMatchObject({
      networks: [{ ingress: true, closed: true }],
      services: [{ routedPorts: [80] }],
      members: [{ routedPorts: [80] }],
      peers: [{ nodeId: "a", edge: true }],
    });
  });

  test("keeps a former edge for 30 s", async () => {
    const { change, view, next } = await viewed();
    next();
    await change("a", {});
    view.sweep(0);
    view.sweep(29_999);
    expect(view.rowsOf("b").peer("a").edge).toBe(true);
    view.sweep(30_000);
    expect(next().peers.map(({ nodeId, edge }) => [nodeId, edge])).toEqual([["a", undefined]]);
    view.sweep(59_999);
    expect(view.rowsOf("b").peer("a")).toBeDefined();
    view.sweep(60_000);
    expect(view.rowsOf("b").peer("a")).toBeUndefined();
  });
});

describe("a leaving task's stop signal", () => {
  /** The task runs on b, and c is on the ingress network too. */
  async function leaving({ earlyHolder = "", leadsMs = 2_000 } = {}) {
    const TaskTemplate = { Placement: { Constraints: ["node.id==b"] } };
    const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
    const { cluster } = await serving(site(1, undefined, { TaskTemplate, EndpointSpec }));
    const view = new NetworkView();
    cluster.store.view((tx) => view.load(tx));
    const cursors = Object.fromEntries(["a", "b", "c"].map((id) => [id, view.open(id, () => {})]));
    const [task] = cluster.running("web");
    let isDrained = false;
    const exchange = (holder = "", released: string[] = []): boolean => {
      for (const id of ["a", "c", "b", "b"]) {
        const state = cursors[id].next(() => view.rowsOf(id), 0);
        const held = id === holder ? [task.id] : [];
        view.acknowledge(cursors[id], { version: state?.version ?? 0, held, released });
        isDrained ||= state?.drainedTasks?.includes(task.id) === true;
      }
      return isDrained;
    };
    exchange(earlyHolder);
    for (const now of [-leadsMs, 0]) view.sweep(now);
    const after = { ...task, desiredState: "shutdown" };
    view.note({ table: "task", kind: "update", before: task, after });
    view.sweep(0);
    return { view, cursors, task, exchange };
  }

  test("waits until the edge releases it", async () => {
    const { task, exchange } = await leaving();
    expect([exchange("a"), exchange(), exchange("", [task.id])]).toEqual([false, false, true]);
  });

  test("waits for a hold from before, when the task went into reserve", async () => {
    const { task, exchange } = await leaving({ earlyHolder: "a" });
    expect([exchange(), exchange("", [task.id])]).toEqual([false, true]);
  });

  test("waits for the hold of an edge that has yet to find a new leader", async () => {
    const { view, task, exchange } = await leaving({ leadsMs: 500 });
    expect([exchange(), exchange("a")]).toEqual([false, false]);
    view.sweep(2_000);
    expect([exchange(), exchange("", [task.id])]).toEqual([false, true]);
  });

  test("waits 30 s at most", async () => {
    const { view, exchange } = await leaving();
    exchange("a");
    view.sweep(29_999);
    expect(exchange()).toBe(false);
    view.sweep(30_000);
    expect(exchange()).toBe(true);
  });

  test("does not wait for a node that is no edge", async () => {
    expect((await leaving()).exchange("c")).toBe(true);
  });
});

describe("what an application needs", () => {
  test("reaches the edges from its labels, and replaces no task", async () => {
    const { cluster, orderOf } = await serving();
    const before = cluster.running("web");
    const Labels = { "skep.lb.sticky": "on", "skep.http.strip": "on", "skep.http.wait": "2m" };
    await cluster.send(site(1, undefined, { Labels }));
    await cluster.run(5);
    expect(orderOf()).toMatchObject({ sticky: true, strips: true, waitMs: 120_000 });
    expect(cluster.running("web")).toEqual(before);
  });

  test("is a visitor's version while a canary waits, also without a share", async () => {
    const more = { Labels: { "skep.update.canary": "1" }, Mode: { Replicated: { Replicas: 3 } } };
    const { cluster, orderOf } = await serving(site(1, undefined, more));
    expect(orderOf().sticky).toBeUndefined();
    const olds = cluster.running("web").map(({ id }) => id);
    await cluster.send(site(2, undefined, more));
    await cluster.run(20);
    const tasks = cluster.running("web").flatMap(({ id }) => (olds.includes(id) ? [] : id));
    expect(orderOf()).toMatchObject({ sticky: true, newVersion: { tasks: [tasks[0]] } });
    await cluster.act("web", "promote-update");
    await cluster.run(1);
    expect([orderOf().sticky, orderOf().newVersion]).toEqual([true, undefined]);
    await cluster.run(60);
    expect(orderOf().sticky).toBeUndefined();
  });

  test("is to know the tasks of a node that is down, until it is back", async () => {
    const { cluster, orderOf } = await serving();
    const [{ id, nodeId }] = cluster.running("web");
    const { status } = cluster.store.view((tx) => tx.get("node", nodeId));
    await cluster.changeNode(nodeId, { status: { ...status, state: "down" } });
    await cluster.run(1);
    expect(orderOf().lost).toEqual([id]);
    await cluster.changeNode(nodeId, { status });
    await cluster.run(1);
    expect(orderOf().lost).toBeUndefined();
  });
});
