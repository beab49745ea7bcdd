/**
 * Telemetry in Redis, shared by all managers, so that history survives a failover.
 *
 * An event's id in the stream is INDEX-ORDER of its Raft entry. Redis refuses ids that do not rise,
 * so two managers that both believe to lead write each event once. Live events come from each
 * manager's own store.
 */
import type { UsageHistory } from "../../../shared/domain/api/usage-report.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { SwarmEvent } from "../../api/event.ts";
import { LiveEvents } from "../live-events.ts";
import type { RedisWrite } from "../redis-write.ts";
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
} from "../telemetry-store.ts";
import { RedisLink, type RedisLinkOptions } from "./redis-link.ts";

export interface RedisStoreOptions extends RedisLinkOptions {
  readonly clusterId: string;
  /** Only the leader writes. */
  readonly writes: () => boolean;
  readonly now: () => Instant;
  readonly retention?: Retention;
}

const PAGE = 200;
/** An entry's id is the manager's time at its arrival, and the node's clock may be ahead. */
const SKEW_MS = 60_000;

type StreamEntry = [id: string, fields: string[]];

export class RedisTelemetryStore implements TelemetryStore {
  readonly #link: RedisLink;
  readonly #options: RedisStoreOptions;
  readonly #retention: Retention;
  readonly #prefix: string;
  readonly #live = new LiveEvents();
  #lastMs = 0;
  #samples = 0;

  constructor(options: RedisStoreOptions) {
    this.#options = options;
    this.#retention = options.retention ?? DEFAULT_RETENTION;
    // The braces let a proxy keep the keys on one of its servers.
    this.#prefix = `skep:{${options.clusterId}}`;
    this.#link = new RedisLink(options, () => this.#probe());
  }

