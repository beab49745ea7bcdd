/**
 * Asks the leader what nodes and services use: every few seconds while somebody watches, and at
 * times for the history. One question serves all readers. The history also gets the services'
 * requests and replicas.
 */

import { withReplicas } from "../../../shared/domain/migration/live-history.ts";
import type { Activity, ActivityChart } from "../../../shared/features/live/activity.ts";
import type { LiveMaps } from "../../../shared/features/live/live-tables.ts";
import type {
  LiveLine,
  Usage,
  UsageChart,
  UsageTotals,
} from "../../../shared/features/live/protocol.ts";
import {
  type ChartRange,
  type UsagePoint,
  usageChart,
} from "../../../shared/features/live/usage-lines.ts";
import { type Clock, type Instant, type Timer, untilTick } from "../../../shared/util/clock.ts";
import type { LiveUsageRequest } from "../../api/requests.ts";
import { activityChart, replicasOf, sampleOf } from "./activity.ts";
import type { History } from "./history-driver.ts";
import { encodeLine, type LiveStream } from "./live-stream-server.ts";

const WATCHED_MS = 5_000;
/** The more nodes, the rarer: a week of 1,000 nodes takes some 100 MB. */
const MIN_RECORD_MS = 30_000;
const MAX_RECORD_MS = 60_000;
const RECORD_MS_PER_BYTE = 1.5;
/** The past usage that still tells of a moment. */
const NEAR_MS = 2 * MAX_RECORD_MS;

export type AskUsage = (request: LiveUsageRequest) => Promise<Uint8Array>;

export interface LiveUsageLoopOptions {
  readonly clock: Clock;
  readonly stream: LiveStream;
  readonly maps: () => LiveMaps;
  readonly history: () => History | undefined;
  readonly record: (atMs: Instant, line: Buffer) => void;
  readonly ask: AskUsage;
}

export type ChartOf =
  | { readonly kind: "cluster" | "nodes" }
  | { readonly kind: "services"; readonly only?: ReadonlySet<string> | undefined }
  | { readonly kind: "node" | "service" | "tasks"; readonly id: string };

export class LiveUsageLoop {
  readonly #options: LiveUsageLoopOptions;
  #recordedMs: Instant = 0;
  #recordPeriodMs = 0;
  /** The last measurement, which may be newer than the history. */
  #latest: Omit<Activity, "replicas"> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: LiveUsageLoopOptions) {
    this.#options = options;
    this.#again();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #again(): void {
    if (this.#isClosed) return;
    this.#timer = this.#options.clock.after(untilTick(this.#options.clock, WATCHED_MS), () => {
      void this.#measure().then(() => this.#again());
    });
  }

  async #measure(): Promise<void> {
    const { clock, stream, maps, history, ask, record } = this.#options;
    // The clock may have been ahead, and set right since.
    const isDue = Math.abs(clock.now() - this.#recordedMs) >= this.#recordPeriodMs;
    const isRecorded = isDue && history() !== undefined;
    if (!isRecorded && stream.readerCount === 0) return;
    let totals: Measured;
    try {
      const json = await ask({ serviceId: "", fromMs: 0, toMs: 0, points: 0 });
      totals = JSON.parse(Buffer.from(json).toString()) as Measured;
    } catch {
      // There is no leader to ask. The `alive` line tells readers.
      return;
    }
    const atMs = clock.now();
    const { nodes, services, requests } = totals;
    const line = { kind: "usage", atMs, nodes, services } satisfies LiveLine;
    stream.send(line);
    this.#latest = { atMs, ...(requests && { requests }) };
    if (!isRecorded) return;
    const recorded = { ...line, ...this.#latest, replicas: replicasOf(maps()) };
    const bytes = encodeLine(recorded);
    const periodMs = bytes.length * RECORD_MS_PER_BYTE;
    this.#recordPeriodMs = Math.min(MAX_RECORD_MS, Math.max(MIN_RECORD_MS, periodMs));
    this.#recordedMs = atMs;
    record(atMs, bytes);
  }

  async at(time: Instant): Promise<UsageTotals | undefined> {
    const last = (await this.#recorded(time - NEAR_MS, time, NEAR_MS)).at(-1);
    if (last === undefined) return undefined;
    const { nodes, services } = parseUsage(last);
    return { nodes, services };
  }

  async chart(of: ChartOf, range: ChartRange): Promise<UsageChart> {
    if (of.kind === "tasks") {
      const json = await this.#options.ask({ serviceId: of.id, ...range });
      return JSON.parse(Buffer.from(json).toString()) as UsageChart;
    }
    const lines = await this.#recorded(range.fromMs, range.toMs, 2 * range.points);
    // One by one: of 1,000 nodes, all together take 150 MB.
    const points = lines.flatMap((line) => pointsOf(of, parseUsage(line)));
    return usageChart(points, range);
  }

  async activity(id: string, { fromMs, toMs, points }: ChartRange): Promise<ActivityChart> {
    const lines = await this.#recorded(fromMs, toMs, points);
    const samples = lines.map((line) => sampleOf(id, parseUsage(line)));
    const latest = this.#latest;
    if (latest && latest.atMs <= toMs && latest.atMs > (samples.at(-1)?.atMs ?? fromMs)) {
      samples.push(sampleOf(id, { ...latest, replicas: replicasOf(this.#options.maps()) }));
    }
    return activityChart(samples, NEAR_MS + (toMs - fromMs) / points);
  }

  async #recorded(fromMs: Instant, toMs: Instant, most: number): Promise<readonly string[]> {
    return (await this.#options.history()?.usageBetween(fromMs, toMs, most)) ?? [];
  }
}

type UsageLine = Extract<LiveLine, { kind: "usage" }> & Activity;
type Measured = UsageTotals & Pick<Activity, "requests">;

function parseUsage(line: string): UsageLine {
  return withReplicas(JSON.parse(line) as UsageLine);
}

function pointsOf(of: ChartOf, { atMs, nodes, services }: UsageLine): readonly UsagePoint[] {
  const point = (id: string, [cpu, memoryBytes]: Usage): UsagePoint => {
    return { id, atMs, cpu, memoryBytes };
  };
  const all = (usage: UsageTotals["nodes"]): readonly UsagePoint[] =>
    Object.entries(usage).map(([id, used]) => point(id, used));
  switch (of.kind) {
    case "nodes":
      return all(nodes);
    case "services":
      return all(services).filter(({ id }) => of.only?.has(id) ?? true);
    case "cluster": {
      const sum = (at: 0 | 1): number =>
        Object.values(nodes).reduce((total, used) => total + used[at], 0);
      return [point("", [sum(0), sum(1)])];
    }
    case "node":
    case "service": {
      const usage = of.kind === "node" ? nodes : services;
      return all(usage).filter(({ id }) => id === of.id);
    }
    case "tasks":
      // The leader has them.
      return [];
  }
}
