import { describe, expect, test } from "vitest";
import type { Task } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { hostPort, node, service, type TaskOptions, task } from "../../test/lib/objects.ts";
import { removeNode } from "../control/node-writes.ts";
import { setTaskLimit } from "./limit-writes.ts";
import { replicated, SMALL_HEAP, worldOf } from "./testing.ts";

function tasksOfWeb(from: number, to: number, options: TaskOptions = {}): readonly Task[] {
  const slots = Array.from({ length: to - from + 1 }, (_, at) => from + at);
  return slots.map((slot) => task(String(slot).padStart(25, "t"), "web", { ...options, slot }));
}

describe("a cluster that asks for more than its limit", () => {
  test("gives a typo what the other services leave, and still heals those", async () => {
    const services = [replicated("web", 1e6), replicated("db", 2)];
    const world = await worldOf({ services, nodes: [node("a")] });
    await world.lead(SMALL_HEAP);
    expect([world.tasksOf("web").length, world.tasksOf("db").length]).toEqual([998, 2]);
    await world.store.update((tx) => {
      for (const one of [...world.tasksOf("db"), ...world.tasksOf("web").slice(0, 1)]) {
        tx.update("task", { ...one, status: { ...one.status, state: "failed" } });
      }
    });
    await world.clock.advance(10_000);
    const wanted = (id: string) => world.tasksOf(id).filter((t) => t.status.state === "assigned");
    expect([wanted("web").length, wanted("db").length]).toEqual([998, 2]);
  });

  test.each([
    ["a service", replicated("web", 5)],
    [
      "a job",
      { ...service("web", { Mode: { ReplicatedJob: { MaxConcurrent: 5 } } }), jobIteration: 0 },
    ],
    ["a global service", service("web", { Mode: { Global: {} } })],
  ])("holds %s until the limit is raised", async (_, web) => {
    const nodes = ["a", "b", "c", "d", "e"].map((id) => node(id));
    const world = await worldOf({ maxTasks: 2, services: [web], nodes });
    await world.lead();
    expect(world.tasksOf("web")).toHaveLength(2);
    await world.store.update(setTaskLimit({ MaxTasks: 6 }));
    await world.clock.advance(0);
    expect(world.tasksOf("web")).toHaveLength(5);
  });

  test("deletes the surplus that has not started, and keeps every task that has", async () => {
    const started = [
      ...tasksOfWeb(1, 1_100, { nodeId: "a", state: "running" }),
      ...tasksOfWeb(1_101, 1_110, { nodeId: "a", state: "starting" }),
    ];
    const waiting = [
      ...tasksOfWeb(1_111, 1_500, { nodeId: "a", state: "assigned" }),
      ...tasksOfWeb(1_501, 3_000),
    ];
    const tasks = [...started, ...waiting];
    const world = await worldOf({ services: [replicated("web", 1e6)], nodes: [node("a")], tasks });
    await world.lead(SMALL_HEAP);
    const left = world.tasksOf("web").map(({ id, desiredState }) => `${id} ${desiredState}`);
    expect(left).toEqual(started.map(({ id }) => `${id} running`).sort());
  });

  test("deletes nothing because of a low limit that an operator has set", async () => {
    const services = [replicated("web", 20)];
    const world = await worldOf({ maxTasks: 5, services, tasks: tasksOfWeb(1, 20) });
    await world.lead(SMALL_HEAP);
    expect(world.tasksOf("web")).toHaveLength(20);
  });
});

describe("more changes than an entry holds", () => {
  test("a joining worker gives 50,000 waiting tasks a new reason", async () => {
    const TaskTemplate = { Placement: { Constraints: ["node.labels.zone==none"] } };
    const world = await worldOf({
      services: [replicated("web", 50_000, { TaskTemplate })],
      tasks: tasksOfWeb(1, 50_000, { err: "no suitable node" }),
    });
    let largest = 0;
    world.store.watch(
      () => undefined,
      ({ changes }) => {
        largest = Math.max(largest, changes.length);
      },
    );
    await world.store.update((tx) => tx.create("node", node("a")));
    await world.lead();
    await world.clock.advance(10_000);
    const reasons = new Set(world.tasksOf("web").map(({ status }) => status.err));
    expect([...reasons]).toEqual([expect.stringContaining("constraints not satisfied on 1 node")]);
    expect(world.errors).toEqual([]);
    expect(largest).toBeLessThanOrEqual(500);
  });

  test("a service gets its tasks, although each copies 3,000 ports", async () => {
    const ports = Array.from({ length: 3_000 }, (_, at) => hostPort(20_000 + at));
    const Ports = ports.map(({ publishedPort, targetPort }) => ({
      PublishedPort: publishedPort,
      TargetPort: targetPort,
      PublishMode: "host",
    }));
    const given = replicated("web", 250);
    const spec = { ...given.spec, EndpointSpec: { Ports } };
    const web = { ...given, spec, endpoint: { spec: {}, ports, virtualIps: [] } };
    const world = await worldOf({ services: [web] });
    await world.lead();
    expect(world.errors).toEqual([]);
    expect(world.tasksOf("web").map((one) => one.endpointPorts.length)).toEqual(
      Array(250).fill(3_000),
    );
  });

  test("a new leader orphans the tasks that a node's removal left", async () => {
    const world = await worldOf({
      nodes: [node("a")],
      services: [replicated("web", 5_000)],
      tasks: tasksOfWeb(1, 5_000, { nodeId: "a", state: "running" }),
    });
    const raft = { members: [], canRemove: () => true };
    await world.store.update((tx) => removeNode(tx, "a" as NodeId, true, world.clock.now(), raft));
    const running = () => world.tasksOf("web").filter(({ status }) => status.state === "running");
    expect(running()).toHaveLength(3_000);
    await world.lead();
    expect(running()).toEqual([]);
  });
});
