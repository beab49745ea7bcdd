/** Changes services to the newest version of their secrets and configs. */

import type { Service } from "../../../shared/domain/objects.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { withFiles } from "../../control/file-versions.ts";
import { UNDEPLOYED, withoutUndeployed } from "../../control/undeployed.ts";
import {
  type Attempts,
  attemptsAmong,
  holdForAttempts,
} from "../../orchestrator/attempt-writes.ts";
import { keepRevision, withRoomInHistory } from "../../orchestrator/history.ts";
import { changedService } from "../../orchestrator/next-spec.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { membersOf, stackOf } from "../stacks/members.ts";
import { awaitedDeploy, type Follower, followersOf, type Rollout, rolloutsOf } from "./due.ts";

/** The store refuses a much larger entry. The next write does the rest. */
const MAX_BYTES = 2 << 20;
/** A write holds the service's spec, its previous spec and the revision. */
const COPIES_OF_A_SPEC = 3;
const CAUSE = { cause: "new secrets or configs", origin: "new-files" } as const;

interface Step extends Follower {
  readonly rollout: Rollout;
}

function stepsOf(tx: ReadTx, rollouts: readonly Rollout[], now: Instant): readonly Step[] {
  return rollouts.flatMap((rollout) =>
    followersOf(tx, rollout).map((one) => {
      const wait = one.isOfDeploy ? awaitedDeploy(tx, one.service, now, rollouts) : undefined;
      return { ...one, rollout, dueMs: wait?.untilMs ?? one.dueMs };
    }),
  );
}

/** Returns when the next write is due, or null if no rollout waits. */
export function nextRollout(tx: ReadTx, now: Instant): Instant | null {
  const rollouts = rolloutsOf(tx, now);
  const steps = stepsOf(tx, rollouts, now);
  const ending = rollouts.filter((one) => !steps.some(({ rollout }) => rollout === one));
  const next = [...steps, ...ending].reduce((a, { dueMs }) => Math.min(a, dueMs), Infinity);
  return Number.isFinite(next) ? next : null;
}

/** @returns the names of the services that it changed */
export function rollOut(tx: WriteTx, now: Instant): readonly string[] {
  const rollouts = rolloutsOf(tx, now);
  const steps = stepsOf(tx, rollouts, now);
  let bytes = 0;
  const hasRoom = (more: number): boolean => {
    bytes += more;
    return bytes === more || bytes <= MAX_BYTES;
  };
  const due = Map.groupBy(
    steps.filter(({ dueMs }) => dueMs <= now),
    ({ service }): ServiceId => service.id,
  );
  const changed: string[] = [];
  const servicesOf = (stack: string | undefined): readonly Service[] =>
    stack === undefined ? [] : membersOf(tx, "service", stack, true);
  const attempts = new Map<string | undefined, Attempts>();
  for (const id of [...due.keys()].sort()) {
    const service = tx.get("service", id);
    if (service === undefined) continue;
    if (!hasRoom(COPIES_OF_A_SPEC * JSON.stringify(service.spec).length)) return changed;
    const stack = stackOf(service);
    const before = cached(attempts, stack, () => attemptsAmong(tx, servicesOf(stack)));
    change(tx, service, due.get(id) ?? [], now);
    if (before.tasks.length > 0) holdForAttempts(tx, before, servicesOf(stack), now);
    changed.push(service.spec.Name ?? id);
  }
  const open = new Set(steps.filter(({ dueMs }) => dueMs > now).map(({ rollout }) => rollout));
  for (const { kind, pending } of rollouts.filter((one) => one.dueMs <= now && !open.has(one))) {
    if (!hasRoom(pending.reduce((sum, { data }) => sum + data.length, 0))) return changed;
    for (const { rolloutAtMs, ...done } of pending) tx.update(kind, done);
  }
  return changed;
}

/** Keeps `specSince`, so that a client's update that was decided before is not out of sequence. */
function change(tx: WriteTx, service: Service, steps: readonly Step[], now: Instant): void {
  const spec = withFiles(
    service.spec,
    new Map(steps.flatMap(({ rollout }) => [...rollout.newest])),
  );
  const cause = steps.some(({ isOfDeploy }) => isOfDeploy) ? UNDEPLOYED : CAUSE;
  const changed = changedService(service, spec, service.registryAuth, now, cause);
  const next = withRoomInHistory(tx, withoutUndeployed(tx, changed));
  tx.update("service", next.service);
  keepRevision(tx, next.revision);
}
