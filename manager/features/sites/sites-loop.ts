/** Sends the edges their orders, and publishes what they report. */

import type { Rows } from "../../../shared/domain/topic.ts";
import type { RequestTotals } from "../../../shared/features/live/activity.ts";
import {
  EDGE_KEY,
  type EdgeReport,
  type LoadReport,
  loadKey,
  SITES_TOPIC,
  type SitesOrder,
  type SitesReport,
  tasksKey,
} from "../../../shared/features/sites/sites-topic.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { REQUEST_VERDICTS } from "../../orchestrator/request-verdict.ts";
import { runDuty } from "../../store/duty.ts";
import { sitesIn } from "../../store/sites.ts";
import type { ReadTx } from "../../store/types.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { EDGE_REPORTS, type EdgeReports } from "./edge-reports.ts";
import { RequestCounter } from "./request-counter.ts";
import { SiteTable } from "./site-table.ts";
import { ANSWER_BOOK, AnswerBook } from "./trial/answer-book.ts";

/** A client's request waits this long at most for an edge's first report. */
const FIRST_REPORT_MS = 3_000;

export function startSites(ports: ActingPorts, signal: AbortSignal): void {
  const table = new SiteTable();
  const edges = new Edges(ports);
  ports.views.publish(EDGE_REPORTS, edges, signal);
  const book = new AnswerBook();
  ports.views.publish(ANSWER_BOOK, book, signal);
  ports.views.publish(REQUEST_VERDICTS, book, signal);
  edges.watch((nodeId) => ports.store.view((tx) => edges.tellBook(tx, book, nodeId)), signal);
  runDuty(ports, signal, {
    load: (tx) => {
      table.load(tx);
      for (const { id } of sitesIn(tx)) book.follow(tx, id);
    },
    apply: (change) => {
      if (change.table === "service")
        ports.store.view((tx) => book.follow(tx, (change.after ?? change.before).id));
      return table.apply(change);
    },
    plan: (tx) => table.plan(tx, ports.clock.now()),
    execute: async ({ orders, wakeAt }) => {
      if (orders !== undefined) edges.order(orders);
      return wakeAt;
    },
    failure: "cannot send the edges their routes yet",
    neededBy: "cluster",
  });
}

class Edges implements EdgeReports {
  readonly #clock: Clock;
  readonly #topic: LeaderTopic<SitesOrder, SitesReport>;
  readonly #listeners = new Set<(nodeId: NodeId) => void>();
  /** Holds the nodes that have orders, with the time of their first ones. */
  #since = new Map<NodeId, Instant>();
  /** All edges get the same rows. */
  #rows: Rows<SitesOrder> | undefined;
  readonly #requests = new RequestCounter();

  constructor({ clock, topics }: ActingPorts) {
    this.#clock = clock;
    this.#topic = topics.open(SITES_TOPIC, (nodeId) => {
      if (this.#since.has(nodeId)) this.#tell(nodeId);
    });
  }

  order(orders: ReadonlyMap<NodeId, Rows<SitesOrder>>): void {
    const [before, now] = [this.#since, this.#clock.now()];
    this.#since = new Map([...orders.keys()].map((id) => [id, before.get(id) ?? now]));
    [this.#rows] = orders.values();
    this.#topic.order(orders);
    for (const id of before.keys()) if (!orders.has(id)) this.#tell(id);
  }

  stateOf(nodeId: NodeId): EdgeReport | undefined {
    const report = this.#since.has(nodeId)
      ? this.#topic.reportsOf(nodeId)?.get(EDGE_KEY)
      : undefined;
    return report?.kind === "edge" ? report : undefined;
  }

  readyTasksOf(serviceId: ServiceId): ReadonlyMap<NodeId, readonly TaskId[]> {
    return this.#byEdge(tasksKey(serviceId), (row) =>
      row.kind === "tasks" ? row.ready : undefined,
    );
  }

  loadOf(serviceId: ServiceId): ReadonlyMap<NodeId, LoadReport> {
    return this.#byEdge(loadKey(serviceId), (row) => (row.kind === "load" ? row : undefined));
  }

  tellBook(tx: ReadTx, book: AnswerBook, nodeId: NodeId): void {
    const rows = this.#since.has(nodeId) ? this.#topic.reportsOf(nodeId) : undefined;
    const now = this.#clock.now();
    for (const order of this.#rows?.values() ?? []) {
      if (order.kind === "settings") continue;
      const row = rows?.get(tasksKey(order.id));
      book.note(tx, order, nodeId, row?.kind === "tasks" ? row : undefined, now);
    }
  }

  countRequests(): RequestTotals | undefined {
    if (this.#rows === undefined) return undefined;
    const sites = [...this.#rows.values()].flatMap((row) =>
      row.kind === "settings" ? [] : row.id,
    );
    const edges = new Map([...this.#since.keys()].map((id) => [id, this.#topic.reportsOf(id)]));
    return this.#requests.count(sites, edges, this.#clock.now());
  }

  watch(listener: (nodeId: NodeId) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#listeners.add(listener);
    signal.addEventListener("abort", () => this.#listeners.delete(listener), { once: true });
  }

  async awaitNewEdges(signal: AbortSignal): Promise<boolean> {
    const isNew = ([id, since]: readonly [NodeId, Instant]): boolean =>
      this.#clock.now() < since + FIRST_REPORT_MS &&
      this.#topic.reportsOf(id) !== undefined &&
      (this.stateOf(id)?.state ?? "starting") === "starting";
    if (![...this.#since].some(isNew)) return false;
    const reported = new AbortController();
    this.watch(() => {
      if (![...this.#since].some(isNew)) reported.abort();
    }, reported.signal);
    abortWith(reported, [signal]);
    await sleep(this.#clock, FIRST_REPORT_MS, reported.signal);
    reported.abort();
    return true;
  }

  #byEdge<Value>(key: string, read: (row: SitesReport) => Value | undefined): Map<NodeId, Value> {
    const values = new Map<NodeId, Value>();
    for (const id of this.#since.keys()) {
      const row = this.#topic.reportsOf(id)?.get(key);
      const value = row && read(row);
      if (value !== undefined) values.set(id, value);
    }
    return values;
  }

  #tell(nodeId: NodeId): void {
    for (const listener of this.#listeners) listener(nodeId);
  }
}
