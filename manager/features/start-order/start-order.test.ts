import { describe, expect, test } from "vitest";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { newId, type ServiceId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { node, service, task } from "../../../test/lib/objects.ts";
import { newReview } from "../../../test/lib/review.ts";
import { updateRequest } from "../../api/requests.ts";
import { createService, updateService } from "../../control/service-writes.ts";
import { FEATURES } from "../../process/features.ts";
import { storeForTest } from "../../store/testing.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { releaseWaitingServices } from "./start-order-loop.ts";

const NO_AUTH = new Uint8Array();
const CONTEXT = { now: 0, features: FEATURES, views: NO_VIEWS, review: newReview() };
const specAfter = (Name: string, waits: string, Labels = {}): ServiceSpec => ({
  Name,
  Labels: { "skep.after": waits, ...Labels },
  TaskTemplate: { ContainerSpec: { Image: "app" } },
});

class Cluster {
  readonly store = storeForTest().store;
  readonly #rng = seededRng(1);

  create(spec: ServiceSpec): Promise<unknown> {
    const id = newId<ServiceId>(this.#rng);
    return this.store.update((tx) =>
      createService(tx, id, spec, { registryAuth: NO_AUTH }, CONTEXT),
    );
  }

  named(name: string): Service {
    const [found] = this.store.view((tx) => tx.by("service", "name", name));
    if (found === undefined) throw new Error(`no service ${name}`);
    return found;
  }
}

describe("a service waits", () => {
  const job = { Mode: { ReplicatedJob: { TotalCompletions: 2 } } };
  const two = { Mode: { Replicated: { Replicas: 2 } } };
  const running = { state: "running" } as const;
  const rows: readonly [string, string, ServiceSpec, readonly Task[], boolean][] = [
    ["until a task has started", "db:started", {}, [task("t", "db")], true],
    ["no longer than that", "db:started", {}, [task("t", "db", { state: "starting" })], false],
    ["until it is healthy", "db:healthy", {}, [task("t", "db", { state: "starting" })], true],
    [
      "while the healthy task stops",
      "db:healthy",
      {},
      [task("t", "db", { ...running, desired: "shutdown" })],
      true,
    ],
    ["for every replica", "db:healthy", two, [task("t", "db", running)], true],
    [
      "for every slot, not for every task",
      "db:healthy",
      two,
      [task("t", "db", running), task("u", "db", { ...running, slot: 2 })],
      false,
    ],
    ["until it has completed", "db:completed", {}, [task("t", "db", running)], true],
    ["for success", "db:completed", {}, [task("t", "db", { state: "failed" })], true],
    ["for one completion", "db:completed", {}, [task("t", "db", { state: "complete" })], false],
    ["for a job", "db:completed", job, [task("t", "db", { state: "complete" })], true],
    ["for a job's first task only", "db:healthy", job, [task("t", "db", running)], false],
    ["for a service without replicas", "db:started", { Mode: { Global: {} } }, [], true],
  ];
  test.each(rows)("%s: %s", async (_, label, spec, tasks, waits) => {
    const cluster = new Cluster();
    await cluster.store.update((tx) => {
      tx.create("service", service("db", spec));
      for (const one of tasks) tx.create("task", one);
    });
    await cluster.create(specAfter("web", label));
    const reason = `waits for ${label.replace(":", ": ")}`;
    expect(cluster.named("web").waitsFor).toBe(waits ? reason : undefined);
  });

  test("for services of its own stack, also unknown ones", async () => {
    const cluster = new Cluster();
    const stack = { "com.docker.stack.namespace": "shop" };
    await cluster.create(specAfter("shop_web", "db:healthy, mail:started", stack));
    expect(cluster.named("shop_web").waitsFor).toBe(
      "waits for shop_db: healthy, shop_mail: started",
    );
  });

  test("while the healthy task's node is down, and no longer", async () => {
    const cluster = new Cluster();
    const { store } = cluster;
    const abort = new AbortController();
    releaseWaitingServices({ store, clock: new HandClock(), logger: silentLogger }, abort.signal);
    await store.update((tx) => {
      tx.create("node", node("a", { state: "down" }));
      tx.create("service", service("db"));
      tx.create("task", task("t", "db", { ...running, nodeId: "a" }));
    });
    await cluster.create(specAfter("web", "db:healthy"));
    await settle();
    expect(cluster.named("web").waitsFor).toBe("waits for db: healthy");
    await store.update((tx) => {
      const lost = tx.get("node", "a");
      tx.update("node", { ...lost, status: { ...lost.status, state: "ready" } });
    });
    await settle();
    await settle();
    expect(cluster.named("web").waitsFor).toBeUndefined();
    abort.abort();
  });

  test("once: it stays released, whatever happens to the other", async () => {
    const cluster = new Cluster();
    const { store } = cluster;
    const abort = new AbortController();
    const clock = new HandClock();
    releaseWaitingServices({ store, clock, logger: silentLogger }, abort.signal);
    await cluster.create(specAfter("web", "db:healthy,mail:started"));
    const put = async (id: string): Promise<void> => {
      await store.update((tx) => {
        tx.create("service", service(id));
        tx.create("task", task(id, id, running));
      });
      await settle();
      await settle();
    };
    await put("db");
    expect(cluster.named("web").waitsFor).toBe("waits for mail: started");
    await put("mail");
    expect(cluster.named("web").waitsFor).toBeUndefined();
    await store.update((tx) => tx.remove("service", "db"));
    await settle();
    expect(cluster.named("web").waitsFor).toBeUndefined();
    abort.abort();
  });
});

describe("circles are refused", () => {
  test("by name, when the last service is created or changed", async () => {
    const cluster = new Cluster();
    await expect(cluster.create(specAfter("a", "a:started"))).rejects.toThrow(": a → a");
    await cluster.create(specAfter("a", "b:started"));
    await cluster.create(specAfter("b", "c:started"));
    await expect(cluster.create(specAfter("c", "x:started,a:healthy"))).rejects.toThrow(
      'Labels["skep.after"]: these services would wait for each other: c → a → b → c',
    );
    await cluster.create(specAfter("c", "x:started"));
    const { id, meta } = cluster.named("c");
    const change = updateRequest({
      kind: "service",
      id,
      versionIndex: meta.versionIndex,
      specJson: NO_AUTH,
    });
    const closes = cluster.store.update((tx) =>
      updateService(tx, change, specAfter("c", "b:started"), CONTEXT),
    );
    await expect(closes).rejects.toThrow("c → b → c");
  });
});