  recordUsage(batch: UsageBatch): void {
    if (!this.#options.writes()) return;
    const { nodeSamplesPerNode, maxAgeMs } = this.#retention;
    const key = this.#usageKey(batch.node.nodeId);
    this.#appendSample(key, nodeSamplesPerNode, batch);
    this.#write("PEXPIRE", key, String(maxAgeMs));
    this.#write("ZADD", this.#nodesKey, String(batch.node.timestampMs), batch.node.nodeId);
  }

  recordHealth(records: readonly HealthRecord[]): void {
    if (!this.#options.writes()) return;
    const { healthPerTask, maxAgeMs } = this.#retention;
    for (const record of records) {
      const key = `${this.#prefix}:health:${record.taskId}`;
      this.#appendSample(key, healthPerTask, record);
      this.#write("PEXPIRE", key, String(maxAgeMs));
    }
  }

  recordEvents(index: number, events: readonly SwarmEvent[]): void {
    this.#live.publish(events);
    if (!this.#options.writes()) return;
    for (const [order, event] of events.entries()) {
      const id = `${index}-${order}`;
      this.#write(...appending(`${this.#prefix}:events`, this.#retention.events, id, event));
    }
  }

  async usage(query: UsageQuery, signal: AbortSignal): Promise<UsageHistory> {
    const sinceMs = Math.max(query.sinceMs, this.#oldestMs);
    const from = String(Math.max(0, Math.floor(sinceMs) - SKEW_MS));
    const batches: UsageBatch[] = [];
    for (const node of await this.#nodes(sinceMs, signal)) {
      batches.push(...(await this.#page<UsageBatch>(this.#usageKey(node), from, signal)));
    }
    return usageIn(batches, { ...query, sinceMs });
  }

  async latestUsage(signal: AbortSignal): Promise<UsageHistory> {
    const sinceMs = this.#oldestMs;
    const nodes = await this.#nodes(sinceMs, signal);
    const batches: UsageBatch[] = [];
    for (let at = 0; at < nodes.length; at += PAGE) {
      const keys = nodes.slice(at, at + PAGE).map((node) => this.#usageKey(node));
      const newest = await this.#link.read(
        (redis) => Promise.all(keys.map((key) => redis.xrevrange(key, "+", "-", "COUNT", 1))),
        signal,
      );
      batches.push(...newest.flat().map((entry) => parseEntry<UsageBatch>(entry)));
    }
    return usageIn(batches, { sinceMs, untilMs: undefined, taskIds: [] });
  }

  async health(
    taskId: string,
    range: TimeRange,
    signal: AbortSignal,
  ): Promise<readonly HealthRecord[]> {
    const key = `${this.#prefix}:health:${taskId}`;
    const records = await this.#page<HealthRecord>(key, "-", signal);
    return records.filter(({ timestampMs }) => isWithin(timestampMs, range));
  }

  events(range: EventRange, signal: AbortSignal): AsyncIterable<SwarmEvent> {
    // Before the answer begins, so that the caller gets an error.
    if (range.sinceMs !== undefined && !this.#link.isReadable) {
      throw new ClusterError("UNAVAILABLE", "since: history cannot be read: Redis does not answer");
    }
    const history = async (sinceMs: Instant): Promise<readonly SwarmEvent[]> => {
      const entries = await this.#page<SwarmEvent>(`${this.#prefix}:events`, "-", signal);
      return entries.filter(({ timeMs }) => timeMs >= sinceMs);
    };
    return this.#live.read(history, range, this.#options.now(), signal);
  }

  state(): TelemetryState {
    return { kind: "redis", ...this.#link.state() };
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  get #nodesKey(): string {
    return `${this.#prefix}:nodes`;
  }

  get #oldestMs(): Instant {
    return this.#options.now() - this.#retention.maxAgeMs;
  }

  #usageKey(nodeId: string): string {
    return `${this.#prefix}:usage:${nodeId}`;
  }

  /** The sample's id makes Redis refuse a repeated write. */
  #appendSample(key: string, most: number, value: object): void {
    this.#lastMs = Math.max(this.#lastMs, Math.floor(this.#options.now()));
    const id = `${this.#lastMs}-${++this.#samples}`;
    this.#link.write({ kind: "sample", command: appending(key, most, id, value) });
  }

  #write(...command: readonly string[]): void {
    this.#link.write({ kind: "repeatable", command });
  }

  /** The first command changes nothing, but Redis refuses it whenever it would refuse a record. */
  #probe(): readonly RedisWrite["command"][] {
    const nothing = ["ZADD", this.#nodesKey, "XX", "0", ""];
    if (!this.#options.writes()) return [nothing];
    const goneMs = this.#oldestMs - this.#retention.maxAgeMs;
    return [nothing, ["ZREMRANGEBYSCORE", this.#nodesKey, "-inf", `(${goneMs}`]];
  }

  async #nodes(sinceMs: Instant, signal: AbortSignal): Promise<readonly string[]> {
    const key = this.#nodesKey;
    const nodes = await this.#link.read(
      (redis) => redis.zrangebyscore(key, sinceMs, "+inf"),
      signal,
    );
    return nodes.sort();
  }

  /** In pages, to not block Redis. */
  async #page<T>(key: string, from: string, signal: AbortSignal): Promise<T[]> {
    const values: T[] = [];
    let start = from;
    for (;;) {
      const page = await this.#link.read(
        (redis) => redis.xrange(key, start, "+", "COUNT", PAGE),
        signal,
      );
      values.push(...page.map((entry) => parseEntry<T>(entry)));
      const last = page.at(-1);
      if (last === undefined || page.length < PAGE) return values;
      start = `(${last[0]}`;
    }
  }
}

function appending(key: string, most: number, id: string, value: object): readonly string[] {
  return ["XADD", key, "MAXLEN", "~", String(most), id, "j", JSON.stringify(value)];
}

function usageIn(batches: readonly UsageBatch[], query: UsageQuery): UsageHistory {
  const wanted = new Set(query.taskIds);
  const inTime = batches.filter(({ node }) => isWithin(node.timestampMs, query));
  return {
    tasks: inTime
      .flatMap(({ tasks }) => tasks)
      .filter(({ taskId }) => wanted.size === 0 || wanted.has(taskId)),
    nodes: inTime.map(({ node }) => node),
  };
}

function parseEntry<T>([, fields]: StreamEntry): T {
  return JSON.parse(fields[1] ?? "null") as T;
}
