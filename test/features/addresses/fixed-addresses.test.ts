/** A task with the label `skep.address` through updates and lost nodes, on virtual time. */
import { beforeEach, expect, test } from "vitest";
import { executeAction } from "../../../manager/allocator/allocator-actions.ts";
import { AllocatorView } from "../../../manager/allocator/allocator-view.ts";
import { planAllocations } from "../../../manager/allocator/plan.ts";
import { holders, networkFor, putService } from "../../../manager/allocator/testing.ts";
import { NetworkView } from "../../../manager/dispatcher/network-view.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { VolumeCluster } from "../../lib/volume-cluster.ts";

const NETWORK = {
  EnableIPv6: true,
  IPAM: { Config: [{ Subnet: "10.7.0.0/24" }, { Subnet: "fd07::/64" }] },
};
const FIXED = "10.7.0.2/24";

function onNetwork(Name: string, address?: string, Replicas = 1): ServiceSpec {
  return {
    Name,
    Labels: address === undefined ? {} : { "skep.address": `n=${address}` },
    TaskTemplate: { ContainerSpec: { Image: "app" }, Networks: [{ Target: "n" }] },
    Mode: { Replicated: { Replicas } },
    UpdateConfig: { Order: "start-first" },
  };
}

let cluster: VolumeCluster;
let view: NetworkView;

beforeEach(async () => {
  cluster = await VolumeCluster.start();
  view = new NetworkView();
  cluster.store.watch(
    (tx) => view.load(tx),
    ({ changes }) => {
      for (const change of changes) view.note(change);
    },
  );
  for (const id of ["a", "b", "c"]) {
    const plugins = [{ type: "Network", name: "overlay" }];
    await cluster.changeNode(id, (node) => ({
      description: { ...node.description, networkHost: id, plugins },
    }));
  }
  await cluster.store.update((tx) => {
    putService(tx, "web", onNetwork("web", undefined, 3));
    putService(tx, "dns", onNetwork("dns", "10.7.0.2"));
    putService(tx, "idle", onNetwork("idle", "10.7.0.3", 0));
    tx.create("network", networkFor(tx, "n", NETWORK));
  });
  await cluster.run();
});

const current = (): Task => cluster.tasks("dns").findLast(isWanted);

/** Lists the tasks that the nodes' forwarding entries lead the fixed address to. */
function announced(): readonly string[] {
  const rows = view.rowsOf(cluster.nodesOf("web")[0]);
  const members = cluster.tasks("dns").flatMap(({ id }) => rows.member(`${id}/n`) ?? []);
  return members.filter(({ addresses }) => addresses.includes(FIXED)).map(({ taskId }) => taskId);
}

/** Checks at every step that one container at most runs, and that nodes hear of one at most. */
async function runAlone(seconds: number): Promise<void> {
  for (let step = 0; step < seconds * 2; step++) {
    await cluster.run(0.5);
    expect(cluster.nodesOf("dns").length).toBeLessThan(2);
    expect(announced().length).toBeLessThan(2);
  }
}

function expectSettled(): void {
  expect(current().status.state).toBe("running");
  expect(current().networks[0].addresses).toEqual([FIXED, expect.stringMatching(/^fd07::/)]);
  expect(announced()).toEqual([current().id]);
}

test("nothing else gets a fixed address, also if it comes first in the same transaction", () => {
  expectSettled();
  const all = cluster.store.view(holders);
  expect([...all.get("n 10.7.0.2")]).toEqual([current().id]);
  expect(all.has("n 10.7.0.3")).toBe(false);
});

test("a fixed address stays free when the rotation passes it", async () => {
  await cluster.scale("web", 260);
  await cluster.clock.advance(0);
  const all = cluster.store.view(holders);
  expect([all.has("n 10.7.0.3"), all.has("n 10.7.0.4")]).toEqual([false, true]);
  expect([...all.get("n 10.7.0.2")]).toEqual([current().id]);
});

test("a later service can ask for the next low address", async () => {
  await cluster.create("cache", onNetwork("cache", "10.7.0.4"));
  await cluster.run();
  expect(cluster.tasks("cache")[0].networks[0].addresses).toContain("10.7.0.4/24");
});

test.each<[string, () => Promise<unknown>]>([
  ["a start-first update", () => cluster.restart("dns")],
  ["a drain", () => cluster.setAvailability(current().nodeId, "drain")],
  ["a quick scale to 0 and back", () => cluster.scale("dns", 0).then(restore)],
  ["a new leader and an update", () => Promise.resolve(cluster.failOver()).then(restart)],
])("the next task has the address after %s", async (_, change) => {
  const first = current();
  await change();
  await runAlone(20);
  expect(current().id).not.toBe(first.id);
  expectSettled();
});

const restart = (): Promise<unknown> => cluster.restart("dns");
async function restore(): Promise<void> {
  await cluster.clock.advance(0);
  await cluster.scale("dns", 1);
}

test("the address moves off a lost node, and stays away when that node returns", async () => {
  const { nodeId } = current();
  await cluster.setState(nodeId, "down");
  await cluster.run(40);
  expect(current().nodeId).not.toBe(nodeId);
  expectSettled();
  await cluster.setState(nodeId, "ready");
  await cluster.run();
  expectSettled();
  expect(cluster.nodesOf("dns")).toEqual([current().nodeId]);
});

test("a new service waits for the task of a removed one that has its address", async () => {
  const old = current();
  await cluster.remove("dns");
  await cluster.clock.advance(0);
  await cluster.create("dns", onNetwork("dns", "10.7.0.2"));
  await cluster.clock.advance(0);
  expect(cluster.reasonOf("dns")).toMatch(
    `10.7.0.2 is in use on network n by task dns.1.${old.id}`,
  );
  await runAlone(10);
  expectSettled();
});

test("the allocator drops its choice of an address that a service has asked for since", async () => {
  const { store } = storeForTest({ clock: cluster.clock });
  await store.update((tx) => {
    tx.create("network", networkFor(tx, "n", NETWORK));
    putService(tx, "web", onNetwork("web"));
  });
  const known = new AllocatorView();
  store.view((tx) => known.load(tx));
  const [action] = planAllocations(known, 0, 10).actions;
  expect(action.after.endpoint.virtualIps[0].addr).toBe(FIXED);
  await store.update((tx) => putService(tx, "dns", onNetwork("dns", "10.7.0.2")));
  expect(await store.update((tx) => executeAction(tx, action))).toBe(false);
});
