import { expect, test } from "vitest";
import type { ServiceId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { storeForTest } from "../store/testing.ts";
import type { Store, WriteTx } from "../store/types.ts";
import { AllocatorLoop } from "./allocator-loop.ts";
import { addTask, networkFor, putService } from "./testing.ts";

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
