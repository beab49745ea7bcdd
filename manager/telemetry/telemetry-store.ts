/**
 * Stores history that may be lost (usage, health, events), outside the Raft log: in memory per
 * manager, or in a shared Redis.
 *
 * Recording never blocks or throws; an outage costs only history. Reading may reject with
 * UNAVAILABLE.
 */

import type {
  NodeUsageSample,
  TaskUsageSample,
  UsageHistory,
} from "../../shared/domain/api/usage-report.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { SwarmEvent } from "../api/event.ts";

export interface HealthRecord {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly timestampMs: Instant;
  readonly status: string;
  readonly output: string;
  readonly exitCode: number;
}

export interface UsageBatch {
  readonly node: NodeUsageSample;
  readonly tasks: readonly TaskUsageSample[];
}

export interface TimeRange {
  /** Inclusive. */
  readonly sinceMs: Instant;
  /** Inclusive; undefined: no end. */
  readonly untilMs: Instant | undefined;
}

export function isWithin(at: Instant, { sinceMs, untilMs }: TimeRange): boolean {
  return at >= sinceMs && (untilMs === undefined || at <= untilMs);
}

/** Without a start, only live events. */
export interface EventRange {
  readonly sinceMs: Instant | undefined;
  readonly untilMs: Instant | undefined;
}

export interface UsageQuery extends TimeRange {
  /** Empty: all tasks with samples. */
  readonly taskIds: readonly string[];
}

export interface TelemetryState {
  readonly kind: "memory" | "redis";
  readonly connected: boolean;
  readonly buffered: number;
  /** Lost in outages since the start. */
  readonly dropped: number;
}

export interface TelemetryStore {
  recordUsage(batch: UsageBatch): void;
  recordHealth(records: readonly HealthRecord[]): void;
  /** A shared store keeps each Raft entry once, even if several managers record it. */
  recordEvents(index: number, events: readonly SwarmEvent[]): void;
  usage(query: UsageQuery, signal: AbortSignal): Promise<UsageHistory>;
  latestUsage(signal: AbortSignal): Promise<UsageHistory>;
  /** Oldest first. */
  health(taskId: string, range: TimeRange, signal: AbortSignal): Promise<readonly HealthRecord[]>;
  /** Past events, oldest first, then live ones until `untilMs` or the signal. */
  events(range: EventRange, signal: AbortSignal): AsyncIterable<SwarmEvent>;
  state(): TelemetryState;
  close(): Promise<void>;
}

export interface Retention {
  readonly usageSamplesPerTask: number;
  readonly nodeSamplesPerNode: number;
  readonly healthPerTask: number;
  readonly events: number;
  readonly maxAgeMs: number;
  /** Beyond this, the longest silent series is dropped. */
  readonly series: number;
  /** Of one kind in memory, over all series. */
  readonly samples: number;
}

export const DEFAULT_RETENTION: Retention = {
  usageSamplesPerTask: 120,
  nodeSamplesPerNode: 720,
  healthPerTask: 20,
  events: 10_000,
  maxAgeMs: 3_600_000,
  series: 100_000,
  samples: 500_000,
};
