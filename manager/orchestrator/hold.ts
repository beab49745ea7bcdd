/**
 * Holds the update of a service with the label `skep.after.updates`. Every new spec that needs new
 * tasks begins held, because its transaction may yet change the awaited services. ../features/start-order
 * judges the conditions afterwards, and releases the service.
 *
 * INVARIANT: while a service is held, `previousSpec` is the spec that it serves.
 */

import {
  dependenciesOf,
  describeDependencies,
  updateDependenciesOf,
} from "../../shared/domain/labels/after-labels.ts";
import type { Dependency } from "../../shared/domain/labels/start-condition.ts";
import type { Hold, Port, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { portKey } from "../../shared/domain/specs/published-ports.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { isHeld, publishedSpec, servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { endpointOf, portsOf } from "../allocator/allocation.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx } from "../store/types.ts";
import { compareSpecs } from "./dirty.ts";
import { isSkipped } from "./one-shot.ts";
import { isJob, isOneOffJob, modeOf, replicasOf } from "./policy.ts";
import type { ServiceView } from "./service-view.ts";

/** What a hold or a first start waits for, in words and as a value. */
export type Wait = Required<Pick<Hold, "reason" | "unmet">>;

export function waitFor(unmet: readonly Dependency[], ...remarks: readonly string[]): Wait {
  return { reason: [describeDependencies(unmet), ...remarks].join("; "), unmet };
}

/** Keeps the service's tasks from getting nodes. */
export function waiting(service: Service, { reason, unmet = [] }: Pick<Hold, keyof Wait>): Service {
  return { ...service, waitsFor: reason, unmet };
}

/** Returns undefined for a spec whose updates wait for nothing. */
export function holdOfNew(spec: ServiceSpec, now: Instant): Hold | undefined {
  const dependencies = updateDependenciesOf(spec);
  if (dependencies.length === 0) return undefined;
  const wait = waitFor(dependencies);
  return { sinceMs: now, ...wait, isIdle: false, expectsUpdates: false, isStuck: false };
}

/**
 * Returns what the spec's updates wait for, and what those services' updates wait for in turn: a
 * proxy waits for the migration of its app, also if the app does not change.
 */
export function chainOf(tx: ReadTx, spec: ServiceSpec): readonly Dependency[] {
  const keyOf = (one: Dependency): string => `${nameKey(one.service)} ${one.condition}`;
  const chain = new Map(updateDependenciesOf(spec).map((one) => [keyOf(one), one]));
  for (const { service: name } of chain.values()) {
    const [next] = tx.by("service", "name", name);
    for (const one of next === undefined ? [] : updateDependenciesOf(next.spec)) {
      if (tx.by("service", "name", one.service).length > 0) chain.set(keyOf(one), one);
    }
  }
  return [...chain.values()];
}

/** Returns all that the service may be waiting for. */
export function awaitedOf(tx: ReadTx, { spec, hold }: Service): readonly Dependency[] {
  const chain = hold === undefined ? [] : chainOf(tx, spec);
  return chain.length > 0 ? chain : dependenciesOf(spec);
}

/** Returns the hold that the service has once `next` is its spec. */
export function holdAfter(service: Service, next: ServiceSpec, now: Instant): Hold | undefined {
  const hold = holdOfNew(next, now);
  // Each spec of a job is another run.
  const isRun = isOneOffJob(next);
  const keepsTasks = !isRun && compareSpecs(service.spec, next) !== "task";
  if (keepsTasks && service.hold?.attempts !== undefined) {
    // A service that gets a new spec stays.
    const { isLeaving, ...kept } = service.hold;
    return kept;
  }
  if (hold === undefined) return undefined;
  if (keepsTasks) return service.hold;
  if (!isHeld(service)) {
    return { ...hold, isIdle: isRun || isSkipped(service) || servesNothing(service) };
  }
  const isIdle = isRun || service.hold?.isIdle === true;
  const isUndone = !isIdle && compareSpecs(servedSpec(service), next) !== "task";
  const ports = service.hold?.hasNewPorts && { hasNewPorts: true };
  return isUndone ? undefined : { ...hold, isIdle, ...ports };
}

