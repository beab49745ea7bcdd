/** A VolumeCluster whose volumes have content and can move. It checks each write as it happens. */

import { expect } from "vitest";
import { TaskRejected } from "../../agent/runtime/runtime.ts";
import { followNeeds } from "../../agent/task-needs/needs-loop.ts";
import { parseAction } from "../../manager/api/action.ts";
import type { DutyPorts } from "../../manager/api/feature.ts";
import { VOLUME_COPIES } from "../../manager/features/volume-copies/feature.ts";
import { ensureMove } from "../../manager/features/volume-moves/begin.ts";
import { VOLUME_MOVES } from "../../manager/features/volume-moves/feature.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { newMeta } from "../../manager/store/new-meta.ts";
import { DutyViews } from "../../manager/topics/duty-views.ts";
import { jsonBytes, utf8Bytes } from "../../shared/domain/api/json-bytes.ts";
import { TASK_NEEDS } from "../../shared/domain/needs-topic.ts";
import type { MoveStep, VolumeMove } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Rows } from "../../shared/domain/topic.ts";
import { COPIES } from "../../shared/features/volume-copies/copies-topic.ts";
import type { MoveReport } from "../../shared/features/volume-moves/move-report.ts";
import { TRANSFERS } from "../../shared/features/volume-moves/transfer-topic.ts";
import { type NodeId, newId, type SecretId } from "../../shared/util/ids.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandTopics } from "./hand-topics.ts";
import { ModelDisk } from "./model-disk.ts";
import { newReview } from "./review.ts";
import { VolumeCluster } from "./volume-cluster.ts";

interface ModelAgent {
  readonly disk: ModelDisk;
  /** Takes the orders of TASK_NEEDS, and returns the reports. */
  readonly meet: (orders: Rows<object>) => Rows<object>;
}

export class MoveCluster extends VolumeCluster {
  /** Each broken promise: a write to an outdated copy, or a volume in use on two nodes. */
  readonly wrong: string[] = [];
  /** How many writes each volume should have. */
  readonly acknowledged = new Map<string, number>();
  readonly #models = new Map<string, ModelAgent>();
  readonly #ids = seededRng(11);
  #topics = new HandTopics();
  protected leaderViews = new DutyViews();

  /** Runs the services on the node a. */
  static async withServices(
    services: Readonly<Record<string, ServiceSpec>>,
    policy?: "anywhere",
  ): Promise<MoveCluster> {
    const cluster = await MoveCluster.start(policy);
    for (const id of ["b", "c"]) await cluster.setAvailability(id, "pause");
    for (const [name, spec] of Object.entries(services)) await cluster.create(name, spec);
    await cluster.run(4);
    for (const id of ["b", "c"]) await cluster.setAvailability(id, "active");
    return cluster;
  }

  async add(name: string, spec: ServiceSpec): Promise<void> {
    await this.create(name, spec);
    await this.run(4);
  }

  /** Expects that `db` runs with `data` on the node a, and that b has nothing left of the move. */
  async expectUndone(error: string): Promise<void> {
    await this.run(8);
    expect(this.moves().at(-1)).toMatchObject({
      step: "failed",
      error: expect.stringContaining(error),
    });
    expect([this.nodeOf("db"), this.homes()["data"]]).toEqual(["a", "a"]);
    expect([this.disk("b").contentOf("data"), this.disk("b").staged.size]).toEqual([undefined, 0]);
  }

  protected override startMore(ports: DutyPorts, signal: AbortSignal): void {
    this.#topics = new HandTopics();
    this.leaderViews = new DutyViews();
    const acting = { ...ports, topics: this.#topics.leader, views: this.leaderViews };
    for (const { actingDuty } of [VOLUME_MOVES, VOLUME_COPIES]) actingDuty?.(acting, signal);
  }

  disk(id: string): ModelDisk {
    return this.#model(id).disk;
  }

  #model(id: string): ModelAgent {
    const known = this.#models.get(id);
    if (known !== undefined) return known;
    const machine = this.machine(id);
    const peers = (): ModelDisk[] =>
      this.#ready()
        .filter((one) => one !== id)
        .map((one) => this.disk(one));
    const isInUse = (volume: string): boolean => machine.volumesInUse().includes(volume);
    const reports = new Map<string, object>();
    let onNeeds: (orders: Rows<object>) => void = () => {};
    const follow = (_topic: unknown, onOrders: typeof onNeeds): object => {
      onNeeds = onOrders;
      return {
        report: (key: string, row?: object) => (row ? reports.set(key, row) : reports.delete(key)),
      };
    };
    const pull = async (image: string): Promise<void> => {
      if (machine.lacksImages) throw new TaskRejected(`No such image: ${image}`);
    };
    const runtime = { pull, folderIdentity: machine.folderIdentity };
    followNeeds({ topics: { follow }, runtime, clock: this.clock }, new AbortController().signal);
    const meet = (orders: Rows<object>): Rows<object> => {
      onNeeds(orders);
      return new Map(reports);
    };
    const model = { disk: new ModelDisk({ isInUse, peers }, machine.volumes), meet };
    this.#models.set(id, model);
    return model;
  }

