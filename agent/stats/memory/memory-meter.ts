/** Turns samples of the machine and its tasks into reports that seldom change. */

import { marginOf } from "../../../shared/domain/memory/margin.ts";
import {
  MACHINE_KEY,
  type MachineReport,
  type MemoryReport,
  type TaskReport,
} from "../../../shared/domain/memory/memory-topic.ts";
import { machineStepOf, stepped } from "../../../shared/domain/memory/steps.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { MachineMemory } from "./machine-memory.ts";

/** What a task uses in this time counts as its start. */
export const START_MS = 30_000;
/** A task's growth counts from its lowest use in the present period and the one before. */
const GROWTH_PERIOD_MS = 30 * 60_000;
/** A fall is steady if both halves of this time have their part of it. */
const TREND_MS = 40_000;
const WARNING_MS = 5 * 60_000;

export interface TaskSample {
  readonly id: TaskId;
  readonly bytes: number;
  /** The part of `bytes` that is in swap. */
  readonly swapBytes?: number;
  readonly ageMs: number;
}

interface Followed {
  report: TaskReport;
  /** Of the period before, and of the present one. */
  lows: [number, number];
}

interface Point {
  readonly atMs: Instant;
  readonly availableBytes: number;
  readonly otherBytes: number;
}

export class MemoryMeter {
  readonly #machine: string;
  #tasks = new Map<TaskId, Followed>();
  #points: readonly Point[] = [];
  #last: MachineReport | undefined;
  #period = 0;

  constructor(machine: string) {
    this.#machine = machine;
  }

  /** Takes a sample of all running tasks. Returns the reports to set; undefined withdraws one. */
  update(
    memory: MachineMemory,
    samples: readonly TaskSample[],
    now: Instant,
  ): ReadonlyMap<string, MemoryReport | undefined> {
    const reports = new Map<string, MemoryReport | undefined>();
    this.#last = this.#machineReport(memory, samples, now);
    reports.set(MACHINE_KEY, this.#last);
    const period = Math.floor(now / GROWTH_PERIOD_MS);
    const running = new Set(samples.map(({ id }) => id));
    for (const [id, task] of this.#tasks) {
      if (period !== this.#period) task.lows = [task.lows[1], Number.POSITIVE_INFINITY];
      if (running.has(id)) continue;
      this.#tasks.delete(id);
      reports.set(id, undefined);
    }
    this.#period = period;
    for (const sample of samples) reports.set(sample.id, this.taskReport(sample));
    return reports;
  }

  /** Also takes a sample between two updates. */
  taskReport({ id, bytes, ageMs }: TaskSample): TaskReport {
    const known = this.#tasks.get(id);
    const isStarting = ageMs < START_MS;
    const size = stepped(bytes, known?.report.bytes);
    const startBytes = Math.max(known?.report.startBytes ?? 0, isStarting ? size : 0);
    // Every task grows while it starts.
    const [before, present] = isStarting || !known ? [bytes, bytes] : known.lows;
    const lows: Followed["lows"] = [before, Math.min(present, bytes)];
    const isShort = this.#last?.leftBytes !== undefined;
    const grownBytes = isShort ? stepped(bytes - Math.min(...lows), known?.report.grownBytes) : 0;
    const report = {
      bytes: size,
      ...(startBytes > 0 && { startBytes }),
      ...(isStarting && { isStarting }),
      ...(grownBytes > 0 && { grownBytes }),
    };
    this.#tasks.set(id, { report, lows });
    return report;
  }

  #machineReport(
    { totalBytes, availableBytes }: MachineMemory,
    samples: readonly TaskSample[],
    now: Instant,
  ): MachineReport {
    // What other programs have in swap takes no room: a desktop leaves gigabytes there for weeks.
    const taskBytes = samples.reduce((sum, { bytes, swapBytes = 0 }) => sum + bytes - swapBytes, 0);
    const otherBytes = Math.max(0, totalBytes - availableBytes - taskBytes);
    const past = this.#points.filter(({ atMs }) => atMs <= now);
    const first = past.findLastIndex(({ atMs }) => atMs <= now - TREND_MS);
    this.#points = [...past.slice(Math.max(0, first)), { atMs: now, availableBytes, otherBytes }];
    // A task that starts or stops between two samples looks like another program for a moment.
    const lasting = Math.min(...this.#points.slice(-2).map((point) => point.otherBytes));
    const step = machineStepOf(totalBytes);
    const leftBytes = Math.floor(availableBytes / step) * step;
    return {
      machine: this.#machine,
      totalBytes,
      otherBytes: stepped(lasting, this.#last?.otherBytes, step),
      ...(this.#isRunningOut(availableBytes, marginOf(totalBytes), totalBytes) && { leftBytes }),
    };
  }

  /**
   * The scheduler fills a node up to its margin, so that alone is no shortage. A shortage ends only
   * when the machine has clearly more again.
   */
  #isRunningOut(availableBytes: number, marginBytes: number, totalBytes: number): boolean {
    const wasShort = this.#last?.leftBytes !== undefined;
    if (availableBytes < marginBytes * (wasShort ? 1.25 : 0.75)) return true;
    const [first, last] = [this.#points[0], this.#points.at(-1)];
    if (!first || !last || availableBytes > totalBytes / 4) return false;
    const spanMs = last.atMs - first.atMs;
    const middle = this.#points.find(({ atMs }) => atMs >= first.atMs + spanMs / 2);
    if (spanMs < TREND_MS || middle === undefined) return false;
    const falls = [
      first.availableBytes - middle.availableBytes,
      middle.availableBytes - availableBytes,
    ];
    const bytesPerMs = Math.min(...falls) / (spanMs / 2);
    return availableBytes < bytesPerMs * WARNING_MS * (wasShort ? 2 : 1);
  }
}
