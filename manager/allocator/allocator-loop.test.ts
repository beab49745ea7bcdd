import { describe, expect, onTestFinished, test } from "vitest";
import type { ServiceId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { storeForTest } from "../store/testing.ts";
import type { Store, WriteTx } from "../store/types.ts";
import { AllocatorLoop } from "./allocator-loop.ts";
import { FormerAddresses } from "./former-addresses.ts";
import { addTask, holders, networkFor, nodeFor, putService } from "./testing.ts";

function refusing(tx: WriteTx, id: string): WriteTx {
  return new Proxy(tx, {
    get(of, name: keyof WriteTx) {
      const method = of[name];
      if (typeof method !== "function") return method;
      if (name !== "update") return method.bind(of);
      return (table: "task", object: Parameters<typeof of.update<"task">>[1]) => {
        if (object.id === id) throw new TypeError("this cannot be written");
        of.update(table, object);
      };
    },
  });
}

test("allocates the other tasks' addresses when one task cannot be written", async () => {
  const clock = new HandClock();
  const { store } = storeForTest({ clock });
  await store.update((tx) => {
    tx.create("network", networkFor(tx, "n1", {}));
    putService(tx, "s1", { Name: "s1", Networks: [{ Target: "n1" }] });
  });
  const choosy: Store = {
    freeze: () => store.freeze(),
    view: (read) => store.view(read),
    watch: (snapshot, onBatch) => store.watch(snapshot, onBatch),
    update: (write, signal) => store.update((tx) => write(refusing(tx, "t2")), signal),
  };
  const end = new AbortController();
  new AllocatorLoop({ store: choosy, clock, logger: silentLogger }).start(end.signal);
  await clock.advance(0);
  await store.update((tx) => {
    const service = tx.get("service", "s1" as ServiceId);
    for (const id of ["t1", "t2", "t3"]) if (service !== undefined) addTask(tx, id, service);
  });
  await clock.advance(1_000);
  const states = store.view((tx) => [...tx.all("task")].map(({ status }) => status.state));
  expect(states).toEqual(["pending", "new", "pending"]);
  end.abort();
});

test("puts a service's ingress address first, then its networks in spec order", async () => {
  const clock = new HandClock();
  const { store } = storeForTest({ clock });
  await store.update((tx) => {
    tx.create("network", networkFor(tx, "ingress", { Ingress: true }));
    for (const id of ["n1", "n2"]) tx.create("network", networkFor(tx, id, {}));
    const Networks = [{ Target: "n2" }, { Target: "n1" }];
    putService(tx, "s1", { Name: "s1", Networks, EndpointSpec: { Ports: [{ TargetPort: 80 }] } });
  });
  const end = new AbortController();
  new AllocatorLoop({ store, clock, logger: silentLogger }).start(end.signal);
  await clock.advance(0);
  const service = store.view((tx) => tx.get("service", "s1" as ServiceId));
  const networks = service?.endpoint?.virtualIps.map(({ networkId }) => networkId);
  expect(networks).toEqual(["ingress", "n2", "n1"]);
  end.abort();
});

describe("while a large write is under way", () => {
  /** The network has 61 addresses. A write that does not overtake waits for `release`. */
  async function heldUp(largeReplicas: number) {
    const clock = new HandClock();
    const { store } = storeForTest({ clock });
    const change = async (write: (tx: WriteTx) => void): Promise<void> => {
      await store.update(write);
      for (let turn = 0; turn < 4; turn++) await clock.advance(0);
    };
    const add = (tx: WriteTx, name: string, Replicas: number, Mode = "dnsrr"): void => {
      const Networks = [{ Target: "n1" }];
      putService(tx, name, {
        Mode: { Replicated: { Replicas } },
        Networks,
        EndpointSpec: { Mode },
      });
      for (let at = 0; at < Replicas; at++) addTask(tx, `${name}-${at}`, tx.get("service", name));
    };
    let open = (): void => {};
    const gate = new Promise<void>((resolve) => {
      open = resolve;
    });
    const slow: Store = {
      view: (read) => store.view(read),
      watch: (snapshot, onBatch) => store.watch(snapshot, onBatch),
      update: async (write, signal, overtakes) => {
        if (!overtakes) await gate;
        return store.update(write, signal);
      },
    };
    const end = new AbortController();
    onTestFinished(() => end.abort());
    new AllocatorLoop({ store: slow, clock, logger: silentLogger }).start(end.signal);
    await change((tx) => {
      tx.create("network", networkFor(tx, "n1", { IPAM: { Config: [{ Subnet: "10.1.0.0/26" }] } }));
      add(tx, "large", largeReplicas);
    });
    const release = async (): Promise<void> => {
      open();
      await change(() => {});
      const shared = store.view((tx) => [...holders(tx)].filter(([, who]) => who.size > 1));
      expect(shared).toEqual([]);
    };
    const stateOf = (id: string) => store.view((tx) => tx.get("task", id).status.state);
    return { store, change, add, release, stateOf };
  }

  test("a small service gets its virtual address, its task's and its host's", async () => {
    const { store, change, add, release, stateOf } = await heldUp(40);
    await change((tx) => {
      tx.create("node", nodeFor("a", "host-a"));
      add(tx, "small", 1, "vip");
    });
    expect([stateOf("small-0"), stateOf("large-0")]).toEqual(["pending", "new"]);
    expect(store.view((tx) => tx.get("service", "small").endpoint.virtualIps)).toHaveLength(1);
    await change((tx) => tx.update("task", { ...tx.get("task", "small-0"), nodeId: "a" }));
    expect(store.view((tx) => tx.get("node", "a").attachments)).toHaveLength(1);
    await release();
    expect(stateOf("large-0")).toBe("pending");
  });

  test("a small service gets no address of that write, although its task has changed", async () => {
    const { change, add, release, stateOf } = await heldUp(61);
    await change((tx) => {
      tx.update("task", { ...tx.get("task", "large-7"), desiredState: "ready" });
      add(tx, "small", 1);
    });
    await release();
    expect([stateOf("small-0"), stateOf("large-7")]).toEqual(["new", "pending"]);
  });
});

test("a service that comes back gets its virtual address again, also from the next leader", async () => {
  const clock = new HandClock();
  const { store } = storeForTest({ clock });
  const formerAddresses = new FormerAddresses();
  formerAddresses.follow(store);
  let term = new AbortController();
  onTestFinished(() => term.abort());
  const elect = () => {
    term.abort();
    term = new AbortController();
    new AllocatorLoop({ store, clock, logger: silentLogger, formerAddresses }).start(term.signal);
  };
  const create = async (id: string, Name = id) => {
    await store.update((tx) => putService(tx, id, { Name, Networks: [{ Target: "n1" }] }));
    await clock.advance(1_000);
    return store.view((tx) => tx.get("service", id).endpoint.virtualIps.map(({ addr }) => addr));
  };
  const IPAM = { Config: [{ Subnet: "10.9.0.0/29" }] };
  await store.update((tx) => tx.create("network", networkFor(tx, "n1", { IPAM })));
  elect();
  const first = await create("api1", "api");
  await store.update((tx) => tx.remove("service", "api1"));
  elect();
  expect(await create("other")).not.toEqual(first);
  expect(await create("api2", "api")).toEqual(first);
  await store.update((tx) => tx.remove("service", "api2"));
  // The subnet has five addresses, and none is kept from a service that needs it.
  for (const id of ["a", "b", "c", "d"]) expect(await create(id)).toHaveLength(1);
});
