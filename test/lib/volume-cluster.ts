/** The managers' deciding duties and the agents' task loops on virtual time, without a network. */

import { setMaxListeners } from "node:events";
import { TaskWorker } from "../../agent/task/worker-loop.ts";
import { parseAction } from "../../manager/api/action.ts";
import type { DutyPorts } from "../../manager/api/feature.ts";
import { removeNode } from "../../manager/control/node-writes.ts";
import { checkService } from "../../manager/control/service-checks.ts";
import { applyStatuses, type ReportedStatus } from "../../manager/dispatcher/statuses.ts";
import { startDeciding } from "../../manager/duties/deciding-duties.ts";
import { VOLUMES } from "../../manager/features/volumes/feature.ts";
import { reportVolumes } from "../../manager/features/volumes/report.ts";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { changedService, newService } from "../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { RaftStore } from "../../manager/store/store.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { NO_USAGE } from "../../manager/telemetry/recent-usage.ts";
import { eventsOf } from "../../manager/telemetry/swarm-event.ts";
import { VolumeView } from "../../manager/volumes/volume-view.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates, isWanted } from "../../shared/domain/task-state.ts";
import type { VolumeReport } from "../../shared/domain/volume-report.ts";
import { type NodeId, newId, type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "./hand-clock.ts";
import { type NodeOptions, node } from "./objects.ts";
import { VolumeMachine } from "./volume-machine.ts";

interface Agent {
  readonly machine: VolumeMachine;
  readonly worker: TaskWorker;
  readonly reports: ReportedStatus[];
  /** As an agent of 0.2.0. */
  ignoresChecks: boolean;
}

const STEP_MS = 500;

/** One replica with these volumes. */
export function mounting(
  volumes: readonly (string | Mount)[],
  spec: ServiceSpec = {},
): ServiceSpec {
  const Mounts = volumes.map(
    (one, at): Mount =>
      typeof one === "string" ? { Type: "volume", Source: one, Target: `/v${at}` } : one,
  );
  const TaskTemplate = { ...spec.TaskTemplate, ContainerSpec: { Image: "app", Mounts } };
  return { Mode: { Replicated: { Replicas: 1 } }, ...spec, TaskTemplate };
}

export class VolumeCluster {
  readonly clock: HandClock = new HandClock();
  /** A subclass may replace the store before a `failOver`. */
  store: RaftStore = storeForTest({ clock: this.clock, keepEntries: false }).store;
  /** The attributes of `docker events --filter type=volume`. */
  readonly events: Readonly<Record<string, string>>[] = [];
  readonly #agents = new Map<string, Agent>();
  readonly #rng = seededRng(7);
  #lead = new AbortController();

  /** Has the nodes a, b and c. */
  static async start<Cluster extends VolumeCluster>(
    this: new () => Cluster,
    policy: "home" | "anywhere" = "home",
  ): Promise<Cluster> {
    const cluster = new this();
    const { store, events } = cluster;
    const waits = policy === "home" && { waitsForVolumes: true };
    await store.update((tx) => tx.create("cluster", { ...clusterForTest(), ...waits }));
    store.watch(
      () => {},
      ({ changes }) => {
        const all = changes.flatMap((change) =>
          eventsOf(change, { index: 0, order: 0 }, 0, FEATURES),
        );
        for (const { type, attributes } of all) if (type === "volume") events.push(attributes);
      },
    );
    for (const id of ["a", "b", "c"]) await cluster.addNode(id);
    cluster.failOver();
    return cluster;
  }

  /** The new leader knows only the store. */
  failOver(): void {
    this.#lead.abort();
    this.#lead = new AbortController();
    setMaxListeners(0, this.#lead.signal);
    const { store, clock } = this;
    const ports = { store, clock, rng: this.#rng, logger: silentLogger, usage: NO_USAGE };
    startDeciding({ ...ports, features: FEATURES }, this.#lead.signal);
    this.startMore(ports, this.#lead.signal);
  }

  /** Starts a subclass's duties with each new leader. */
  protected startMore(_ports: DutyPorts, _signal: AbortSignal): void {}

  /** Lets a subclass's agents work before each step of the clock. */
  protected onStep(): void {}

  async addNode(id: string, options: NodeOptions = {}): Promise<void> {
    const machine = new VolumeMachine(this.clock);
    const worker = new TaskWorker({
      nodeId: id as NodeId,
      node: { hostname: `host-${id}`, os: "linux", architecture: "x86_64" },
      runtime: machine,
      clock: this.clock,
      rng: this.#rng,
      logger: silentLogger,
    });
    const reports: ReportedStatus[] = [];
    worker.onStatus((taskId, { volumes = [], ...status }) => {
      reports.push({ taskId, status, volumes });
    });
    await worker.start(new AbortController().signal);
    this.#agents.set(id, { machine, worker, reports, ignoresChecks: false });
    await this.store.update((tx) => tx.create("node", node(id, options)));
  }

  agent(id: string): Agent {
    const agent = this.#agents.get(id);
    if (agent === undefined) throw new Error(`no node ${id}`);
    return agent;
  }

  machine(id: string): VolumeMachine {
    return this.agent(id).machine;
  }

  async changeNode(id: string, change: (node: Node) => Partial<Node>): Promise<void> {
    await this.store.update((tx) => {
      const stored = tx.get("node", id as NodeId) as Node;
      tx.update("node", { ...stored, ...change(stored) });
    });
  }

  /** The node's containers run on. */
  setState(id: string, state: Node["status"]["state"]): Promise<void> {
    const downSinceMs = this.clock.now();
    return this.changeNode(id, ({ status }) => ({ status: { ...status, state }, downSinceMs }));
  }

  setAvailability(id: string, Availability: "active" | "pause" | "drain"): Promise<void> {
    return this.changeNode(id, ({ spec }) => ({ spec: { ...spec, Availability } }));
  }

  async removeNode(id: string): Promise<void> {
    const raft = { members: [], canRemove: () => true };
    await this.store.update((tx) => removeNode(tx, id as NodeId, true, this.clock.now(), raft));
  }

  /** Resolves with the warnings. */
  create(Name: string, given: ServiceSpec): Promise<readonly string[]> {
    const spec = { ...given, Name };
    const write = newService(newId<ServiceId>(this.#rng), spec, undefined, this.clock.now());
    return this.store.update((tx) => {
      const warnings = checkService(tx, spec, undefined, FEATURES, this.clock.now());
      tx.create("service", write.service);
      tx.create("specRevision", write.revision);
      return warnings;
    });
  }

  /** Merges the change into the spec and its task template. Resolves with the warnings. */
  update(name: string, change: ServiceSpec): Promise<readonly string[]> {
    return this.store.update((tx) => {
      const [service] = tx.by("service", "name", name);
      if (service === undefined) throw new Error(`no service ${name}`);
      const TaskTemplate = { ...service.spec.TaskTemplate, ...change.TaskTemplate };
      const spec = { ...service.spec, ...change, TaskTemplate };
      const write = changedService(service, spec, undefined, this.clock.now());
      tx.update("service", write.service);
      tx.create("specRevision", write.revision);
      return checkService(tx, spec, service, FEATURES, this.clock.now());
    });
  }

  restart(name: string): Promise<readonly string[]> {
    return this.update(name, { TaskTemplate: { ForceUpdate: this.store.view((tx) => tx.index) } });
  }

  scale(name: string, Replicas: number): Promise<readonly string[]> {
    return this.update(name, { Mode: { Replicated: { Replicas } } });
  }

  async remove(name: string): Promise<void> {
    await this.store.update((tx) => {
      for (const { id } of tx.by("service", "name", name)) tx.remove("service", id);
    });
  }

  async act(action: string, document: object): Promise<readonly string[]> {
    const argumentsJson = new TextEncoder().encode(JSON.stringify(document));
    const act = parseAction([VOLUMES.clusterActions ?? {}], { action, argumentsJson });
    return await this.store.update((tx) => act(tx, this.clock.now()));
  }

  forget(...Names: readonly string[]): Promise<readonly string[]> {
    return this.act("forget-volumes", { Names });
  }

  async run(seconds = 10): Promise<void> {
    for (let ms = 0; ms < seconds * 1_000; ms += STEP_MS) {
      this.onStep();
      for (const [id, agent] of this.#agents) {
        await this.store.update((tx) => this.#exchange(tx, id as NodeId, agent));
      }
      await this.clock.advance(STEP_MS);
    }
  }

  #exchange(tx: WriteTx, nodeId: NodeId, { worker, reports, ignoresChecks }: Agent): void {
    if (tx.get("node", nodeId)?.status.state !== "ready") return;
    applyStatuses(tx, { nodeId, updates: reports.splice(0) }, this.clock.now());
    const assigned = tx
      .by("task", "node", nodeId)
      .filter(({ status }) => compareTaskStates(status.state, "assigned") >= 0);
    const tasks = assigned.map(({ volumes = [], ...task }) => ({
      task: ignoresChecks ? task : { ...task, volumes },
      specRevision: specRevisionId(task.serviceId, task.specVersion),
    }));
    const specs = tasks.flatMap(({ specRevision }) => tx.get("specRevision", specRevision) ?? []);
    const removed = { removedTasks: [], removedSpecs: [], removedSecrets: [], removedConfigs: [] };
    worker.apply({ complete: true, tasks, specs, secrets: [], configs: [], ...removed });
  }

  tasks(name: string): readonly Task[] {
    const all = this.store.view((tx) => [...tx.all("task")]);
    return all
      .filter(({ serviceName }) => serviceName === name)
      .sort((a, b) => a.slot - b.slot || a.meta.createdMs - b.meta.createdMs);
  }

  /** The nodes where containers of the service run, whatever the managers know. */
  nodesOf(name: string): readonly string[] {
    return [...this.#agents].flatMap(([id, { machine }]) =>
      machine.running.filter((service) => service === name).map(() => id),
    );
  }

  /** The node of the service's only container. */
  nodeOf(name: string): string {
    const nodes = this.nodesOf(name);
    if (nodes.length !== 1) throw new Error(`${name} runs on [${nodes}]: ${this.reasonOf(name)}`);
    return nodes[0] as string;
  }

  /** What `service ps` shows as the error of the newest task. */
  reasonOf(name: string): string {
    return this.tasks(name).findLast(isWanted)?.status.err ?? "";
  }

  /** As `skep volume ls`. */
  list(): readonly VolumeReport[] {
    return this.store.view((tx) => {
      const view = VolumeView.of(tx);
      return reportVolumes(view, [...view.names(), ...view.backups.keys()]);
    });
  }

  /** The stored homes' nodes, by volume. */
  homes(): Readonly<Record<string, string>> {
    const homes = this.store.view((tx) => [...tx.all("volumeHome")]);
    return Object.fromEntries(homes.map(({ id, nodeId }) => [id, nodeId]));
  }
}
