/** A store with one manager, and the leader's duties on virtual time. */

import { setMaxListeners } from "node:events";
import { onTestFinished } from "vitest";
import { startDeciding } from "../../manager/duties/deciding-duties.ts";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { type StoreForTest, storeForTest } from "../../manager/store/testing.ts";
import { updateInParts } from "../../manager/store/update-in-parts.ts";
import type { ManagersMemory } from "../../manager/task-limit/limit.ts";
import { dropSurplusTasks } from "../../manager/task-limit/limit-loop.ts";
import { NO_USAGE } from "../../manager/telemetry/recent-usage.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "./hand-clock.ts";
import { node, revision, service } from "./objects.ts";

export const MIB: number = 2 ** 20;

/** The manager `m` holds 1,000 tasks. */
export const SMALL_HEAP: ManagersMemory = {
  reported: new Map([["m" as NodeId, { heapBytes: 112 * MIB, totalBytes: 8_192 * MIB }]]),
};

export function manager(id: string, memoryBytes: number = 8_192 * MIB): Node {
  return { ...node(id, { availability: "drain", memoryBytes }), role: "manager" };
}

export function replicated(name: string, Replicas: number, spec: ServiceSpec = {}): Service {
  return service(name, { Mode: { Replicated: { Replicas } }, ...spec });
}

export interface Stored {
  readonly maxTasks?: number;
  readonly nodes?: readonly Node[];
  readonly services?: readonly Service[];
  readonly tasks?: readonly Task[];
}

export interface World extends StoreForTest {
  readonly clock: HandClock;
  /** Of failed writes. */
  readonly errors: readonly unknown[];
  lead(memory?: ManagersMemory): Promise<void>;
  tasksOf(serviceId: string): readonly Task[];
}

export async function worldOf(stored: Stored): Promise<World> {
  const { maxTasks, nodes = [], services = [], tasks = [] } = stored;
  const clock = new HandClock();
  const fixture = storeForTest({ clock, keepEntries: false });
  const { store } = fixture;
  await store.update((tx) => {
    tx.create("cluster", { ...clusterForTest(), ...(maxTasks && { maxTasks }) });
    for (const one of [manager("m"), ...nodes]) tx.create("node", one);
  });
  await updateInParts(store, services, undefined, (tx, one) => {
    tx.create("service", one);
    tx.create("specRevision", revision(one));
  });
  await updateInParts(store, tasks, undefined, (tx, one) => tx.create("task", one));
  const errors: unknown[] = [];
  const warn = (fields: object): void => {
    if ("error" in fields) errors.push(fields.error);
  };
  return {
    ...fixture,
    clock,
    errors,
    tasksOf: (id) => store.view((tx) => tx.by("task", "service", id)),
    async lead(memory) {
      const leadership = new AbortController();
      setMaxListeners(0, leadership.signal);
      onTestFinished(() => leadership.abort());
      const options = {
        store,
        clock,
        memory,
        rng: seededRng(1),
        logger: { ...silentLogger, warn },
      };
      await dropSurplusTasks(options, leadership.signal);
      startDeciding({ ...options, features: FEATURES, usage: NO_USAGE }, leadership.signal);
      await clock.advance(0);
    },
  };
}
