/** An `OrderCluster` with the autoscaler's duty. The node `a` is its only edge. */

import type { DutyPorts } from "../../../manager/api/feature.ts";
import { parseNetworkSpec } from "../../../manager/control/network-rules.ts";
import { createNetwork } from "../../../manager/control/network-writes.ts";
import { describeScale } from "../../../manager/features/autoscale/describe.ts";
import { AUTOSCALE } from "../../../manager/features/autoscale/feature.ts";
import { SCALED_SERVICES } from "../../../manager/features/autoscale/scaled-service.ts";
import { rangeIn } from "../../../manager/features/autoscale/writes.ts";
import { EDGE_REPORTS } from "../../../manager/features/sites/edge-reports.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  type Answer,
  SIGNALS_TOPIC,
  type SignalOrder,
} from "../../../shared/features/autoscale/signals-topic.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { HandTopics } from "../../lib/hand-topics.ts";
import { node } from "../../lib/objects.ts";
import { OrderCluster } from "../../lib/order-cluster.ts";

const NODES = ["a", "b", "c"];

export class ScaleCluster extends OrderCluster {
  /** Each count that the service `web` has had. */
  readonly counts: number[] = [];
  /** These nodes keep their session, and report nothing new. */
  readonly silent = new Set<string>();
  coresOf: (ageMs: number, task: Task) => number = () => 0.01;
  /** The bytes that each task receives in a second. */
  traffic = 9_000;
  answer: Answer = { value: 0 };
  /** The node `a` adds these to its usage. */
  forgedTasks: object = {};
  /** Each node that has no question gives this answer to the others' questions. */
  forgedAnswer: Answer | undefined;
  #topics = new HandTopics();
  #load = { open: 0, held: 0, total: 0 };
  #onEdge = (): void => {};

  static override async start(...specs: readonly ServiceSpec[]): Promise<ScaleCluster> {
    const cluster = new ScaleCluster();
    const labelsOf = (id: string) =>
      id === "a" ? { "skep.edge": "on", zone: "x" } : { zone: "y" };
    await cluster.found(NODES.map((id) => node(id, { labels: labelsOf(id) })));
    const ingress = parseNetworkSpec({ Name: "ingress", Driver: "overlay", Ingress: true });
    await cluster.store.update((tx) => createNetwork(tx, "ingress" as NetworkId, ingress, []));
    cluster.store.watch(
      () => {},
      ({ changes }) => {
        for (const { table, after } of changes) {
          if (table !== "service" || after?.spec.Name !== "s_web") continue;
          if (wantedReplicas(after) !== cluster.counts.at(-1))
            cluster.counts.push(wantedReplicas(after));
        }
      },
    );
    cluster.failOver();
    await cluster.deploy(specs);
    return cluster;
  }

  protected override startMore(ports: DutyPorts, signal: AbortSignal): void {
    const edges = {
      stateOf: (id: string) => (this.silent.has(id) ? undefined : { state: "running" }),
      loadOf: () => new Map(this.silent.has("a") ? [] : [["a", this.#load]]),
      watch: (listener: () => void) => {
        this.#onEdge = listener;
      },
    };
    this.views.publish(EDGE_REPORTS, edges, signal);
    this.#topics = new HandTopics();
    AUTOSCALE.actingDuty?.({ ...ports, views: this.views, topics: this.#topics.leader }, signal);
  }

  get #orders(): ReadonlyMap<string, Rows<SignalOrder>> {
    return this.#topics.of(SIGNALS_TOPIC)?.orders ?? new Map();
  }

  override async run(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      for (const id of NODES.filter((one) => !this.silent.has(one))) this.#reportOf(id);
      await super.run(1);
    }
  }

  #reportOf(nodeId: string): void {
    const { reports } = this.#topics.of(SIGNALS_TOPIC);
    const sent = new Map(reports.get(nodeId));
    reports.set(nodeId, sent);
    const send = (key: string, document: object) =>
      sent.set(key, SIGNALS_TOPIC.parseReport(document, key));
    for (const [owner, rows] of this.#orders) {
      for (const [key, order] of rows) {
        if (order.kind === "question") {
          const answer = owner === nodeId ? this.answer : this.forgedAnswer;
          if (answer !== undefined) send(key, { id: order.id, answer });
        } else if (owner === nodeId) {
          const own = this.running("web").filter((task) => task.nodeId === nodeId);
          const usage = own.map((task) => [
            task.id,
            [this.coresOf(this.clock.now() - task.status.timestampMs, task), 0, this.traffic],
          ]);
          send(key, {
            tasks: { ...Object.fromEntries(usage), ...(nodeId === "a" && this.forgedTasks) },
          });
        }
      }
    }
  }

  setLoad(load: { open: number; held: number; total: number }): void {
    this.#load = load;
    this.#onEdge();
  }

  /** Lists the nodes that must ask a server, each with its order. */
  questions() {
    return [...this.#orders].flatMap(([nodeId, rows]) =>
      [...rows.values()].filter(({ kind }) => kind === "question").map((order) => [nodeId, order]),
    );
  }

  report() {
    const service = this.service("web");
    const scaled = this.views.read(SCALED_SERVICES)?.get(service.id);
    return this.store.view((tx) => describeScale(tx, service, rangeIn(service), scaled));
  }
}
