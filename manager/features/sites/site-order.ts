/** Decides what the edges must know of one service. */

import { failsCheck } from "../../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { STICKY_LABEL } from "../../../shared/domain/network/labels.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { rangeOf, wakes, wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { STRIP_LABEL, WAIT_LABEL } from "../../../shared/features/sites/application-labels.ts";
import {
  CANARY_SHARE_LABEL,
  redirectsOf,
  routesOf,
} from "../../../shared/features/sites/labels.ts";
import type { HttpRoute } from "../../../shared/features/sites/route.ts";
import { placeOf } from "../../../shared/features/sites/route-text.ts";
import type { Detour, SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { hasCanary, isHeldBack } from "../../orchestrator/canary.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";
import type { ReadTx } from "../../store/types.ts";
import { ownerOf } from "./claims.ts";
import { rulesOf } from "./rules/in-force.ts";
import { trialOrderOf } from "./trial/judged.ts";

export interface SitePlan {
  /** Undefined if the service has no place of its own. */
  readonly order: SiteOrder | undefined;
  /** The order changes at this time, even if nothing else does. */
  readonly wakeAt: Instant | null;
}

/** A replacement that takes longer is stuck, and visitors get the 503 page at once. */
export const REPLACEMENT_MS: number = 5 * 60_000;
/** The edges have the new task well before the hold ends. */
export const SETTLE_MS = 5_000;

/** @param inheritedMs when the service took over a place that another one was serving */
export function planSite(
  tx: ReadTx,
  service: Service,
  now: Instant,
  inheritedMs: Instant = Number.NEGATIVE_INFINITY,
): SitePlan {
  const spec = servedSpec(service);
  const isOwn = (at: Parameters<typeof placeOf>[0]): boolean =>
    ownerOf(tx, placeOf(at))?.id === service.id;
  const [routes, redirects] = [routesOf(spec).filter(isOwn), redirectsOf(spec).filter(isOwn)];
  if (routes.length + redirects.length === 0) return { order: undefined, wakeAt: null };
  const tasks = tx.by("task", "service", service.id);
  const versions = versionsOf(tx, service, tasks);
  const newVersion = newVersionOf(service, versions);
  const percent = labelOf(service.spec, CANARY_SHARE_LABEL);
  const waitMs = labelOf(spec, WAIT_LABEL);
  const lost = tasks.flatMap(({ id, nodeId, status }) =>
    status.state === "running" && isUnreachable(tx.get("node", nodeId)) ? [id] : [],
  );
  const detours = versions.flatMap((version) => detoursOf(routes, version));
  const holdsUntil = holdsUntilOf(tasks, inheritedMs);
  const holds = now < holdsUntil && !isStopped(service);
  const rules = rulesOf(tx, service);
  // No request would start a task of such a service.
  const isFixed = service.scale?.isPinned === true || isStopped(service);
  const rests = isStopped(service) || (!!spec.Mode?.Replicated && wantedReplicas(service) === 0);
  const order: SiteOrder = {
    ...(rules ? { kind: "protected", rules } : { kind: "site" }),
    id: service.id,
    name: spec.Name ?? "",
    routes,
    redirects,
    ...(newVersion && percent !== undefined && { canary: { tasks: newVersion.tasks, percent } }),
    ...trialOrderOf(tx, service, newVersion && percent),
    ...(isSticky(service, versions) && { sticky: true }),
    ...(newVersion && { newVersion }),
    ...(labelOf(spec, STRIP_LABEL) === "on" && { strips: true }),
    ...(waitMs !== undefined && { waitMs }),
    ...(lost.length > 0 && { lost }),
    ...(detours.length > 0 && { detours }),
    ...(rangeOf(spec) && { scales: true }),
    ...(rests && { rests }),
    wakes: wakes(spec) && !isFixed && !failsToStart(service, tasks),
    holds,
  };
  return { order, wakeAt: holds ? holdsUntil : null };
}

/**
 * True if no task runs, and the present spec has failed twice since the count last changed.
 * Visitors of a broken image then get the 503 page at once. One failure may be an accident.
 */
function failsToStart(service: Service, tasks: readonly Task[]): boolean {
  if (wantedReplicas(service) === 0) return false;
  if (tasks.some((task) => isWanted(task) && task.status.state === "running")) return false;
  const failures = tasks.filter(
    ({ status, specVersion, meta }) =>
      (status.state === "failed" || status.state === "rejected" || status.state === "complete") &&
      specVersion === service.specVersion &&
      meta.createdMs >= (service.scale?.sinceMs ?? 0),
  );
  return failures.length >= 2;
}

/** The tasks of one spec that have not ended. */
interface Version {
  readonly specVersion: number;
  readonly spec: ServiceSpec;
  readonly isOutdated: boolean;
  readonly tasks: readonly Task[];
}

function versionsOf(tx: ReadTx, service: Service, tasks: readonly Task[]): readonly Version[] {
  const live = tasks.filter(({ status }) => !isTerminal(status.state));
  return [...Map.groupBy(live, ({ specVersion }) => specVersion)].map(([specVersion, alike]) => {
    const spec =
      tx.get("specRevision", specRevisionId(service.id, specVersion))?.spec ?? service.spec;
    const isOutdated = compareSpecs(spec, servedSpec(service)) === "task";
    return { specVersion, spec, isOutdated, tasks: alike };
  });
}

/** Lists the canary's tasks from their creation, so that an edge knows them before they run. */
function newVersionOf(service: Service, versions: readonly Version[]): SiteOrder["newVersion"] {
  if (!isHeldBack(service)) return undefined;
  const previous = service.previousSpecVersion ?? 0;
  const tasks = versions
    .filter(({ specVersion, isOutdated }) => specVersion > previous && !isOutdated)
    .flatMap((version) => version.tasks.map(({ id }) => id));
  return tasks.length === 0 ? undefined : { after: previous, tasks };
}

/**
 * An update with a canary is sticky until its last old task is gone. After the promotion a visitor
 * keeps only its task: to keep its version, all visitors would crowd on the last old tasks.
 */
function isSticky(service: Service, versions: readonly Version[]): boolean {
  if (labelOf(servedSpec(service), STICKY_LABEL) === "on") return true;
  return hasCanary(service.spec) && versions.some(({ isOutdated }) => isOutdated);
}

const targetOf = ({ port, protocol }: HttpRoute): string => `${port} ${protocol}`;

/** An outdated task serves a route where its own spec says, if its spec has that route at all. */
function detoursOf(routes: readonly HttpRoute[], version: Version): readonly Detour[] {
  const own = routesOf(version.spec);
  if (!version.isOutdated || own.length === 0) return [];
  const tasks = version.tasks.map(({ id }) => id);
  return [...Map.groupBy(routes, targetOf)].flatMap(([target, alike]): Detour[] => {
    const [first] = alike;
    if (first === undefined || own.some((route) => targetOf(route) === target)) return [];
    const places = new Set(alike.map(placeOf));
    const old = own.find((route) => places.has(placeOf(route)));
    const instead = old && { instead: { port: old.port, protocol: old.protocol } };
    return [{ tasks, port: first.port, protocol: first.protocol, ...instead }];
  });
}

/**
 * Requests wait while a task takes over from one that Skep stops, as in a stop-first update or a
 * drain. They don't wait for a service's first task, nor for the successor of a task that failed.
 */
function holdsUntilOf(tasks: readonly Task[], inheritedMs: Instant): Instant {
  let until = Number.NEGATIVE_INFINITY;
  for (const slot of Map.groupBy(tasks, ({ slot, nodeId }) => slot || nodeId).values()) {
    const [next, earlier] = slot.toSorted((a, b) => b.meta.createdMs - a.meta.createdMs);
    // An update's rejected task may lie between the two.
    const before = slot.find(({ id }) => id === next?.replaces) ?? earlier;
    // A drain or a volume's move stops the task in one entry, and the next entry has its successor.
    if (next?.desiredState === "shutdown" && isHandingOver(next)) {
      until = Math.max(until, next.meta.updatedMs + SETTLE_MS);
    }
    if (next === undefined || !isWanted(next) || isTerminal(next.status.state)) continue;
    const relieves = before !== undefined && isHandingOver(before);
    // A successor may have pulled its image for long before the old task stopped.
    const stoppedMs =
      before !== undefined && before.id === next.replaces ? before.meta.updatedMs : 0;
    const sinceMs = relieves ? Math.max(inheritedMs, next.meta.createdMs, stoppedMs) : inheritedMs;
    const serves = next.status.state === "running" && !failsCheck(next);
    const endMs = serves ? next.meta.updatedMs + SETTLE_MS : Infinity;
    until = Math.max(until, Math.min(sinceMs + REPLACEMENT_MS, endMs));
  }
  // A service that is new has no tasks yet.
  return Math.max(until, inheritedMs + SETTLE_MS);
}

function isHandingOver({ status }: Task): boolean {
  return status.state === "running" || status.state === "shutdown";
}
