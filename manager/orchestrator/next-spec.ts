/**
 * Computes a service's next spec, and the revision that tasks refer to by version. Versions only
 * grow, also for a rollback, so the task with the higher version is the later one. dirty.ts decides
 * whether to replace tasks.
 */

import type { Draft } from "../../shared/domain/codec.ts";
import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { withPresentProtections } from "../../shared/domain/specs/protections.ts";
import { isHeld, publishedSpec } from "../../shared/domain/specs/served-spec.ts";
import type { UpdateFailure } from "../../shared/domain/specs/update-reason.ts";
import { scaleAfter } from "../../shared/features/autoscale/count.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { endpointOf } from "../allocator/allocation.ts";
import { isScheduled } from "../features/cron/labels.ts";
import { scheduleOf } from "../features/cron/schedule.ts";
import { newMeta } from "../store/new-meta.ts";
import { withPresentVolumes } from "../volumes/lasting-mounts.ts";
import { ranImageAfter, ranImageOf, withRanImage } from "../volumes/ran-images.ts";
import { canaryAfter, previousAfter } from "./canary.ts";
import { compareSpecs } from "./dirty.ts";
import { historyAfter, historyOf, withVersion } from "./history.ts";
import { holdAfter, holdOfNew, withHold } from "./hold.ts";
import { isSkipped, skipped, staysSkipped } from "./one-shot.ts";
import { hasFailedByRequests, isJob, modeOf } from "./policy.ts";

export interface ServiceWithRevision {
  readonly service: Service;
  readonly revision: SpecRevision;
}

/** What has changed a spec, in words and as a value. */
export type Cause = Pick<SpecRevision, "cause" | "origin">;

export function newService(
  id: ServiceId,
  spec: ServiceSpec,
  registryAuth: Uint8Array | undefined,
  now: Instant,
): ServiceWithRevision {
  const service: Draft<Service> = {
    id,
    meta: newMeta(),
    spec,
    specVersion: 1,
    endpoint: endpointOf(spec.EndpointSpec),
  };
  const hold = holdOfNew(spec, now);
  const scale = scaleAfter(undefined, spec, now);
  const fields = { ...(hold && { hold }), ...(scale && { scale }) };
  return withRevision({ ...service, ...fields }, registryAuth, now);
}

/**
 * Drops an earlier update's status, except that scaling resumes neither a user's pause nor a version
 * that has failed its requests.
 * @param cause what changed it, if it is no plain update
 */
export function changedService(
  service: Service,
  spec: ServiceSpec,
  registryAuth: Uint8Array | undefined,
  now: Instant,
  cause?: Cause,
): ServiceWithRevision {
  const canary = canaryAfter(service, spec);
  const fields = {
    ...previousAfter(service, spec),
    // No update of a job's tasks finishes it.
    history: isJob(modeOf(spec))
      ? withVersion(service, service.specVersion + 1)
      : historyAfter(service, spec),
    ...(canary && { canary }),
    ...pauseAfter(service, spec),
  };
  const changed = moved(service, spec, registryAuth, now, fields, cause);
  // The status tells a waiting client that no task will come.
  const next = staysSkipped(service, spec)
    ? { ...changed, service: skipped(changed.service, now) }
    : changed;
  const hold = holdAfter(service, spec, now);
  if (hold === undefined) return next;
  const held = withHold(next.service, hold);
  // The old tasks keep their ports.
  const { endpoint } = service;
  const keepsPorts = isHeld(held) && endpoint !== undefined && !hold.hasNewPorts;
  return { ...next, service: keepsPorts ? { ...held, endpoint } : held };
}

function pauseAfter(service: Service, next: ServiceSpec): Pick<Service, "updateStatus"> {
  const { spec, updateStatus } = service;
  // Skep gives a reason for each pause of its own.
  const isByUser = updateStatus?.state.endsWith("paused") && updateStatus.reason === undefined;
  if (updateStatus === undefined || !(isByUser || hasFailedByRequests(service))) return {};
  const isScaled = compareSpecs(spec, next) === "none" && !isSame(spec.Mode, next.Mode);
  return isScaled ? { updateStatus } : {};
}

/** Replaces all tasks with the same settings, like `docker service update --force`. */
export function restartedService(
  service: Service,
  now: Instant,
  cause: string,
): ServiceWithRevision {
  const { TaskTemplate: template } = service.spec;
  const TaskTemplate = { ...template, ForceUpdate: (template?.ForceUpdate ?? 0) + 1 };
  return changedService(service, { ...service.spec, TaskTemplate }, service.registryAuth, now, {
    cause,
  });
}

/**
 * For `docker service rollback`. Swaps the specs, so that a second rollback is a redo; but that must
 * not bring a canary or a held update to all tasks.
 */
export function rolledBackService(
  service: Service,
  registryAuth: Uint8Array | undefined,
  now: Instant,
): ServiceWithRevision {
  const { previousSpec: spec = service.spec, previousSpecVersion: specVersion = 0 } = service;
  const message = "manually requested rollback";
  return returnedService(service, { spec, specVersion }, registryAuth, now, message);
}

