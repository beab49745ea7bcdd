/** Opens the configured telemetry store. */

import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { RequestTotals } from "../../shared/features/live/activity.ts";
import { type UsagePoint, usageChart } from "../../shared/features/live/usage-lines.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { ManagerFeature } from "../api/feature.ts";
import type { LiveUsageRequest } from "../api/requests.ts";
import type { Consensus } from "../raft/consensus.ts";
import { ownerOfChange } from "../store/owners.ts";
import type { ReadTx, Store } from "../store/types.ts";
import type { UsageReader } from "../topics/usage-reader.ts";
import { MemoryTelemetryStore } from "./memory-store.ts";
import { RecentUsage } from "./recent-usage.ts";
import { eventsOf } from "./swarm-event.ts";
import type { TelemetryStore } from "./telemetry-store.ts";

const MAX_TASKS = 200;

export interface TelemetryOptions {
  readonly store: Store;
  readonly consensus: Pick<Consensus, "leadership">;
  readonly features: readonly ManagerFeature[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly clusterId: string;
  /** redis://…; without it, each manager keeps its own history. */
  readonly redis: string | undefined;
  /** Returns the sites' requests, which go to the live thread together with the usage. */
  readonly countRequests?: () => RequestTotals | undefined;
}

export interface Telemetry {
  readonly store: TelemetryStore;
  readonly recent: UsageReader;
  /** For what agents report. */
  readonly recorder: Pick<TelemetryStore, "recordUsage" | "recordHealth">;
  /** UsageTotals with `requests`, or a UsageChart of a service's tasks, as JSON. */
  liveUsage(query: LiveUsageRequest, signal: AbortSignal): Promise<Uint8Array>;
  /** A UsageHistory as JSON. */
  usage(
    query: {
      readonly sinceMs: number;
      readonly untilMs: number;
      readonly taskIds: readonly string[];
    },
    signal: AbortSignal,
  ): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** Also records events from the cluster's changes. */
export async function openTelemetry(options: TelemetryOptions): Promise<Telemetry> {
  const { store, clock, features } = options;
  const now = (): number => clock.now();
  const telemetry = await openStore(options, now);
  const { subscription } = store.watch(
    () => undefined,
    ({ index, changes }) => {
      const at = now();
      const events = changes.flatMap((change, order) =>
        eventsOf(change, { index, order }, at, features).map((event) => {
          const owner = store.view((tx) => ownerOfChange(tx, change));
          return owner === undefined ? event : { ...event, owner };
        }),
      );
      if (events.length > 0) telemetry.recordEvents(index, events);
    },
  );
  const recent = new RecentUsage((taskId) => store.view((tx) => tx.get("task", taskId))?.serviceId);
  return {
    store: telemetry,
    recent,
    recorder: {
      recordUsage: (batch) => {
        telemetry.recordUsage(batch);
        recent.record(batch);
      },
      recordHealth: (records) => telemetry.recordHealth(records),
    },
    async liveUsage({ serviceId, fromMs, toMs, points }, signal) {
      if (serviceId === "") {
        return encode({ ...recent.totals(now()), requests: options.countRequests?.() });
      }
      const taskIds = store.view((tx) => newestTasks(tx, serviceId));
      const range = { fromMs, toMs, points };
      if (taskIds.length === 0) return encode(usageChart([], range));
      const { tasks } = await telemetry.usage({ sinceMs: fromMs, untilMs: toMs, taskIds }, signal);
      return encode(usageChart(tasks.map(pointOf), range));
    },
    async usage({ sinceMs, untilMs, taskIds }, signal) {
      const range = { sinceMs, untilMs: untilMs === 0 ? undefined : untilMs };
      const history =
        sinceMs === 0 && untilMs === 0
          ? await telemetry.latestUsage(signal)
          : await telemetry.usage({ ...range, taskIds }, signal);
      return encode(history);
    },
    async close() {
      subscription.close();
      await telemetry.close();
    },
  };
}

async function openStore(
  { consensus, logger, clusterId, redis }: TelemetryOptions,
  now: () => Instant,
): Promise<TelemetryStore> {
  if (redis === undefined || redis === "") return new MemoryTelemetryStore(now);
  // On demand, because it takes a sixth of a manager's start.
  const { RedisTelemetryStore } = await import("./adapters/redis-store.ts");
  const writes = (): boolean => consensus.leadership() !== undefined;
  return new RedisTelemetryStore({ url: redis, clusterId, writes, now, logger });
}

/** Bounds the leader's work. */
function newestTasks(tx: ReadTx, serviceId: string): readonly string[] {
  const tasks = [...tx.by("task", "service", serviceId)];
  tasks.sort((a, b) => b.meta.createdMs - a.meta.createdMs);
  return tasks.slice(0, MAX_TASKS).map(({ id }) => id);
}

function pointOf({ taskId, timestampMs, cpuRatio, memoryBytes }: TaskUsageSample): UsagePoint {
  return { id: taskId, atMs: timestampMs, cpu: cpuRatio, memoryBytes };
}

function encode(value: object): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}
