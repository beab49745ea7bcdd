/** A real store and orchestrator on virtual time; `step` plays scheduler and agents. */

import { RebalanceLoop } from "../../manager/features/rebalance/rebalance-loop.ts";
import { changedService, newService } from "../../manager/orchestrator/next-spec.ts";
import { OrchestratorLoop } from "../../manager/orchestrator/orchestrator-loop.ts";
import { isLost } from "../../manager/orchestrator/policy.ts";
import type { UsageReader } from "../../manager/topics/usage-reader.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { NodeSpec, ServiceSpec } from "../../shared/domain/spec.ts";
import type { TaskState } from "../../shared/domain/task-state.ts";
import { compareTaskStates, isTerminal } from "../../shared/domain/task-state.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import { bySlotAndAge, type NodeChange, VirtualCluster } from "./virtual-cluster.ts";

/** The state that the task ends up in, or stays in; undefined for normal progress. */
export type Fate = (task: Task) => TaskState | undefined;

const META = { versionIndex: 0, createdMs: 0, updatedMs: 0 };
const NEXT: Partial<Record<TaskState, TaskState>> = {
  assigned: "preparing",
  preparing: "ready",
  ready: "starting",
  starting: "running",
};

export class ModelCluster extends VirtualCluster {
  fate: Fate = () => undefined;
  /** The result of a running task's traffic check. Undefined: the tasks have none. */
  passes: ((task: Task) => boolean) | undefined;
  isUnfit: (task: Task) => boolean = () => false;
  /** False leaves pending tasks to a real scheduler. */
  schedules = true;
  /** Set it before `start`. */
  usage: UsageReader | undefined;
  orchestrator: OrchestratorLoop | undefined;

  start(): Promise<void> {
    return this.failOver();
  }

  override async failOver(): Promise<void> {
    const { ports, signal } = this.newTerm();
    this.orchestrator = new OrchestratorLoop({ ...ports, usage: this.usage ?? ports.usage });
    this.orchestrator.start(signal);
    new RebalanceLoop(ports).start(signal);
    await this.clock.advance(0);
  }

  async addNode(id: string, spec: NodeSpec = {}): Promise<void> {
    const node: Node = {
      id: id as NodeId,
      meta: META,
      spec: { Availability: "active", ...spec },
      status: { state: "ready", message: "", addr: "" },
      role: "worker",
      membership: "accepted",
    };
    await this.store.update((tx) => tx.create("node", node));
    await this.clock.advance(0);
  }

  override async changeNode(id: string, change: NodeChange): Promise<void> {
    await super.changeNode(id, change);
    await this.clock.advance(0);
  }

  /** As the dispatcher writes it, after 3 s of silence. */
  nodeGoesDown(id: string, message = "heartbeat failure"): Promise<void> {
    const status = { state: "down", message, addr: "" } as const;
    return this.changeNode(id, () => ({ status, downSinceMs: this.clock.now() }));
  }

  nodeReturns(id: string): Promise<void> {
    return this.changeNode(id, () => ({ status: { state: "ready", message: "", addr: "" } }));
  }

  async createService(id: string, spec: ServiceSpec): Promise<void> {
    const { service, revision } = newService(id as ServiceId, spec, undefined, this.clock.now());
    await this.store.update((tx) => {
      tx.create("service", service);
      tx.create("specRevision", revision);
    });
    await this.clock.advance(0);
  }

  async changeService(id: string, change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    await this.store.update((tx) => {
      const service = tx.get("service", id as ServiceId);
      if (service === undefined) throw new Error(`no service ${id}`);
      const next = changedService(service, change(service.spec), undefined, this.clock.now());
      tx.update("service", next.service);
      tx.create("specRevision", next.revision);
    });
    await this.clock.advance(0);
  }

  async removeService(id: string): Promise<void> {
    await this.store.update((tx) => tx.remove("service", id));
    await this.clock.advance(0);
  }

  service(id: string): Service {
    const service = this.store.view((tx) => tx.get("service", id as ServiceId));
    if (service === undefined) throw new Error(`no service ${id}`);
    return service;
  }

  tasks(id: string): readonly Task[] {
    const tasks = this.store.view((tx) => tx.by("task", "service", id));
    return [...tasks].sort(bySlotAndAge);
  }

  /** As `SLOT:STATE@VERSION`. */
  wanted(id: string): readonly string[] {
    return this.tasks(id)
      .filter((t) => ["running", "ready", "complete"].includes(t.desiredState))
      .map((t) => `${t.slot === 0 ? t.nodeId : t.slot}:${t.status.state}@${t.specVersion}`);
  }

  /** Moves each task on by one state. */
  async step(ms = 100): Promise<void> {
    const { store } = this;
    const nodes = store.view((tx) => [...tx.all("node")]);
    await store.update((tx) => {
      for (const task of tx.all("task")) {
        const status = this.#next(task, nodes);
        if (status !== undefined) tx.update("task", { ...task, ...status });
      }
    });
    await this.clock.advance(ms);
  }

  async run(steps: number, ms = 100): Promise<void> {
    for (let i = 0; i < steps; i++) await this.step(ms);
  }

  #next(task: Task, nodes: readonly Node[]): Partial<Task> | undefined {
    const { state } = task.status;
    if (isTerminal(state)) return undefined;
    const check = this.passes && {
      passes: this.passes(task),
      detail: "",
      ...(this.isUnfit(task) && { isUnfit: true }),
    };
    const status = (next: TaskState) => ({
      status: {
        state: next,
        timestampMs: this.clock.now(),
        message: next,
        ...(check && next === "running" && { check }),
      },
      ...(check?.passes && next === "running" && { hasPassed: true }),
    });
    const stopping = task.desiredState === "shutdown" || task.desiredState === "remove";
    if (state === "pending") {
      if (stopping || !this.schedules) return undefined;
      const free = nodes.filter((n) => !isLost(n) && n.spec.Availability !== "pause");
      const node = task.nodeId === "" ? free[this.rng.below(free.length || 1)] : undefined;
      if (task.nodeId === "" && node === undefined) return undefined;
      return { ...status("assigned"), nodeId: node?.id ?? task.nodeId };
    }
    if (isUnreachable(nodes.find((n) => n.id === task.nodeId))) return undefined;
    if (stopping) return status("shutdown");
    const fate = this.fate(task);
    if (fate === state) return undefined;
    if (fate !== undefined && compareTaskStates(fate, state) > 0) return status(fate);
    if (state === "ready" && task.desiredState === "ready") return undefined;
    if (state === "running" && check && JSON.stringify(check) !== JSON.stringify(task.status.check))
      return status(state);
    if (state === "running")
      return task.desiredState === "complete" ? status("complete") : undefined;
    const next = NEXT[state];
    return next === undefined ? undefined : status(next);
  }
}