/** A service that the load has scaled to zero still serves: the next request wakes it. */
export function servesNothing(service: Service): boolean {
  if (isStopped(service)) return true;
  return replicasOf(service, 1) === 0 && rangeOf(service.spec) === undefined;
}

/** Shows the hold as the update's status, unless a user has paused the update. */
export function withHold(service: Service, hold: Hold): Service {
  if (service.waitsFor !== undefined || isPausedByUser(service)) return { ...service, hold };
  // A rollback that waits for a step keeps its rules.
  const isBack = hold.attempts !== undefined && service.updateStatus?.state === "rollback_started";
  const state = isBack ? "rollback_started" : hold.isStuck ? "paused" : "updating";
  const startedMs = service.updateStatus?.startedMs ?? hold.sinceMs;
  const reason = { kind: "awaits-services" } as const;
  return { ...service, hold, updateStatus: { state, startedMs, message: hold.reason, reason } };
}

/** Gives a held service its new spec's ports at once, if one of these specs takes an old port. */
export function yieldPorts(service: Service, specs: readonly ServiceSpec[]): Service {
  const { hold, spec, endpoint } = service;
  if (hold === undefined || !isHeld(service)) return service;
  const keyOf = (port: Port): string => portKey(port.publishedPort, port.protocol);
  const keysOf = (one: ServiceSpec): readonly string[] => portsOf(one.EndpointSpec).map(keyOf);
  const own = new Set(keysOf(spec));
  const old = (endpoint?.ports ?? []).filter((port) => port.publishedPort !== 0).map(keyOf);
  const given = new Set(old.filter((key) => !own.has(key)));
  if (given.size === 0 || !specs.flatMap(keysOf).some((key) => given.has(key))) return service;
  const next = endpointOf(spec.EndpointSpec, { ...service, spec: publishedSpec(service) });
  return { ...service, endpoint: next, hold: { ...hold, hasNewPorts: true } };
}

/** Lets the new spec reach the tasks, or a new service start. */
export function released(service: Service): Service {
  const { hold, waitsFor, unmet, updateStatus, ...rest } = service;
  if (!isHeld(service)) return { ...rest, ...(updateStatus && { updateStatus }) };
  const served = { ...service, spec: publishedSpec(service) };
  const free = { ...rest, endpoint: endpointOf(service.spec.EndpointSpec, served) };
  // A job and a skipped spec have no rolling update that would end the status.
  if (updateStatus === undefined || isJob(modeOf(service.spec)) || isSkipped(service)) return free;
  if (isPausedByUser(service)) return { ...free, updateStatus };
  const goesOn =
    updateStatus.state === "rollback_started"
      ? { message: "rollback in progress" }
      : ({ state: "updating", message: "update in progress" } as const);
  const { reason, ...status } = updateStatus;
  return { ...free, updateStatus: { ...status, ...goesOn } };
}

function isPausedByUser({ updateStatus, hold }: Service): boolean {
  return updateStatus?.state === "paused" && hold?.isStuck !== true;
}

/**
 * A held service as a new task sees it. An earlier update may be unfinished or broken, so a slot
 * keeps the spec that it has.
 * @param replaced the task before it in its slot
 */
export function servedTo(view: ServiceView, service: Service, replaced?: Task): Service {
  const spec = servedSpec(service);
  const own = replaced && view.specOf(replaced.specVersion);
  if (replaced && own && compareSpecs(own, spec) === "task") {
    return { ...service, spec: own, specVersion: replaced.specVersion };
  }
  return { ...service, spec, specVersion: service.previousSpecVersion ?? service.specVersion };
}

export function placeOf(task: Task): string {
  return task.slot === 0 ? task.nodeId : String(task.slot);
}
