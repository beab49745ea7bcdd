/** Collects and renders one manager's metrics. */

import { ProcessMetrics } from "../../../shared/node/metrics/process-metrics.ts";
import { renderFamilies } from "../../../shared/node/metrics/render.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import {
  counter,
  gauge,
  histogram,
  type MetricFamily,
  type Sample,
} from "../../../shared/util/metrics.ts";
import type { FeatureMetrics, ManagerFeature } from "../../api/feature.ts";
import { comparisonFamilies } from "../../consistency/comparison-metrics.ts";
import type { LastComparison } from "../../consistency/messages.ts";
import type { Consensus } from "../../raft/consensus.ts";
import { BUCKET_BOUNDS, Histogram } from "../../raft/histogram.ts";
import type { RaftDetails } from "../../raft/options.ts";
import type { SchedulerCounters } from "../../scheduler/scheduler-loop.ts";
import type { ReadTx, Store } from "../../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../../topics/duty-views.ts";
import type { TelemetryState } from "../telemetry-store.ts";
import { ClusterMetrics } from "./cluster-metrics.ts";
import { MeteredStore } from "./metered-store.ts";
import { detailFamilies, distribution, latency, statusFamilies } from "./raft-metrics.ts";

const COUNTED = ["service", "network", "secret", "config"] as const;

export interface ManagerMetricsOptions {
  readonly store: Store;
  readonly consensus: Consensus & { details?: () => RaftDetails };
  readonly features: readonly ManagerFeature[];
  readonly views?: ViewReader;
  readonly telemetry: { state(): TelemetryState };
  readonly now: () => Instant;
  /** Undefined while this manager does not lead. */
  readonly scheduler?: () => SchedulerCounters | undefined;
  readonly sessions?: () => number | undefined;
  readonly openPlans?: () => number;
  readonly comparison?: () => LastComparison | undefined;
  readonly taskStreams?: () => { readonly open: number; readonly opened: number };
}

export class ManagerMetrics {
  /** The rest of the manager must use this store. */
  readonly store: MeteredStore;
  readonly #options: ManagerMetricsOptions;
  readonly #process = new ProcessMetrics("manager");
  readonly #cluster = new ClusterMetrics();
  readonly #features: readonly FeatureMetrics[];
  readonly #schedulingDelay = new Histogram();
  readonly #batches = new Histogram();
  readonly #calls = new Map<string, { count: number; readonly seconds: Histogram }>();

  constructor(options: ManagerMetricsOptions) {
    this.#options = options;
    this.#features = options.features.flatMap(({ metrics }) => metrics?.() ?? []);
    this.store = new MeteredStore(options.store);
  }