/** @param to what runs again, under a new version */
export function returnedService(
  service: Service,
  to: Pick<SpecRevision, "spec" | "specVersion">,
  registryAuth: Uint8Array | undefined,
  now: Instant,
  message: string,
  reason?: UpdateFailure,
): ServiceWithRevision {
  const why = { message, ...(reason && { reason }) };
  const spec = withPresentVolumes(to.spec, service.spec);
  const isKnown = historyOf(service).includes(to.specVersion);
  const fields = {
    ...(service.canary === undefined && !isHeld(service) && previousAfter(service, spec)),
    ...(isKnown && { history: withVersion(service, service.specVersion + 1) }),
    // A job's tasks are not updated, so that would never end.
    ...(!isJob(modeOf(to.spec)) && {
      updateStatus: { state: "rollback_started", startedMs: now, ...why } as const,
    }),
  };
  const cause: Cause = {
    cause: `rollback to version ${to.specVersion}`,
    origin: "manual-rollback",
  };
  const next = moved(service, spec, registryAuth, now, fields, cause);
  const ran = ranImageOf(service, to.specVersion);
  const back = ran === undefined ? next : { ...next, service: withRanImage(next.service, ran) };
  const hadCompleted = service.completed?.includes(to.specVersion) === true;
  return hadCompleted ? { ...back, service: skipped(back.service, now) } : back;
}

/** After a failed update. Without a previous spec, so that a failed rollback ends there. */
export function automaticallyRolledBack(
  service: Service,
  now: Instant,
  message: string,
  reason: UpdateFailure,
): ServiceWithRevision {
  const { previousSpecVersion: specVersion = 0 } = service;
  const spec = withPresentProtections(service.previousSpec ?? service.spec, service.spec);
  const registryAuth = service.previousRegistryAuth ?? service.registryAuth;
  const back = returnedService(service, { spec, specVersion }, registryAuth, now, message, reason);
  const { previousSpec, previousSpecVersion, previousRegistryAuth, ...rest } = back.service;
  const cause = `failed update, ${back.revision.cause}`;
  const revision = { ...back.revision, cause, origin: "automatic-rollback" } as const;
  const { requests } = service.updateStatus ?? {};
  // The rollback's status outlasts its reason, and still says which requests have failed.
  if (reason.kind === "more-errors" && requests && rest.updateStatus)
    return { service: { ...rest, updateStatus: { ...rest.updateStatus, requests } }, revision };
  if (!isSkipped(rest)) return { service: rest, revision };
  // No task will run, so no other state would end a client's wait with the failure.
  const updateStatus = { state: "rollback_paused", startedMs: now, message, reason } as const;
  return { service: { ...rest, updateStatus }, revision };
}

/** Says who went back to the revision's spec; undefined if the revision is no rollback. */
export function rollbackOf({ origin }: SpecRevision): "manual" | "automatic" | undefined {
  if (origin === "automatic-rollback") return "automatic";
  return origin === "manual-rollback" ? "manual" : undefined;
}

function moved(
  service: Service,
  spec: ServiceSpec,
  registryAuth: Uint8Array | undefined,
  now: Instant,
  fields: Partial<Service>,
  cause: Cause | undefined,
): ServiceWithRevision {
  const {
    updateStatus,
    canary,
    hold,
    scale: _scale,
    registryAuth: _,
    previousSpec,
    previousSpecVersion,
    previousRegistryAuth,
    ...kept
  } = service;
  const scale = scaleAfter(service, spec, now);
  const next: Draft<Service> = {
    ...kept,
    ...(scale && { scale }),
    ...fields,
    spec,
    specVersion: service.specVersion + 1,
    endpoint: endpointOf(spec.EndpointSpec, { ...service, spec: publishedSpec(service) }),
  };
  const moved = withRevision(withRanImage(next, ranImageAfter(service, spec)), registryAuth, now);
  return cause === undefined ? moved : { ...moved, revision: { ...moved.revision, ...cause } };
}

/** Each new spec of a job starts another iteration, unless it has a schedule. */
function withRevision(
  service: Draft<Service>,
  registryAuth: Uint8Array | undefined,
  now: Instant,
): ServiceWithRevision {
  const { id, spec, specVersion, jobIteration = -1 } = service;
  if (registryAuth !== undefined) service.registryAuth = registryAuth;
  const schedule = isScheduled(spec) ? scheduleOf(service, now) : undefined;
  delete service.schedule;
  if (schedule !== undefined) service.schedule = schedule;
  else if (isJob(modeOf(spec))) {
    service.jobIteration = jobIteration + 1;
    service.jobLastExecutionMs = now;
  }
  const revisionId = specRevisionId(id, specVersion);
  return {
    service,
    revision: { id: revisionId, meta: newMeta(), serviceId: id, specVersion, spec },
  };
}
