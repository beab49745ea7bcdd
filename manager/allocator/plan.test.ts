import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { storeForTest } from "../store/testing.ts";
import { CHANGES_A_WRITE } from "../store/types.ts";
import { AllocatorView } from "./allocator-view.ts";
import { planAllocations } from "./plan.ts";
import { addTask, networkFor, putService } from "./testing.ts";

/** Returns the service of each allocated task, in order. The services' tasks wait in the given order. */
async function allocated(replicas: Record<string, number>): Promise<string[]> {
  const { store } = storeForTest({ clock: new HandClock() });
  await store.update((tx) => {
    tx.create("network", networkFor(tx, "n1", { IPAM: { Config: [{ Subnet: "10.1.0.0/16" }] } }));
    for (const [at, [name, count]] of Object.entries(replicas).entries()) {
      putService(tx, name, { Name: name, Networks: [{ Target: "n1" }] });
      for (let slot = 0; slot < count; slot++) {
        addTask(tx, `${1_000 + at}-${slot}`, tx.get("service", name));
      }
    }
  });
  const view = new AllocatorView();
  store.view((tx) => view.load(tx));
  const services = [];
  while (view.hasWork) {
    for (const { table, before } of planAllocations(view, 0, CHANGES_A_WRITE).actions) {
      if (table === "task") services.push(before.serviceId);
    }
  }
  return services;
}

const inOrder = (replicas: Record<string, number>): string[] =>
  Object.entries(replicas).flatMap(([name, count]) => Array(count).fill(name));

test.each([
  ["one large service", { large: 1_000 }],
  ["many services", Object.fromEntries(Array.from({ length: 50 }, (_, at) => [`s${at}`, 20]))],
])("the smallest services overtake a backlog of %s, which keeps its order", async (_, backlog) => {
  expect(await allocated({ ...backlog, pair: 2, single: 1 })).toEqual(
    inOrder({ single: 1, pair: 2, ...backlog }),
  );
});

test("tasks that fit into one write keep their order", async () => {
  const replicas = { large: 100, pair: 2, single: 1 };
  expect(await allocated(replicas)).toEqual(inOrder(replicas));
});
