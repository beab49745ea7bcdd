/** Adds up what a deploy has waited for, and names the longest wait that its user can shorten. */

import type { StackChange } from "../../shared/domain/api/stack.ts";
import { DEFAULTS } from "../../shared/domain/spec.ts";
import { isPull } from "../../shared/domain/task-reasons/reason.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { NS_PER_MS } from "../../shared/util/time-units.ts";
import { apiReason } from "../api/api-verdict.ts";
import { isWanted, type MarkedTask } from "./rollout.ts";
import { isAlive, type Snapshot, type StackService } from "./snapshot.ts";

interface Delay {
  readonly serviceId: string;
  readonly cause: "stop" | "check" | "pull";
  readonly ms: number;
  readonly taskIds: readonly string[];
}

/** By service and cause. Tasks that wait at the same time count once. */
export type Delays = ReadonlyMap<string, Delay>;

const NOTABLE_MS = 10_000;
const KILLED_CODE = 137;
const DEFAULT_INTERVAL_MS = 30_000;

/** @param elapsedMs since the snapshot before */
export function withDelays(
  before: Delays,
  changes: readonly StackChange[],
  snapshot: Snapshot,
  elapsedMs: number,
): Delays {
  const delays = new Map(before);
  for (const { ID: serviceId, Action } of changes) {
    const service = snapshot.services.get(serviceId);
    if (service === undefined || Action === "none") continue;
    for (const task of service.tasks) {
      const cause = causeOf(task, service, snapshot, Action === "create");
      if (cause === undefined) continue;
      const key = `${serviceId} ${cause}`;
      const taskIds = [...new Set(delays.get(key)?.taskIds).add(task.ID)];
      delays.set(key, { serviceId, cause, taskIds, ms: (before.get(key)?.ms ?? 0) + elapsedMs });
    }
  }
  return delays;
}

function causeOf(
  task: MarkedTask,
  { Spec }: StackService,
  snapshot: Snapshot,
  isFirstStart: boolean,
): Delay["cause"] | undefined {
  if (!isWanted(task)) return isAlive(task, snapshot) ? "stop" : undefined;
  const reason = apiReason(task);
  if (isPull(reason)) return "pull";
  if (task.Status.State !== "starting") return undefined;
  const check = Spec.TaskTemplate?.ContainerSpec?.Healthcheck;
  // An early check could reach the temporary server of a database that sets up its volume.
  if (check?.StartPeriod || mountsOf(Spec).some(({ Type }) => Type === "volume")) return undefined;
  const isRare = ((check?.Interval ?? 0) / NS_PER_MS || DEFAULT_INTERVAL_MS) >= NOTABLE_MS;
  const hasCheck = check?.Test !== undefined && check.Test[0] !== "NONE";
  const isLate = reason ? reason.kind === "start-period" : isFirstStart && hasCheck && isRare;
  return isLate ? "check" : undefined;
}

export function delayLine(delays: Delays, { services }: Snapshot): string | undefined {
  const told = [...delays.values()].flatMap((delay) => {
    const service = services.get(delay.serviceId);
    return (service && explain(delay, service)) ?? [];
  });
  const [longest] = told.sort((a, b) => b.ms - a.ms);
  if (longest === undefined || longest.ms < NOTABLE_MS) return undefined;
  return plainLine(`This deploy spent ${Math.round(longest.ms / 1_000)} s ${longest.text}`);
}

function explain(
  { cause, ms, taskIds }: Delay,
  { Spec, PreviousSpec, tasks }: StackService,
): { readonly ms: number; readonly text: string } | undefined {
  const { Name } = Spec;
  if (cause === "pull") {
    const [was, is] = [PreviousSpec, Spec].map((one) => one?.TaskTemplate?.ContainerSpec?.Image);
    // The order of layers helps only a node that has an earlier version of the image.
    const isRebuilt = was !== undefined && was !== is;
    const more = isRebuilt
      ? ". Put what changes often into its last layers."
      : ", which its node had to fetch first.";
    return { ms, text: `on the image of ${Name}${more}` };
  }
  if (cause === "check") {
    const fix = "With start_period and start_interval, Docker 25 or later checks sooner.";
    return { ms, text: `waiting for the health check of ${Name}. ${fix}` };
  }
  const { StopSignal, StopGracePeriod = DEFAULTS.container.StopGracePeriod } =
    (PreviousSpec ?? Spec).TaskTemplate?.ContainerSpec ?? {};
  const signal = StopSignal || "SIGTERM";
  const wasKilled = tasks.some(
    ({ ID, Status }) => taskIds.includes(ID) && Status.ContainerStatus?.ExitCode === KILLED_CODE,
  );
  if (!wasKilled || /KILL|^9$/i.test(signal)) return undefined;
  const fix = "Handle the signal in the program, or set `init: true` or stop_signal.";
  const text = `stopping ${Name}, which did not end on ${signal} and was killed. ${fix}`;
  // Readings miss the edges of a wait, but a killed task has had its whole grace period.
  const graceMs = StopGracePeriod / NS_PER_MS;
  return { ms: ms > graceMs / 2 ? Math.max(ms, graceMs) : ms, text };
}
