/**
 * Plays each program under each load on virtual time, through the nodes' real samplers and the
 * leader's real duties. The cluster is sometimes full, while a database crashes, is updated or
 * reboots. The seed chooses the programs' starts, the loads' sizes, and the times of all faults.
 */
import { SignalsLoop } from "../../../agent/features/autoscale/signals-loop.ts";
import { ownMemoryOf } from "../../../agent/runtime/usage/cgroup.ts";
import { AUTOSCALE } from "../../../manager/features/autoscale/feature.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { SIGNALS_TOPIC } from "../../../shared/features/autoscale/signals-topic.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { type Rng, seededRng } from "../../../shared/util/rng.ts";
import { HandTopics } from "../../lib/hand-topics.ts";
import { node } from "../../lib/objects.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";
import {
  between,
  END_S,
  FULL_CORES,
  LOADS,
  MIB,
  PROGRAMS,
  type Program,
  TARGET_CORES,
} from "./programs.ts";

const NODES = ["a", "b", "c"];
/** The cluster is full only before this time. */
const ROOMY_FROM_S = 400;
const reserving = (mib: number) => ({ Resources: { Reservations: { MemoryBytes: mib * MIB } } });

export interface Outcome {
  readonly program: string;
  readonly load: string;
  readonly loadAt: (second: number) => number;
  /** For each second: the replicas that the load needs, the count, and the tasks that serve. */
  readonly seconds: { need: number; count: number; serving: number }[];
  /** How many tasks were stopped during a job, although an idle one ran on their node. */
  lostJobs: number;
}

interface Played extends Outcome {
  readonly name: string;
  readonly model: Program;
  busy: readonly Task[];
}

class DemandCluster extends OrderCluster {
  readonly played: Played[] = [];
  readonly #rng: Rng;
  readonly #end = new AbortController();
  readonly #samples = new Map<string, { task: Task; cpuSeconds: number; networkRxBytes: number }>();
  readonly #samplers = new Map(NODES.map((id) => [id, this.#startSampler(id)]));
  #topics = new HandTopics();

  constructor(rng: Rng) {
    super();
    this.#rng = rng;
  }

