/** Counts the services' replicas for the history, and turns the history into a service's chart. */

import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { runsWell } from "../../../shared/domain/verdict/replicas.ts";
import type { Activity, ActivityChart } from "../../../shared/features/live/activity.ts";
import type { LiveMaps } from "../../../shared/features/live/live-tables.ts";
import type { Instant } from "../../../shared/util/clock.ts";

/** What one record says about one service. */
export interface ServiceSample {
  readonly atMs: Instant;
  readonly replicas: readonly [running: number, wanted: number] | undefined;
  readonly counts: readonly [requests: number, errors: number] | undefined;
  /** When the leader began to count. */
  readonly sinceMs: Instant | undefined;
}

/** A task counts as running only if it is healthy, and its node is not down. */
export function replicasOf({ nodes, services, tasks }: LiveMaps): Activity["replicas"] {
  const counts = new Map([...services.keys()].map((id) => [id, { running: 0, placed: 0 }]));
  for (const task of tasks.values()) {
    const count = counts.get(task.service);
    if (!count || isTerminal(task.state) || !isWanted({ desiredState: task.desired })) continue;
    count.placed += 1;
    if (runsWell(task) && nodes.get(task.node)?.state !== "down") count.running += 1;
  }
  return Object.fromEntries(
    [...counts].map(([id, { running, placed }]) => {
      const { mode, role, replicas = placed } = services.get(id) ?? {};
      return [id, [running, mode === "replicated" && role !== "stopped" ? replicas : placed]];
    }),
  );
}

export function sampleOf(id: string, { atMs, replicas, requests }: Activity): ServiceSample {
  const own = <T>(all: Readonly<Record<string, T>> = {}): T | undefined =>
    Object.hasOwn(all, id) ? all[id] : undefined;
  const counts = own(requests?.services);
  return { atMs, replicas: own(replicas), counts, sinceMs: requests?.sinceMs };
}

/**
 * The records hold totals instead of rates, so a chart that reads few of them misses no error.
 *
 * @param samples oldest first
 * @param gapMs the lines break between samples that are further apart
 */
export function activityChart(samples: readonly ServiceSample[], gapMs: number): ActivityChart {
  const steps = samples.flatMap((sample, at): Step[] => {
    const before = samples[at - 1];
    const step = { ...sample, counted: before && countedBetween(before, sample) };
    if (before === undefined || sample.atMs - before.atMs <= gapMs) return [step];
    return [{ atMs: before.atMs + 1, replicas: undefined, counted: undefined }, step];
  });
  const rate = (which: "requests" | "errors"): readonly (number | null)[] =>
    steps.map(({ counted }) =>
      counted === undefined ? null : Number(((1_000 * counted[which]) / counted.ms).toPrecision(4)),
    );
  const total = (which: "requests" | "errors"): number =>
    steps.reduce((sum, { counted }) => sum + (counted?.[which] ?? 0), 0);
  return {
    timesMs: steps.map(({ atMs }) => atMs),
    running: steps.map(({ replicas }) => replicas?.[0] ?? null),
    wanted: steps.map(({ replicas }) => replicas?.[1] ?? null),
    ...(samples.some(({ counts }) => counts !== undefined) && {
      traffic: {
        requests: rate("requests"),
        errors: rate("errors"),
        totalRequests: total("requests"),
        totalErrors: total("errors"),
      },
    }),
  };
}

interface Step extends Pick<ServiceSample, "atMs" | "replicas"> {
  readonly counted: Counted | undefined;
}

interface Counted {
  readonly requests: number;
  readonly errors: number;
  readonly ms: number;
}

/** A shorter time after a new leader's first count would make a rate of a few requests. */
const LEAST_MS = 1_000;

function countedBetween(before: ServiceSample, after: ServiceSample): Counted | undefined {
  if (after.counts === undefined || after.sinceMs === undefined) return undefined;
  const [requests, errors] = after.counts;
  const isSameLeader = before.sinceMs === after.sinceMs;
  const ms = after.atMs - (isSameLeader ? before.atMs : Math.max(before.atMs, after.sinceMs));
  if (ms < LEAST_MS) return undefined;
  const [had = 0, hadErrors = 0] = (isSameLeader && before.counts) || [];
  // A service that loses its routes and gets them back is counted from 0 again.
  if (requests < had || errors < hadErrors) return { requests, errors, ms };
  return { requests: requests - had, errors: errors - hadErrors, ms };
}
