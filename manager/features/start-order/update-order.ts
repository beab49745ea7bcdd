/** Decides what a service with the label `skep.after.updates` still waits for. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Dependency } from "../../../shared/domain/labels/start-condition.ts";
import type { Hold, Service, Task } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { isStopped, stoppedText } from "../../../shared/domain/specs/stopped.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { IF_IT_HANGS, LONG_ATTEMPT_MS } from "../../orchestrator/attempts.ts";
import { chainOf, released, waitFor, waiting, withHold } from "../../orchestrator/hold.ts";
import { runsToAnEnd } from "../../orchestrator/one-shot.ts";
import { isOneOffJob } from "../../orchestrator/policy.ts";
import { isAtWork } from "../../orchestrator/slot-successor.ts";
import type { ReadTx } from "../../store/types.ts";
import { failedForGood, lastFailure, meetsNow, rollbackTo } from "./present-spec.ts";
import { findCircle } from "./start-order.ts";
import { isIdleForSteps, rivalStepsOf } from "./steps.ts";

/** A client that sends a stack's services one by one has finished after a pause of this length. */
const PAUSE_MS = 30_000;
/** Calls that never pause extend the wait no further than this. */
const MAX_EXPECTING_MS = 300_000;
const AFTER_LAST_CALL = `until ${PAUSE_MS / 1000} s after the deploy's last call`;

export interface Judgement {
  /** The service to store. */
  readonly service: Service;
  readonly wakeAt: Instant | null;
}

interface Obstacle {
  readonly dependency: Dependency;
  readonly remark?: string | undefined;
  readonly isStuck?: boolean;
  /** When the remark changes. */
  readonly wakeAt?: Instant;
}

export function judgeHold(tx: ReadTx, service: Service, hold: Hold, now: Instant): Judgement {
  // Rollbacks can close a circle, in which nobody would ever be released.
  const isFree = service.waitsFor === undefined && findCircle(tx, service.spec) !== undefined;
  const chain = isFree ? [] : chainOf(tx, service.spec);
  const until = hold.expectsUpdates ? expectedUntil(tx, service, hold.sinceMs, now) : now;
  const expected = chain.filter((one) => now < until && mayBeUpdated(tx, service, one));
  const obstacles = chain.flatMap((dependency): Obstacle | readonly Obstacle[] => {
    if (!expected.includes(dependency)) return obstacleOf(tx, hold, dependency, now) ?? [];
    return { dependency, remark: `an update of ${dependency.service} may come ${AFTER_LAST_CALL}` };
  });
  const ownUntil = obstacles.length > 0 ? now : ownUpdateUntil(tx, service, chain, now);
  if (ownUntil > now) {
    const remark = `a later deploy may update ${service.spec.Name} too, ${AFTER_LAST_CALL}`;
    obstacles.push(...chain.map((dependency) => ({ dependency, remark })));
  }
  if (obstacles.length === 0) return { service: released(service), wakeAt: null };
  const isStuck = obstacles.some((one) => one.isStuck) && expected.length === 0;
  const unmet = obstacles.map(({ dependency }) => dependency);
  const remarks = new Set(obstacles.flatMap(({ remark }) => remark ?? []));
  const isIdle = isIdleForSteps(tx, service, hold, isStuck);
  if (isIdle && isStuck && isHeld(service) && rivalStepsOf(tx, service).length > 0) {
    const { Name } = service.spec;
    remarks.add(
      `${Name} is down meanwhile: \`skep service rollback ${Name}\` starts its last version`,
    );
  }
  const wait = waitFor(unmet, ...remarks);
  const expectsUpdates = expected.length > 0;
  const next = service.waitsFor === undefined ? service : waiting(service, wait);
  const settled = !expectsUpdates && { settledIndex: hold.settledIndex ?? tx.index };
  const times = [expectsUpdates ? until : ownUntil, ...obstacles.map(({ wakeAt = now }) => wakeAt)];
  const coming = times.filter((time) => time > now);
  return {
    service: withHold(next, { ...hold, ...wait, isIdle, isStuck, expectsUpdates, ...settled }),
    wakeAt: coming.length > 0 ? Math.min(...coming) : null,
  };
}

