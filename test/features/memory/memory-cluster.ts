/** The managers' real duties and the agents' real meters on virtual time, with modelled machines. */
import { MemoryMeter } from "../../../agent/stats/memory/memory-meter.ts";
import { startDeciding } from "../../../manager/duties/deciding-duties.ts";
import { MEMORY } from "../../../manager/features/memory/feature.ts";
import { SURVEY } from "../../../manager/features/memory/survey.ts";
import { indispensableIn, tiesIn } from "../../../manager/features/plan/indispensable.ts";
import { PlannedCluster } from "../../../manager/features/plan/planned-cluster-driver.ts";
import { shortagesIn } from "../../../manager/features/plan/shortage.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { MEMORY_TOPIC } from "../../../shared/domain/memory/memory-topic.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { HandTopics } from "../../lib/hand-topics.ts";
import { ModelCluster } from "../../lib/model-cluster.ts";
import { node } from "../../lib/objects.ts";

export const MIB = 2 ** 20;
const MEMBERS = [1, 2, 3].map((raftId) => ({ nodeId: `m${raftId}`, raftId, reachable: true }));

export function app(Replicas: number, TaskTemplate = {}, more = {}) {
  const template = { ContainerSpec: { Image: "app" }, ...TaskTemplate };
  return { Mode: { Replicated: { Replicas } }, TaskTemplate: template, ...more };
}

export const on = (id: string) => ({ Placement: { Constraints: [`node.id==${id}`] } });

interface Machine {
  readonly totalMib: number;
  otherMib: number;
  readonly nodes: string[];
}

export class MemoryCluster extends ModelCluster {
  override schedules = false;
  /** What a task of each service uses, in MiB. A service that is missing is never measured. */
  readonly uses = new Map<string, number | ((task, ageMs: number) => number)>();
  readonly machines = new Map<string, Machine>();
  /** The most that each node's machine has had in use, as a share of its size. */
  readonly peaks = new Map<string, number>();
  readonly #meters = new Map<string, MemoryMeter>();
  #topics = new HandTopics();

  /** @param sizes of the nodes a, b, c and so on, in MiB */
  static async of(...sizes: readonly number[]): Promise<MemoryCluster> {
    const cluster = new MemoryCluster();
    await cluster.found([], { waitsForVolumes: true });
    for (const [at, size] of sizes.entries()) await cluster.addMachine(size, "abcdefgh"[at]);
    await cluster.start();
    return cluster;
  }

  async addMachine(totalMib: number, ...nodes: string[]): Promise<void> {
    const machine = { totalMib, otherMib: 0, nodes };
    for (const id of nodes) {
      this.machines.set(id, machine);
      this.#meters.set(id, new MemoryMeter(nodes[0].charCodeAt(0).toString(16).padEnd(16, "0")));
      await this.store.update((tx) => tx.create("node", node(id, { memoryBytes: totalMib * MIB })));
    }
  }

