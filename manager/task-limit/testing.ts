/** A store with one manager, and the leader's duties on virtual time. */

import { onTestFinished } from "vitest";
import { startDeciding } from "../../manager/duties/deciding-duties.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { updateInParts } from "../../manager/store/update-in-parts.ts";
import type { ManagersMemory } from "../../manager/task-limit/limit.ts";
import { dropSurplusTasks } from "../../manager/task-limit/limit-loop.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { node, revision, service } from "../../test/lib/objects.ts";
import { VirtualCluster } from "../../test/lib/virtual-cluster.ts";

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

class World extends VirtualCluster {
  /** Of failed writes. */
  readonly errors: unknown[] = [];

  async lead(memory?: ManagersMemory): Promise<void> {
    const { ports, signal } = this.newTerm();
    onTestFinished(() => this.stop());
    const warn = (fields: object): void => {
      if ("error" in fields) this.errors.push(fields.error);
    };
    const options = { ...ports, memory, logger: { ...ports.logger, warn } };
    await dropSurplusTasks(options, signal);
    startDeciding({ ...options, features: FEATURES }, signal);
    await this.clock.advance(0);
  }

  tasksOf(serviceId: string): readonly Task[] {
    return this.store.view((tx) => tx.by("task", "service", serviceId));
  }
}

export async function worldOf(stored: Stored): Promise<World> {
  const { maxTasks, nodes = [], services = [], tasks = [] } = stored;
  const world = new World();
  await world.found([manager("m"), ...nodes], maxTasks ? { maxTasks } : {});
  await updateInParts(world.store, services, undefined, (tx, one) => {
    tx.create("service", one);
    tx.create("specRevision", revision(one));
  });
  await updateInParts(world.store, tasks, undefined, (tx, one) => tx.create("task", one));
  return world;
}