/**
 * A later deploy may send the mended job first. Its success must not release the held spec while
 * that spec's successor is on its way.
 */
function ownUpdateUntil(
  tx: ReadTx,
  service: Service,
  chain: readonly Dependency[],
  now: Instant,
): Instant {
  const { hold, specSince = 0 } = service;
  if (hold?.settledIndex === undefined || !isHeld(service)) return now;
  const from = Math.max(hold.settledIndex, specSince + 1);
  const others = chain.flatMap((one) => tx.by("service", "name", one.service));
  const calls = others.filter((other) => (other.specSince ?? 0) >= from);
  if (calls.length === 0) return now;
  return expectedUntil(tx, service, Math.max(...calls.map((one) => writtenMs(tx, one))), now);
}

function writtenMs(tx: ReadTx, { id, specVersion }: Service): Instant {
  return tx.get("specRevision", specRevisionId(id, specVersion))?.meta.createdMs ?? 0;
}

/** Returns when a deploy that was under way at `sinceMs` counts as finished. */
function expectedUntil(tx: ReadTx, { spec }: Service, sinceMs: Instant, now: Instant): Instant {
  // An earlier leader's clock was far ahead.
  if (sinceMs > now + PAUSE_MS) return now;
  const stack = spec.Labels?.[STACK_LABEL];
  let lastCall = sinceMs;
  tx.each("service", (other) => {
    if (stack === undefined || other.spec.Labels?.[STACK_LABEL] !== stack) return;
    lastCall = Math.max(lastCall, writtenMs(tx, other));
  });
  return Math.min(lastCall + PAUSE_MS, sinceMs + MAX_EXPECTING_MS);
}

/**
 * Only a call that comes after the service's own is sure to be of the same deploy. An earlier one
 * may be the last call of the deploy before.
 */
function mayBeUpdated(tx: ReadTx, service: Service, { service: name }: Dependency): boolean {
  const [other] = tx.by("service", "name", name);
  return other === undefined || (other.specSince ?? 0) < (service.specSince ?? 0);
}

function obstacleOf(
  tx: ReadTx,
  hold: Hold,
  dependency: Dependency,
  now: Instant,
): Obstacle | undefined {
  const { service: name, condition } = dependency;
  const stuck = (remark: string): Obstacle => ({ dependency, remark, isStuck: true });
  const [other] = tx.by("service", "name", name);
  if (other === undefined) return stuck(`${name} does not exist: create it, or change skep.after`);
  const back = rollbackTo(tx, other);
  const hasFailed = back?.isAutomatic === true && condition === "completed";
  if (hasFailed || (back !== undefined && back.atMs > hold.sinceMs)) {
    return stuck(`${name} was rolled back: deploy again, or roll back`);
  }
  if (meetsNow(tx, other, condition) || wantedReplicas(other) === 0) return undefined;
  // A server may be stopped for days, but a migration must have run before the new spec does.
  if (isStopped(other)) return condition === "completed" ? stuck(stoppedText(name)) : undefined;
  if (other.hold !== undefined) return { dependency };
  const failed = failedForGood(tx, other);
  if (failed !== undefined) {
    return stuck(`${name} failed (${errorOf(failed)}): deploy again, or roll back`);
  }
  const isPaused = other.updateStatus?.state === "paused" && other.canary?.phase !== "waiting";
  const mayComplete = condition === "completed" && (!isOneOffJob(other.spec) || isHeld(other));
  if (isPaused && !mayComplete) return stuck(`the update of ${name} is paused`);
  if (condition !== "completed") return { dependency };
  const attempt = tx.by("task", "service", other.id).find(isAtWork);
  const longAt = attempt && runsToAnEnd(other.spec) && attempt.meta.updatedMs + LONG_ATTEMPT_MS;
  if (longAt && now >= longAt)
    return { dependency, remark: `${name} has run for more than a minute. ${IF_IT_HANGS}` };
  const failure = lastFailure(tx, other);
  const remark = failure && `${name} failed (${errorOf(failure)}) and tries again`;
  return { dependency, remark, ...(longAt && { wakeAt: longAt }) };
}

function errorOf({ status }: Task): string {
  return status.err || status.message;
}