  #ready(): readonly string[] {
    const nodes = this.store.view((tx) => [...tx.all("node")]);
    return nodes.filter(({ status }) => status.state === "ready").map(({ id }) => id);
  }

  protected override onStep(): void {
    const ready = this.#ready();
    this.#write(ready);
    const exchange = (
      which: { name: string },
      work: (id: string, orders: Rows<never>) => Rows<object>,
    ): void => {
      const topic = this.#topics.of(which);
      if (topic?.orders === undefined) return;
      topic.reports.clear();
      for (const id of ready) {
        topic.reports.set(id, work(id, (topic.orders.get(id) ?? new Map()) as Rows<never>));
        topic.onChange(id);
      }
    };
    exchange(TASK_NEEDS, (id, orders) => this.#model(id).meet(orders));
    exchange(TRANSFERS, (id, orders) => {
      this.disk(id).take(orders);
      return this.disk(id).work();
    });
    exchange(COPIES, (id, orders) => this.disk(id).answer(orders));
  }

  /** Clients reach only the containers on nodes that are up. */
  #write(ready: readonly string[]): void {
    const users = new Map<string, string>();
    for (const id of ready) {
      for (const volume of new Set(this.machine(id).volumesInUse())) {
        const [content, expected] = [
          this.disk(id).contentOf(volume),
          this.acknowledged.get(volume) ?? 0,
        ];
        if (users.has(volume))
          this.wrong.push(`${volume} is used on ${users.get(volume)} and ${id}`);
        else if (content !== expected)
          this.wrong.push(`${volume} on ${id} has ${content} of ${expected}`);
        users.set(volume, id);
        this.disk(id).write(volume);
        this.acknowledged.set(volume, expected + 1);
      }
    }
  }

  async ask<Answer = MoveReport>(
    action: string,
    subject: string,
    document: object = {},
  ): Promise<Answer> {
    const tables = [VOLUME_MOVES, VOLUME_COPIES].map(({ clusterActions = {} }) => clusterActions);
    const act = parseAction(tables, { action, argumentsJson: jsonBytes(document) });
    const context = { ...this.#context(), subject, views: this.leaderViews, features: FEATURES };
    const { answer } = await this.store.update((tx) =>
      act(tx, context.now, { ...context, review: newReview(context) }),
    );
    return JSON.parse(JSON.stringify(answer));
  }

  #context(): { now: number; newId: () => string } {
    return { now: this.clock.now(), newId: () => newId(this.#ids) };
  }

  move(Name: string, Node: string, DryRun = false): Promise<MoveReport> {
    return this.ask("move-volume", "", { Name, Node, DryRun });
  }

  restore(name: string, nodeId?: string, id = "1a2b3c4d"): Promise<VolumeMove> {
    return this.store.update((tx) => {
      for (const [Name, text] of Object.entries({ repository: "/backups", password: "secret" })) {
        const secret = {
          id: Name as SecretId,
          meta: newMeta(),
          spec: { Name },
          data: utf8Bytes(text),
        };
        if (tx.get("secret", secret.id) === undefined) tx.create("secret", secret);
      }
      const secrets = { repository: "repository", password: "password" };
      const snapshot = { id, takenMs: 1, bytes: 500, secrets };
      const target = nodeId === undefined ? undefined : tx.get("node", nodeId as NodeId);
      return ensureMove(
        tx,
        { name, target, cause: "restore", given: new Map([[name, { snapshot }]]) },
        this.#context(),
      );
    });
  }

  /** Oldest first. */
  moves(): readonly VolumeMove[] {
    const all = this.store.view((tx) => [...tx.all("volumeMove")]);
    return all.sort((a, b) => a.meta.createdMs - b.meta.createdMs);
  }

  /** Runs until the newest move is in this step. */
  async runTo(step: MoveStep): Promise<void> {
    for (let turn = 0; this.moves().at(-1)?.step !== step; turn++) {
      if (turn > 200) throw new Error(`no move gets to ${step}: ${JSON.stringify(this.moves())}`);
      await this.run(0.5);
    }
  }
}
