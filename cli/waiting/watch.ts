/**
 * Remembers what one snapshot can't tell: how long tasks have run, and which have crashed since the
 * deploy. It never compares the times of two machines without a wide margin, because clocks differ.
 */

import type { StackChange, StackResult } from "../../shared/domain/api/stack.ts";
import { dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type Delays, withDelays } from "./delays.ts";
import type { MarkedTask } from "./rollout.ts";
import { isWanted } from "./rollout.ts";
import {
  awaitsHealth,
  hasCrashed,
  hasEnded,
  mustComplete,
  otherAddressOf,
  runs,
  type Snapshot,
  type StackService,
  slotOf,
} from "./snapshot.ts";

export interface Crash {
  readonly task: MarkedTask;
  readonly seenAt: Instant;
  /** True if the task may have missed a service that was still starting. */
  readonly isExcused: boolean;
}

export interface Watch {
  readonly result: StackResult;
  readonly services: readonly StackChange[];
  /** On the leader's clock. All other times are this machine's. */
  readonly deployedAt: Instant | undefined;
  readonly first?: Snapshot;
  /** The snapshots have come without a gap since then. */
  readonly steadySince?: Instant;
  /** By task. */
  readonly runningSince: ReadonlyMap<string, Instant>;
  /** By task, since when its container has waited to become healthy. */
  readonly startingSince?: ReadonlyMap<string, Instant>;
  /** By task of a site, since when it has listened on its port at an address that no edge reaches. */
  readonly misboundSince?: ReadonlyMap<string, Instant>;
  /** By service, oldest first. The cluster itself keeps only a slot's last few tasks. */
  readonly crashes: ReadonlyMap<string, readonly Crash[]>;
  /** By service, the last task that it wanted while none ran. Scaling to zero removes the task. */
  readonly notRunning: ReadonlyMap<string, MarkedTask>;
  readonly delays: Delays;
  /** Of the last snapshot, unless an outage has followed it. */
  readonly seenAt?: Instant;
}

/** A task that is this much older than the wait needs no watching, even after a crash or on another clock. */
const ESTABLISHED_MS = 60_000;
const STARTING: readonly string[] = ["assigned", "accepted", "preparing", "ready", "starting"];

export function newWatch(result: StackResult): Watch {
  const { Changes, DeployedAt } = result;
  const services = Changes.filter(({ Kind, Action }) => Kind === "service" && Action !== "remove");
  return {
    result,
    services,
    deployedAt: DeployedAt === undefined ? undefined : Date.parse(DeployedAt),
    runningSince: new Map(),
    crashes: new Map(),
    notRunning: new Map(),
    delays: new Map(),
  };
}

export function afterOutage({
  steadySince: _,
  misboundSince: __,
  seenAt: ___,
  ...watch
}: Watch): Watch {
  return { ...watch, runningSince: new Map(), notRunning: new Map() };
}

export function applySnapshot(watch: Watch, snapshot: Snapshot, now: Instant): Watch {
  const { first = snapshot, steadySince = now } = watch;
  const runningSince = new Map<string, Instant>();
  const misboundSince = new Map<string, Instant>();
  const startingSince = new Map<string, Instant>();
  const crashes = new Map<string, readonly Crash[]>();
  const notRunning = new Map(watch.notRunning);
  for (const { ID, Action } of watch.services) {
    const service = snapshot.services.get(ID);
    if (service === undefined) continue;
    for (const task of service.tasks.filter((one) => runs(one, snapshot))) {
      const ranMs = watch.first === undefined ? ranBefore(task, service, watch, now) : 0;
      runningSince.set(task.ID, watch.runningSince.get(task.ID) ?? now - ranMs);
    }
    const wanted = service.tasks.filter((task) => isWanted(task) && task.isUpToDate);
    for (const task of wanted.filter(otherAddressOf)) {
      misboundSince.set(task.ID, watch.misboundSince?.get(task.ID) ?? now);
    }
    for (const task of wanted.filter(awaitsHealth)) {
      startingSince.set(task.ID, watch.startingSince?.get(task.ID) ?? now);
    }
    const newest = wanted.at(-1);
    if (wanted.some((task) => runs(task, snapshot))) notRunning.delete(ID);
    else if (newest !== undefined) notRunning.set(ID, newest);
    const known = watch.crashes.get(ID) ?? [];
    const earlier = Action === "create" ? [] : (first.services.get(ID)?.tasks ?? []);
    const seen = [...earlier.filter(hasEnded), ...known.map(({ task }) => task)];
    const seenIds = new Set(seen.map((task) => task.ID));
    const added = service.tasks
      .filter((task) => !seenIds.has(task.ID) && hasCrashed(task, service.Spec))
      .map((task) => ({ task, seenAt: now, isExcused: isExcused(task, service, watch, snapshot) }));
    crashes.set(ID, [...known, ...added]);
  }
  const delays = withDelays(watch.delays, watch.services, snapshot, now - (watch.seenAt ?? now));
  const times = { steadySince, runningSince, misboundSince, startingSince, seenAt: now };
  return { ...watch, ...times, first, crashes, notRunning, delays };
}

/**
 * Returns how much of a running task's time before the wait counts as watched. The task has not
 * changed since `UpdatedAt`. A task that follows a crash may be in a loop, and gets no such credit.
 */
function ranBefore(task: MarkedTask, own: StackService, watch: Watch, now: Instant): number {
  const { deployedAt } = watch;
  const ranMs =
    deployedAt === undefined
      ? now - Date.parse(task.Status.Timestamp ?? "")
      : deployedAt - Date.parse(task.UpdatedAt ?? "");
  if (ranMs > ESTABLISHED_MS) return ranMs;
  const slot = slotOf(task, own.Spec);
  const followsCrash = own.tasks.some(
    (one) => one.isUpToDate && hasCrashed(one, own.Spec) && slotOf(one, own.Spec) === slot,
  );
  return deployedAt !== undefined && !followsCrash && ranMs > 0 ? ranMs : 0;
}

/**
 * Any service may need any other, since many files have no `depends_on`. A job that names what it
 * needs is taken at its word, so that a slow bystander does not hide a failing migration.
 */
function isExcused(task: MarkedTask, own: StackService, watch: Watch, snapshot: Snapshot): boolean {
  if (task.Status.State === "rejected") return false;
  const isJob = mustComplete(own, snapshot);
  const named = isJob ? dependenciesOf(own.Spec).map(({ service }) => service) : [];
  return [...snapshot.services.values()].some((other) => {
    if (other === own || (watch.crashes.get(other.ID)?.length ?? 0) > 0) return false;
    if (named.length > 0 && !named.includes(other.Spec.Name ?? "")) return false;
    const isUnderWay = ({ Status: { State } }: MarkedTask): boolean =>
      STARTING.includes(State) || (State === "running" && !isJob && mustComplete(other, snapshot));
    return other.tasks.some((one) => isWanted(one) && isUnderWay(one));
  });
}