  start(signal: AbortSignal): void {
    const { store, now } = this.#options;
    const { subscription } = store.watch(
      (tx) => this.#cluster.load(tx),
      ({ changes, reset }) => {
        if (reset) return store.view((tx) => this.#cluster.load(tx));
        const at = now();
        const leads = this.#leads();
        for (const change of changes) {
          if (leads) for (const one of this.#features) one.record?.(change);
          const delayMs = this.#cluster.apply(change, at);
          if (delayMs === undefined || !leads) continue;
          this.#schedulingDelay.recordMs(delayMs);
          if (change.table !== "task" || change.after === undefined) continue;
          this.#cluster.recordSchedulingDelay(change.after.serviceId, delayMs);
        }
      },
    );
    const stop = (): void => {
      subscription.close();
      this.#process.close();
    };
    signal.addEventListener("abort", stop, { once: true });
  }

  onCommit(elapsedMs: number): void {
    this.#batches.recordMs(elapsedMs);
  }

  onCall(path: string, status: number, elapsedMs: number): void {
    const key = `${path} ${status}`;
    const call = this.#calls.getOrInsertComputed(key, () => ({
      count: 0,
      seconds: new Histogram(),
    }));
    call.count++;
    call.seconds.recordMs(elapsedMs);
  }

  async text(): Promise<string> {
    const { consensus, telemetry, scheduler, sessions, openPlans, taskStreams } = this.#options;
    const details = consensus.details?.();
    const counters = scheduler?.();
    const families: readonly MetricFamily[] = [
      ...this.#options.store.view((tx) => this.#cluster.families(tx, this.#leads())),
      ...this.#objectFamilies(),
      ...this.#featureFamilies(),
      ...statusFamilies(consensus.status()),
      ...(details === undefined ? [] : detailFamilies(details)),
      ...comparisonFamilies(this.#options.comparison?.()),
      ...this.#latencies(),
      ...this.#callFamilies(),
      ...telemetryFamilies(telemetry.state()),
      ...(counters === undefined ? [] : schedulerFamilies(counters)),
      ...(sessions === undefined
        ? []
        : [gauge("skep_dispatcher_sessions", "Agents connected here.", sessions() ?? 0)]),
      ...(openPlans === undefined
        ? []
        : [gauge("skep_open_plans", "Copies of the cluster for `skep plan`.", openPlans())]),
      ...(taskStreams === undefined ? [] : streamFamilies(taskStreams())),
    ];
    return (await renderFamilies(families)) + (await this.#process.text());
  }

  #leads(): boolean {
    return this.#options.consensus.leadership() !== undefined;
  }

  #objectFamilies(): readonly MetricFamily[] {
    return this.#options.store.view((tx) =>
      COUNTED.map((table) =>
        gauge(
          `swarm_manager_${table}s_total`,
          `Number of ${table}s in the cluster.`,
          countOf(tx, table),
        ),
      ),
    );
  }

  #featureFamilies(): readonly MetricFamily[] {
    const { store, now, views = NO_VIEWS } = this.#options;
    return store.view((tx) =>
      this.#features.flatMap((one) => one.families(tx, this.#leads(), now(), views)),
    );
  }

  #latencies(): readonly MetricFamily[] {
    const rows: readonly [string, string, Histogram][] = [
      [
        "swarm_dispatcher_scheduling_delay_seconds",
        "Time from a task's creation to its running.",
        this.#schedulingDelay,
      ],
      ["swarm_store_write_tx_latency_seconds", "Time of a write.", this.store.writeTx],
      ["swarm_store_read_tx_latency_seconds", "Time of a read.", this.store.readTx],
      ["swarm_store_lookup_latency_seconds", "Time of a lookup, sampled.", this.store.lookup],
      ["swarm_store_batch_latency_seconds", "Time of a batch of writes.", this.#batches],
      [
        "swarm_store_memory_store_lock_duration_seconds",
        "Time that a write held the store's lock.",
        this.store.lock,
      ],
    ];
    return rows.map(([name, help, recorded]) => latency(name, help, recorded.snapshot()));
  }

  #callFamilies(): readonly MetricFamily[] {
    const series = [...this.#calls].map(([key, { count, seconds }]) => {
      const [path = "", status = ""] = key.split(" ");
      const labels = { method: path, code: status };
      return { labels, count, value: distribution(seconds.snapshot()) };
    });
    const totals = series.map(({ labels, count }): Sample => ({ labels, value: count }));
    return [
      counter("skep_grpc_requests_total", "Unary calls answered, by gRPC status.", totals),
      histogram("skep_grpc_request_seconds", "Time of unary calls.", BUCKET_BOUNDS, series),
    ];
  }
}

/** Old versions of secrets and configs do not count. */
function countOf(tx: ReadTx, table: (typeof COUNTED)[number]): number {
  if (table !== "secret" && table !== "config") return tx.count(table);
  return [...tx.all(table)].filter(({ replacedBy }) => replacedBy === undefined).length;
}

function telemetryFamilies(state: TelemetryState): readonly MetricFamily[] {
  const labels = { store: state.kind };
  const one = (value: number): readonly Sample[] => [{ labels, value }];
  return [
    gauge("skep_telemetry_connected", "1 while history can be kept.", one(state.connected ? 1 : 0)),
    gauge("skep_telemetry_buffered", "Records that wait for the store.", one(state.buffered)),
    counter("skep_telemetry_dropped_total", "Records dropped.", one(state.dropped)),
  ];
}

function streamFamilies(streams: { open: number; opened: number }): readonly MetricFamily[] {
  return [
    gauge("skep_task_streams", "Open connections of clients to tasks.", streams.open),
    counter("skep_task_streams_total", "Connections of clients to tasks.", streams.opened),
  ];
}

function schedulerFamilies(counters: SchedulerCounters): readonly MetricFamily[] {
  return [
    counter("skep_scheduler_placements_total", "Tasks placed.", counters.placed),
    counter("skep_scheduler_conflicts_total", "Decisions retried.", counters.conflicts),
    counter("skep_scheduler_passes_total", "Passes of the scheduler.", counters.passes),
    gauge("skep_scheduler_waiting_groups", "Services with waiting tasks.", counters.pendingGroups),
  ];
}
