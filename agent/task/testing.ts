import { expect } from "vitest";
import type { Task, TaskStatus } from "../../shared/domain/objects.ts";
import type { ContainerSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates, type DesiredState } from "../../shared/domain/task-state.ts";
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { FakeRuntime } from "../runtime/fake/fake-runtime.ts";
import type { AssignmentChange } from "./assignment.ts";
import { FileTaskDb } from "./task-db-driver.ts";
import { TaskWorker } from "./worker-loop.ts";

class HandClock implements Clock {
  readonly waiting: Set<{ at: Instant; fire: () => void }> = new Set();
  #now: Instant = 1_000;

  now(): Instant {
    return this.#now;
  }

  after(delayMs: number, fire: () => void): Timer {
    const entry = { at: this.#now + delayMs, fire };
    this.waiting.add(entry);
    return { cancel: () => void this.waiting.delete(entry) };
  }

  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    await settle();
    for (;;) {
      const due = [...this.waiting].filter((entry) => entry.at <= end);
      const next = due.sort((a, b) => a.at - b.at)[0];
      if (next === undefined) break;
      this.#now = next.at;
      this.waiting.delete(next);
      next.fire();
      await settle();
    }
    this.#now = end;
  }
}

async function settle(): Promise<void> {
  for (let i = 0; i < 5; i++) await new Promise((resolve) => setImmediate(resolve));
}

export const nodeId = "n1" as NodeId;

export function task(id: string, desiredState: DesiredState = "running"): Task {
  return {
    id: id as TaskId,
    meta: { versionIndex: 1, createdMs: 0, updatedMs: 0 },
    serviceId: "s" as ServiceId,
    serviceName: "web",
    slot: 1,
    nodeId,
    specVersion: 1,
    desiredState,
    status: { state: "assigned", timestampMs: 0, message: "" },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
  };
}

export function change(
  tasks: readonly Task[],
  more: Partial<AssignmentChange> = {},
): AssignmentChange {
  return {
    complete: false,
    specs: [],
    tasks: tasks.map((one) => ({ task: one, specRevision: "s@1" })),
    removedTasks: [],
    secrets: [],
    configs: [],
    removedSpecs: [],
    removedSecrets: [],
    removedConfigs: [],
    ...more,
  };
}

export function specOf(
  container: ContainerSpec & { profile?: string },
): AssignmentChange["specs"][number] {
  const { profile = "fast", ...rest } = container;
  const ContainerSpec = { Labels: { "skep.fake": profile }, ...rest };
  return { id: "s@1", spec: { Name: "web", TaskTemplate: { ContainerSpec } } };
}

interface Bench {
  readonly clock: HandClock;
  readonly runtime: FakeRuntime;
  readonly log: string[];
  readonly last: Map<string, TaskStatus>;
  worker(dir?: string): Promise<{ worker: TaskWorker; kill: () => Promise<void> }>;
}

export function bench(): Bench {
  const clock = new HandClock();
  const rng = seededRng(1);
  const runtime = new FakeRuntime({ clock, rng });
  const log: string[] = [];
  const last = new Map<string, TaskStatus>();
  const start = async (dir?: string) => {
    const life = new AbortController();
    const db = dir === undefined ? undefined : new FileTaskDb(dir, silentLogger);
    const before = new Map<string, TaskStatus>();
    const worker = new TaskWorker({
      nodeId,
      node: { hostname: "alpha", os: "linux", architecture: "x86_64" },
      runtime,
      clock,
      rng,
      logger: silentLogger,
      ...(db && { db }),
    });
    worker.onStatus((id, status) => {
      const earlier = before.get(id);
      const isRemark =
        status.reason?.kind === "not-healthy-yet" ||
        status.reason?.kind === "no-image" ||
        status.withdrawn === true ||
        (status.state === "starting" && status.ports !== undefined) ||
        [status, earlier].some((one) => one?.err?.startsWith("waits for"));
      if (earlier && !isRemark)
        expect(compareTaskStates(status.state, earlier.state)).toBeGreaterThan(0);
      before.set(id, status);
      last.set(id, status);
      log.push(`${id} ${status.state}`);
    });
    await worker.start(life.signal);
    const kill = async () => {
      await db?.flush();
      life.abort(new Error("killed"));
      await settle();
    };
    return { worker, kill };
  };
  return { clock, runtime, log, last, worker: start };
}
