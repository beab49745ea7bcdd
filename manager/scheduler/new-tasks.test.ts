import { expect, onTestFinished, test } from "vitest";
import { SICKNESSES } from "../../shared/domain/nodes/node-sickness.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node, revision, service, task } from "../../test/lib/objects.ts";
import { OrchestratorLoop } from "../orchestrator/orchestrator-loop.ts";
import { storeForTest } from "../store/testing.ts";
import type { WriteTx } from "../store/types.ts";
import { SchedulerLoop } from "./scheduler-loop.ts";

const GIB = 2 ** 30;
const ONE_GIB: TaskSpec = { Resources: { Reservations: { MemoryBytes: GIB } } };

function addService(tx: WriteTx, name: string, Replicas: number, TaskTemplate = ONE_GIB): void {
  const one = service(name, { Mode: { Replicated: { Replicas } }, TaskTemplate });
  tx.create("service", one);
  tx.create("specRevision", revision(one));
}

/** Two nodes, each with room for one task. */
async function leader() {
  const clock = new HandClock();
  const { store } = storeForTest({ clock });
  await store.update((tx) => {
    for (const id of ["a", "b"]) tx.create("node", node(id, { memoryBytes: GIB }));
  });
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const options = { store, clock, logger: silentLogger, rng: seededRng(1) };
  const scheduler = new SchedulerLoop(options);
  scheduler.start(end.signal);
  const created: string[] = [];
  store.watch(
    () => undefined,
    ({ changes }) => {
      for (const { table, kind, after } of changes) {
        if (table === "task" && kind === "create") created.push(placeOf(after));
      }
    },
  );
  return {
    store,
    scheduler,
    created,
    orchestrate: () => new OrchestratorLoop({ ...options, scheduler }).start(end.signal),
    write: async (write: (tx: WriteTx) => void) => {
      await store.update(write);
      await clock.advance(10);
    },
    places: () => store.view((tx) => [...tx.all("task")].map(placeOf).sort()),
  };
}

const placeOf = ({ status, nodeId }: Task): string => `${status.state} ${nodeId}`.trim();

test("a task is created on its node, and one without room says why it waits", async () => {
  const { store, scheduler, created, orchestrate, write } = await leader();
  orchestrate();
  await write((tx) => addService(tx, "web", 3));
  expect(created.sort()).toEqual(["assigned a", "assigned b", "pending"]);
  const reasons = store.view((tx) => [...tx.all("task")].flatMap(({ status }) => status.err ?? []));
  expect(reasons).toEqual(["no suitable node (insufficient resources on 2 nodes)"]);
  expect(scheduler.counters()).toMatchObject({ placed: 2, conflicts: 0 });
});

test("a sick node gets only a stored task that no other node takes", async () => {
  const { created, orchestrate, write, places } = await leader();
  orchestrate();
  await write((tx) => {
    const sick = tx.get("node", "a");
    tx.update("node", { ...sick, status: { ...sick.status, message: SICKNESSES.disk } });
  });
  await write((tx) => addService(tx, "web", 2));
  expect(created.sort()).toEqual(["assigned b", "pending"]);
  expect(places()).toEqual(["assigned a", "assigned b"]);
});

test("a waiting task gets new room before a task that is created at that moment", async () => {
  const { store, orchestrate, write } = await leader();
  orchestrate();
  await write((tx) => addService(tx, "first", 3));
  await write((tx) => {
    tx.create("node", node("c", { memoryBytes: GIB }));
    addService(tx, "second", 1);
  });
  const tasksOf = (name: string) => store.view((tx) => tx.by("task", "service", name));
  expect(tasksOf("second").map(placeOf)).toEqual(["pending"]);
  expect(tasksOf("first").map(placeOf)).toContain("assigned c");
});

test("no task takes room ahead of one with a volume that is created with it", async () => {
  const { created, orchestrate, write } = await leader();
  orchestrate();
  const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
  await write((tx) => {
    addService(tx, "db", 1, { ...ONE_GIB, ContainerSpec: { Image: "db", Mounts } } as TaskSpec);
    addService(tx, "web", 1);
  });
  expect(created).toEqual(["pending", "pending"]);
});

test("a task whose node is drained before the write goes to another", async () => {
  const { store, scheduler, created, write, places } = await leader();
  await write((tx) => addService(tx, "web", 1));
  const one = task("t1", "web");
  await scheduler.placeNew([one], async (withNode) => {
    const chosen = store.view((tx) => tx.get("node", withNode(tx, one).nodeId));
    expect(chosen?.id).toBe("a");
    await write((tx) => {
      if (chosen) tx.update("node", { ...chosen, spec: { ...chosen.spec, Availability: "drain" } });
      tx.create("task", withNode(tx, one));
    });
  });
  expect([created, places()]).toEqual([["pending"], ["assigned b"]]);
});

test("the room of tasks that are not written goes to those that wait for it", async () => {
  const { scheduler, write, places } = await leader();
  await write((tx) => addService(tx, "web", 2));
  const unwritten = [task("t1", "web"), task("t2", "web", { slot: 2 })];
  const failing = scheduler.placeNew(unwritten, async () => {
    await write((tx) => tx.create("task", task("t3", "web", { slot: 3 })));
    expect(places()).toEqual(["pending"]);
    throw new Error("the disk is full");
  });
  await expect(failing).rejects.toThrow("the disk is full");
  await write(() => {});
  expect(places()).toEqual(["assigned a"]);
});
