/** Telemetry in this process's memory, the default. */
import type {
  NodeUsageSample,
  TaskUsageSample,
  UsageHistory,
} from "../../shared/domain/api/usage-report.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { SwarmEvent } from "../api/event.ts";
import { LiveEvents } from "./live-events.ts";
import {
  DEFAULT_RETENTION,
  type EventRange,
  type HealthRecord,
  isWithin,
  type Retention,
  type TelemetryState,
  type TelemetryStore,
  type TimeRange,
  type UsageBatch,
  type UsageQuery,
} from "./telemetry-store.ts";

const SWEEP_MS = 60_000;

/** Lists of items by id; the most recently written list comes last. */
class Series<T extends { readonly timestampMs: Instant }> {
  readonly #lists = new Map<string, T[]>();
  readonly #perList: number;
  readonly #retention: Retention;
  #held = 0;

  constructor(perList: number, retention: Retention) {
    this.#perList = perList;
    this.#retention = retention;
  }

  push(id: string, item: T): void {
    const list = this.#lists.get(id) ?? [];
    this.#lists.delete(id);
    this.#lists.set(id, list);
    list.push(item);
    this.#held++;
    const { samples, series } = this.#retention;
    // When memory is full, a list drops its own oldest items: at most two, so that no list alone
    // makes room for many new ones.
    const excess = Math.min(this.#held - samples, list.length - 1, 2);
    this.#held -= list.splice(0, Math.max(excess, list.length - this.#perList)).length;
    if (this.#lists.size <= series) return;
    // Only now: to find a map's first entry, V8 steps over all that were deleted before it.
    const [silent] = this.#lists;
    if (silent === undefined) return;
    this.#held -= silent[1].length;
    this.#lists.delete(silent[0]);
  }

  /** Drops the lists whose newest item is older, such as those of ended tasks. */
  dropBefore(oldestMs: Instant): void {
    for (const [id, list] of this.#lists) {
      if (list.some(({ timestampMs }) => timestampMs >= oldestMs)) return;
      this.#held -= list.length;
      this.#lists.delete(id);
    }
  }

  get(id: string): readonly T[] {
    return this.#lists.get(id) ?? [];
  }

  ids(): readonly string[] {
    return [...this.#lists.keys()].sort();
  }

  latest(): readonly T[] {
    return this.ids().flatMap((id) => this.get(id).slice(-1));
  }
}

export class MemoryTelemetryStore implements TelemetryStore {
  readonly #now: () => Instant;
  readonly #retention: Retention;
  readonly #tasks: Series<TaskUsageSample>;
  readonly #nodes: Series<NodeUsageSample>;
  readonly #health: Series<HealthRecord>;
  readonly #events: SwarmEvent[] = [];
  readonly #live = new LiveEvents();
  #lastIndex = -1;
  #sweptMs = 0;

  constructor(now: () => Instant, retention: Retention = DEFAULT_RETENTION) {
    this.#now = now;
    this.#retention = retention;
    this.#tasks = new Series(retention.usageSamplesPerTask, retention);
    this.#nodes = new Series(retention.nodeSamplesPerNode, retention);
    this.#health = new Series(retention.healthPerTask, retention);
  }

  recordUsage({ node, tasks }: UsageBatch): void {
    this.#sweep();
    this.#nodes.push(node.nodeId, node);
    for (const sample of tasks) this.#tasks.push(sample.taskId, sample);
  }

  recordHealth(records: readonly HealthRecord[]): void {
    for (const record of records) this.#health.push(record.taskId, record);
  }

  recordEvents(index: number, events: readonly SwarmEvent[]): void {
    if (index <= this.#lastIndex) return;
    this.#lastIndex = index;
    this.#events.push(...events);
    // Seldom, because it moves all the others.
    const kept = this.#retention.events;
    if (this.#events.length > 2 * kept) this.#events.splice(0, this.#events.length - kept);
    this.#live.publish(events);
  }

  async usage(query: UsageQuery): Promise<UsageHistory> {
    const ids = query.taskIds.length > 0 ? query.taskIds : this.#tasks.ids();
    return {
      tasks: ids.flatMap((id) => this.#within(this.#tasks.get(id), query)),
      nodes: this.#nodes.ids().flatMap((id) => this.#within(this.#nodes.get(id), query)),
    };
  }

  async latestUsage(): Promise<UsageHistory> {
    const range = { sinceMs: 0, untilMs: undefined };
    return {
      tasks: this.#within(this.#tasks.latest(), range),
      nodes: this.#within(this.#nodes.latest(), range),
    };
  }

  async health(taskId: string, range: TimeRange): Promise<readonly HealthRecord[]> {
    return this.#within(this.#health.get(taskId), range);
  }

  events(range: EventRange, signal: AbortSignal): AsyncIterable<SwarmEvent> {
    const history = async (sinceMs: Instant): Promise<readonly SwarmEvent[]> =>
      this.#events.slice(-this.#retention.events).filter(({ timeMs }) => timeMs >= sinceMs);
    return this.#live.read(history, range, this.#now(), signal);
  }

  state(): TelemetryState {
    return { kind: "memory", connected: true, buffered: 0, dropped: 0 };
  }

  async close(): Promise<void> {}

  #sweep(): void {
    const now = this.#now();
    if (Math.abs(now - this.#sweptMs) < SWEEP_MS) return;
    this.#sweptMs = now;
    for (const series of [this.#tasks, this.#nodes, this.#health]) {
      series.dropBefore(now - this.#retention.maxAgeMs);
    }
  }

  #within<T extends { readonly timestampMs: Instant }>(
    items: readonly T[],
    range: TimeRange,
  ): readonly T[] {
    const sinceMs = Math.max(range.sinceMs, this.#now() - this.#retention.maxAgeMs);
    return items.filter(({ timestampMs }) => isWithin(timestampMs, { ...range, sinceMs }));
  }
}