  protected override startMore(ports, signal): void {
    this.#topics = new HandTopics();
    AUTOSCALE.actingDuty({ ...ports, views: this.views, topics: this.#topics.leader }, signal);
  }

  end(): void {
    this.stop();
    this.#end.abort();
  }

  #startSampler(nodeId: string): SignalsLoop {
    const samples = this.#samples;
    const worker = {
      running: () => [...samples].flatMap(([id, { task }]) => (task.nodeId === nodeId ? id : [])),
      described: (id) => samples.get(id),
    };
    const runtime = { usage: async (ids) => ids.map((id) => samples.get(id)) };
    const { clock } = this;
    const ports = { runtime, worker, clock, logger: silentLogger, signal: this.#end.signal };
    return new SignalsLoop(ports, (key, report) => {
      const { reports } = this.#topics.of(SIGNALS_TOPIC);
      const rows = reports.get(nodeId) ?? new Map();
      if (report === undefined) rows.delete(key);
      else rows.set(key, SIGNALS_TOPIC.parseReport(report, key));
      reports.set(nodeId, rows);
    });
  }

  async add(program: string, load: string): Promise<void> {
    const name = `${program}-${load}`.replace(" ", "-");
    const [model, loadAt] = [PROGRAMS[program](this.#rng), LOADS[load](this.#rng)];
    const Labels = { "skep.scale": "1..12", "skep.scale.window": "60s", ...model.labels };
    const ContainerSpec = model.servesEarly && { Healthcheck: { Test: ["CMD", "true"] } };
    const TaskTemplate = { ...reserving(128), ContainerSpec };
    await this.send(member(name, 1, "serve", { Labels, TaskTemplate }));
    this.played.push({ name, program, load, model, loadAt, seconds: [], lostJobs: 0, busy: [] });
  }

  async play(second: number): Promise<void> {
    const before = new Map(this.#samples);
    this.#samples.clear();
    for (const played of this.played) this.#work(played, second, before);
    await this.run(0.5);
    // The samplers' seconds begin here, so that each has one of the programs' seconds.
    const { orders } = this.#topics.of(SIGNALS_TOPIC);
    for (const [id, sampler] of this.#samplers) sampler.follow(orders?.get(id) ?? new Map());
    await this.run(0.5);
  }

  #work(played: Played, second: number, before): void {
    const { name, model } = played;
    const running = this.running(name);
    const ageOf = (task: Task): number => (this.clock.now() - task.status.timestampMs) / 1_000;
    const serving = running.filter((task) => model.servesEarly || ageOf(task) >= model.startS);
    const load = model.hasJobs ? Math.round(played.loadAt(second)) : played.loadAt(second);
    if (model.hasJobs) this.#handOutJobs(played, serving, load);
    for (const task of running) {
      const hasJob = played.busy.some(({ id }) => id === task.id);
      const even = serving.includes(task) ? Math.min(1, load / serving.length) : 0;
      const share = FULL_CORES * (model.hasJobs ? Number(hasJob) : even);
      const { cpuSeconds = 0, networkRxBytes = 0 } = before.get(task.id) ?? {};
      const stat = model.memory?.(share, ageOf(task)) ?? {};
      this.#samples.set(task.id, {
        task,
        taskId: task.id,
        cpuSeconds: cpuSeconds + share + (ageOf(task) < model.startS ? FULL_CORES : 0.002),
        networkRxBytes: networkRxBytes + (share > 0 && !model.hasJobs ? 9_000 : 0),
        memoryBytes: Object.values(stat).reduce((sum, bytes) => sum + bytes, 0),
        ownMemoryBytes: ownMemoryOf((entry) => stat[entry]),
      });
    }
    const need = Math.max(1, Math.ceil((load * FULL_CORES) / TARGET_CORES));
    const count = wantedReplicas(this.service(name));
    played.seconds.push({ need, count, serving: serving.length });
  }

  #handOutJobs(played: Played, serving: readonly Task[], jobs: number): void {
    const isAmong = (tasks: readonly Task[], { id }: Task) => tasks.some((one) => one.id === id);
    const idle = serving.filter((task) => !isAmong(played.busy, task));
    const isRemoved = ({ id }: Task): boolean =>
      (this.store.view((tx) => tx.get("task", id))?.desiredState ?? "remove") === "remove";
    const stopped = played.busy.filter(isRemoved);
    played.lostJobs += stopped.filter(({ nodeId }) =>
      idle.some((one) => one.nodeId === nodeId),
    ).length;
    const busy = played.busy.filter((task) => isAmong(serving, task));
    const draw = (tasks: Task[]) => tasks.splice(between(this.#rng, 0, tasks.length - 1), 1);
    while (busy.length > jobs) draw(busy);
    while (busy.length < jobs && idle.length > 0) busy.push(...draw(idle));
    played.busy = busy;
  }
}

function database(version: number) {
  const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
  const TaskTemplate = { ...reserving(1_024), ContainerSpec: { Mounts } };
  return member("db", version, "serve", { TaskTemplate });
}

/** These tasks take all room that is left, and some of them wait for more. */
function batch(Replicas: number) {
  return member("batch", 1, "serve", {
    TaskTemplate: reserving(128),
    Mode: { Replicated: { Replicas } },
  });
}

/** Each fault is a list of steps, which come five seconds apart. */
function faultsOf(cluster: DemandCluster, home: string) {
  return [
    [() => cluster.crash(cluster.running("db")[0])],
    [() => cluster.send(database(cluster.service("db").specVersion + 1))],
    [
      () => cluster.setAvailability(home, "drain"),
      () => cluster.failOver(),
      () => cluster.setAvailability(home, "active"),
    ],
  ];
}

/** @returns also the longest time for which the database did not run */
export async function playDemand(seed: number) {
  const rng = seededRng(seed);
  const cluster = new DemandCluster(rng);
  const nodes = NODES.map((id) => node(id, { memoryBytes: 4_096 * MIB }));
  await cluster.found(nodes, { waitsForVolumes: true });
  cluster.failOver();
  await cluster.send(database(1));
  await cluster.run(6);
  for (const program of Object.keys(PROGRAMS)) {
    for (const load of Object.keys(LOADS)) await cluster.add(program, load);
  }
  const events = new Map<number, () => unknown>([[ROOMY_FROM_S, () => cluster.send(batch(0))]]);
  let atS = between(rng, 200, 260);
  events.set(atS, () => cluster.send(batch(96)));
  for (const steps of faultsOf(cluster, cluster.running("db")[0].nodeId)) {
    atS += between(rng, 25, 40);
    for (const [at, step] of steps.entries()) events.set(atS + 5 * at, step);
  }
  let [downS, longestDownS] = [0, 0];
  for (let second = 0; second < END_S; second++) {
    await events.get(second)?.();
    await cluster.play(second);
    downS = cluster.running("db").length > 0 ? 0 : downS + 1;
    longestDownS = Math.max(longestDownS, downS);
  }
  cluster.end();
  return { outcomes: cluster.played as readonly Outcome[], longestDownS };
}

export function costOf({ seconds }: Pick<Outcome, "seconds">) {
  return {
    replicaSecondsBeyond: seconds.reduce(
      (sum, { count, need }) => sum + Math.max(0, count - need),
      0,
    ),
    secondsBelow: seconds.filter(({ serving, need }) => serving < need).length,
  };
}
