/** Decides when each service takes the newest version of a file that has changed. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Config, Secret, Service } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import {
  DEPLOY_DELAY_MS,
  FILE_KINDS,
  type FileKind,
  fileIds,
  ROLLOUT_DELAY_MS,
  replacedVersions,
} from "../../control/file-versions.ts";
import { rollbackOf } from "../../orchestrator/next-spec.ts";
import { isOneOffJob } from "../../orchestrator/policy.ts";
import { dataVersionOf } from "../../store/data-versions.ts";
import type { ReadTx } from "../../store/types.ts";

/** A file whose newest version has not reached its services. */
export interface Rollout {
  readonly kind: FileKind;
  readonly name: string;
  /** The versions that store the rollout. They end together, or a later one would undo a rollback. */
  readonly pending: readonly (Secret | Config)[];
  /** Maps each older version's id to the newest. Services that were rolled back use any of them. */
  readonly newest: ReadonlyMap<string, string>;
  readonly dueMs: Instant;
  /** Set if a stack's deploy made the newest version. That stack's services are due later. */
  readonly deploy?: { readonly stack: string; readonly sinceMs: Instant; readonly dueMs: Instant };
}

export interface Follower {
  readonly service: Service;
  readonly dueMs: Instant;
  /** True if the service waits for its own update. */
  readonly isOfDeploy: boolean;
}

export function rolloutsOf(tx: ReadTx, now: Instant): readonly Rollout[] {
  return FILE_KINDS.flatMap((kind) => {
    const waiting = [...tx.all(kind)].filter(({ rolloutAtMs }) => rolloutAtMs !== undefined);
    return [...Map.groupBy(waiting, ({ spec }) => spec.Name ?? "")].map(([name, pending]) => {
      const [current] = tx.by(kind, "name", name);
      const newest = new Map(current === undefined ? [] : replacedVersions(tx, kind, current));
      return { kind, name, pending, newest, ...timesOf(pending, now) };
    });
  });
}

/** The length of the stored delay tells a deploy from `skep secret set`. */
function timesOf(pending: Rollout["pending"], now: Instant): Pick<Rollout, "dueMs" | "deploy"> {
  const last = pending.reduce((a, b) => (dataVersionOf(b) > dataVersionOf(a) ? b : a));
  const { rolloutAtMs: at = now, meta, spec } = last;
  const stack = spec.Labels?.[STACK_LABEL];
  // A time far beyond the delay is from a clock that was ahead, so the rollout is due.
  const plausible = (ms: Instant, delayMs: number): Instant => (ms > now + 2 * delayMs ? now : ms);
  if (stack === undefined || at - meta.updatedMs < DEPLOY_DELAY_MS / 2) {
    const first = Math.min(...pending.map(({ rolloutAtMs = now }) => rolloutAtMs));
    return { dueMs: plausible(first, ROLLOUT_DELAY_MS) };
  }
  const sinceMs = at - DEPLOY_DELAY_MS;
  return {
    dueMs: plausible(sinceMs + ROLLOUT_DELAY_MS, ROLLOUT_DELAY_MS),
    deploy: { stack, sinceMs, dueMs: plausible(at, DEPLOY_DELAY_MS) },
  };
}

/** Returns the services that have yet to take the newest version. */
export function followersOf(tx: ReadTx, rollout: Rollout): readonly Follower[] {
  const users = [...rollout.newest.keys()].flatMap((id) => tx.by("service", rollout.kind, id));
  return [...new Set(users)].flatMap((service) => followerOf(tx, rollout, service) ?? []);
}

function followerOf(tx: ReadTx, rollout: Rollout, service: Service): Follower | undefined {
  const { kind, newest, dueMs, deploy } = rollout;
  const { id, spec, specVersion } = service;
  if (isOneOffJob(spec) || service.hold?.isLeaving) return undefined;
  if (!fileIds(kind, spec).some((fileId) => newest.has(fileId))) return undefined;
  if (deploy === undefined) return { service, dueMs, isOfDeploy: false };
  // The rollout stays open for minutes, and must not undo a rollback in that time.
  const revision = tx.get("specRevision", specRevisionId(id, specVersion));
  if (revision && rollbackOf(revision) && revision.meta.createdMs >= deploy.sinceMs)
    return undefined;
  const isOfDeploy = spec.Labels?.[STACK_LABEL] === deploy.stack;
  return { service, dueMs: isOfDeploy ? deploy.dueMs : dueMs, isOfDeploy };
}

/**
 * Returns the files whose new data the service expects from a deploy. It takes them all at once,
 * because one file's new data may not fit another's old.
 */
export function awaitedDeploy(
  tx: ReadTx,
  service: Service,
  now: Instant,
  rollouts: readonly Rollout[] = rolloutsOf(tx, now),
): { readonly files: readonly string[]; readonly untilMs: Instant } | undefined {
  const awaited = rollouts.filter((one) => followerOf(tx, one, service)?.isOfDeploy);
  if (awaited.length === 0) return undefined;
  return {
    files: awaited.map(({ kind, name }) => `${kind} ${name}`),
    untilMs: Math.max(...awaited.map(({ deploy }) => deploy?.dueMs ?? now)),
  };
}