  override async failOver(): Promise<void> {
    const { ports, signal } = this.newTerm();
    this.#topics = new HandTopics();
    startDeciding({ ...ports, features: FEATURES, views: this.views }, signal);
    MEMORY.actingDuty({ ...ports, topics: this.#topics.leader, views: this.views }, signal);
    await this.clock.advance(0);
  }

  async add(name: string, mib, spec = app(1)): Promise<void> {
    if (mib !== undefined) this.uses.set(name, mib);
    await this.createService(name, { ...spec, Name: name });
  }

  scale(name: string, Replicas: number): Promise<void> {
    return this.changeService(name, (spec) => ({ ...spec, Mode: { Replicated: { Replicas } } }));
  }

  async pass(seconds: number, stepMs = 1_000): Promise<void> {
    for (let ms = 0; ms < seconds * 1_000; ms += stepMs) {
      await this.step(stepMs);
      for (const id of this.#meters.keys()) this.#report(id);
    }
  }

  /** The node returns from a power cut, which has ended its tasks. */
  async boot(id: string): Promise<void> {
    await this.nodeReturns(id);
    await this.end((task) => task.nodeId === id);
  }

  async end(isMeant, more = {}): Promise<void> {
    const status = { state: "failed", timestampMs: this.clock.now(), message: "ended", ...more };
    await this.store.update((tx) => {
      for (const task of [...tx.all("task")].filter((one) => isOnNode(one) && isMeant(one)))
        tx.update("task", { ...task, status });
    });
  }

  #isUp(id: string): boolean {
    return this.store.view((tx) => tx.get("node", id)?.status.state === "ready");
  }

  samplesOn(id: string) {
    const tasks = this.#isUp(id) ? this.store.view((tx) => tx.by("task", "node", id)) : [];
    return tasks.flatMap((task) => {
      const use = this.uses.get(task.serviceId);
      if (task.status.state !== "running" || use === undefined) return [];
      const ageMs = this.clock.now() - task.status.timestampMs;
      const bytes = Math.round(MIB * (typeof use === "number" ? use : use(task, ageMs)));
      return { id: task.id, bytes, ageMs };
    });
  }

  usedMib(id: string): number {
    const { nodes, otherMib } = this.machines.get(id);
    const samples = nodes.flatMap((one) => this.samplesOn(one));
    return samples.reduce((sum, { bytes }) => sum + bytes / MIB, otherMib);
  }

  #report(id: string): void {
    if (!this.#isUp(id)) return;
    const [{ totalMib }, usedMib] = [this.machines.get(id), this.usedMib(id)];
    this.peaks.set(id, Math.max(usedMib / totalMib, this.peaks.get(id) ?? 0));
    const availableBytes = Math.round(Math.max(0, totalMib - usedMib) * MIB);
    const memory = { totalBytes: totalMib * MIB, availableBytes };
    const rows = [...this.#meters.get(id).update(memory, this.samplesOn(id), this.clock.now())];
    const parsed = rows.flatMap(([key, row]) =>
      row ? [[key, MEMORY_TOPIC.parseReport(row, key)]] : [],
    );
    const topic = this.#topics.of(MEMORY_TOPIC);
    if (JSON.stringify([...(topic.reports.get(id) ?? [])]) === JSON.stringify(parsed)) return;
    topic.reports.set(id, new Map(parsed));
    topic.onChange(id);
  }

  /** The nodes of the service's running tasks, like "aab". */
  nodesOf(name: string): string {
    const running = this.tasks(name).filter(({ status }) => status.state === "running");
    const ids = running.map(({ nodeId }) => nodeId).filter((id) => this.#isUp(id));
    return ids.sort().join("");
  }

  /** The errors of the service's tasks that have no node. */
  waiting(name: string): readonly string[] {
    const pending = this.tasks(name).filter((task) => isWanted(task) && task.nodeId === "");
    return pending.map(({ status }) => status.err);
  }

  /** The stored sizes of the service's versions, in MiB. */
  sizesOf(name: string): readonly number[] {
    const sizes = this.store.view((tx) => tx.get("serviceMemory", name)?.sizes ?? []);
    return sizes.map(({ bytes }) => bytes / MIB);
  }

  get survey() {
    return this.views.read(SURVEY).last;
  }

  /** The line `Failover:`. */
  failover() {
    const now = this.clock.now();
    return this.store.view((tx) =>
      indispensableIn([tx, "it"], tiesIn(tx, now), MEMBERS, [], shortagesIn(tx, now)),
    );
  }

  /** As `skep status --without`. */
  async without(id: string) {
    const image = this.store.image();
    const origin = { now: this.clock.now(), index: image.index, raftId: 1, nodeId: "m1" };
    const chunks = ReadableStream.from(image.chunks());
    const whole = { ...origin, members: MEMBERS, hostNetworks: [] };
    const plan = await PlannedCluster.open(whole, chunks, FEATURES);
    const { value } = await plan.ask({ kind: "loss", caller: SKEPD, node: id, addresses: [] });
    plan.close();
    return value;
  }

  /** The feature's problems and notices, without their grace periods. */
  findings() {
    return this.store.view((tx) => {
      const scene = { tx, views: this.views, now: this.clock.now(), hasLasted: () => true };
      const survey = (check) => check(scene);
      return MEMORY.problemChecks.flatMap((check) => check({ ...scene, survey }));
    });
  }
}
