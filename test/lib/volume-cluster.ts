/** The managers' deciding duties and the agents' task loops on virtual time, without a network. */

import { TaskWorker } from "../../agent/task/worker-loop.ts";
import { parseAction } from "../../manager/api/action.ts";
import { settleMountsOf } from "../../manager/control/mount-writes.ts";
import { removeNode } from "../../manager/control/node-writes.ts";
import { checkService } from "../../manager/control/service-checks.ts";
import { applyStatuses, type ReportedStatus } from "../../manager/dispatcher/statuses.ts";
import { VOLUMES } from "../../manager/features/volumes/feature.ts";
import { reportVolumes } from "../../manager/features/volumes/report.ts";
import { changedService, newService } from "../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { eventsOf } from "../../manager/telemetry/swarm-event.ts";
import { VolumeView } from "../../manager/volumes/volume-view.ts";
import type { Guard } from "../../shared/domain/api/findings.ts";
import type { VolumeReport } from "../../shared/domain/api/volume-report.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates, isWanted } from "../../shared/domain/task-state.ts";
import { type NodeId, newId, type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { type NodeOptions, node } from "./objects.ts";
import { reviewed } from "./review.ts";
import { bySlotAndAge, STEP_MS, VirtualCluster } from "./virtual-cluster.ts";
import { VolumeMachine } from "./volume-machine.ts";

interface Agent {
  readonly machine: VolumeMachine;
  readonly worker: TaskWorker;
  readonly reports: ReportedStatus[];
  /** As an agent of 0.2.0. */
  ignoresChecks: boolean;
}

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

export class VolumeCluster extends VirtualCluster {
  /** The attributes of `docker events --filter type=volume`. */
  readonly events: Readonly<Record<string, string>>[] = [];
  /** `create` and `update` accept what is guarded. Undefined plays the docker CLI, which can't. */
  guard: Guard | undefined = "accept";
  /** False stores a change as a release would have that lacked a rule. */
  isJudged = true;
  readonly #agents = new Map<string, Agent>();

  /** Has the nodes a, b and c. */
  static async start<Cluster extends VolumeCluster>(
    this: new () => Cluster,
    policy: "home" | "anywhere" = "home",
  ): Promise<Cluster> {
    const cluster = new this();
    const { store, events } = cluster;
    await cluster.found([], policy === "home" ? { waitsForVolumes: true } : {});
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

  /** Puts the written service through the check of mounts and the rules. Returns the warnings. */
  #settle(tx, id, before) {
    if (!this.isJudged) return [];
    const context = { ...this.context, guard: this.guard };
    return reviewed(tx, context, (own) => settleMountsOf(tx, id, before, own));
  }

  /** Lets a subclass's agents work before each step of the clock. */
  protected onStep(): void {}

  async addNode(id: string, options: NodeOptions = {}): Promise<void> {
    const machine = new VolumeMachine(this.clock);
    const worker = new TaskWorker({
      nodeId: id as NodeId,
      node: { hostname: `host-${id}`, os: "linux", architecture: "x86_64" },
      runtime: machine,
      clock: this.clock,
      rng: this.rng,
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

  async removeNode(id: string): Promise<void> {
    const raft = { members: [], canRemove: () => true };
    await this.store.update((tx) => removeNode(tx, id as NodeId, true, this.clock.now(), raft));
  }

  /** Resolves with the warnings. */
  create(Name: string, given: ServiceSpec): Promise<readonly string[]> {
    const spec = { ...given, Name };
    const write = newService(newId<ServiceId>(this.rng), spec, undefined, this.clock.now());
    return this.store.update((tx) => {
      const warnings = checkService(tx, spec, undefined, FEATURES, this.clock.now());
      tx.create("service", write.service);
      tx.create("specRevision", write.revision);
      const ofMounts = this.#settle(tx, write.service.id, undefined);
      return [...warnings, ...ofMounts];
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
      const warnings = checkService(tx, spec, service, FEATURES, this.clock.now());
      const ofMounts = this.#settle(tx, service.id, service);
      return [...warnings, ...ofMounts];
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
    return await this.store.update((tx) =>
      reviewed(tx, this.context, (own) => act(tx, own.now, own)),
    );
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
    return all.filter(({ serviceName }) => serviceName === name).sort(bySlotAndAge);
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
      const rows = reportVolumes(view, [...view.names(), ...view.backups.keys()]);
      return JSON.parse(JSON.stringify(rows));
    });
  }

  /** The stored homes' nodes, by volume. */
  homes(): Readonly<Record<string, string>> {
    const homes = this.store.view((tx) => [...tx.all("volumeHome")]);
    return Object.fromEntries(homes.map(({ id, nodeId }) => [id, nodeId]));
  }
}
