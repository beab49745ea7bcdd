/**
 * Computes a service's next spec, and the revision that tasks refer to by version. Versions only
 * grow, also for a rollback, so the task with the higher version is the later one. dirty.ts decides
 * whether to replace tasks.
 */
import type { Instant } from "../../shared/clock.ts";
import type { Draft } from "../../shared/domain/codec.ts";
import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { type ServiceId, specRevisionId } from "../../shared/ids.ts";
import { endpointOf } from "../allocator/allocation.ts";
import { isScheduled } from "../cron/labels.ts";
import { scheduleOf } from "../cron/schedule.ts";
import { newMeta } from "../store/new-meta.ts";
import { canaryAfter, previousAfter } from "./canary.ts";
import { historyAfter, historyOf, withVersion } from "./history.ts";
import { isJob, modeOf } from "./policy.ts";

export interface ServiceWithRevision {
  readonly service: Service;
  readonly revision: SpecRevision;
}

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
  return withRevision(service, registryAuth, now);
}

/**
 * Drops an earlier update's status.
 * @param cause what changed it, if it is no plain update
 */
export function changedService(
  service: Service,
  spec: ServiceSpec,
  registryAuth: Uint8Array | undefined,
  now: Instant,
  cause?: string,
): ServiceWithRevision {
  const canary = canaryAfter(service, spec);
  const fields = {
    ...previousAfter(service, spec),
    // No update of a job's tasks finishes it.
    history: isJob(modeOf(spec))
      ? withVersion(service, service.specVersion + 1)
      : historyAfter(service, spec),
    ...(canary && { canary }),
  };
  return moved(service, spec, registryAuth, now, fields, cause);
}

/**
 * For `docker service rollback`. Swaps the specs, so that a second rollback is a redo; but that must
 * not bring a canary to all tasks.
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
): ServiceWithRevision {
  const isKnown = historyOf(service).includes(to.specVersion);
  const fields = {
    ...(service.canary === undefined && previousAfter(service, to.spec)),
    ...(isKnown && { history: withVersion(service, service.specVersion + 1, to.specVersion) }),
    // A job's tasks are not updated, so that would never end.
    ...(!isJob(modeOf(to.spec)) && {
      updateStatus: { state: "rollback_started", startedMs: now, message } as const,
    }),
  };
  const cause = `rollback to version ${to.specVersion}`;
  return moved(service, to.spec, registryAuth, now, fields, cause);
}

/** After a failed update. Without a previous spec, so that a failed rollback ends there. */
export function automaticallyRolledBack(
  service: Service,
  now: Instant,
  message: string,
): ServiceWithRevision {
  const { previousSpec: spec = service.spec, previousSpecVersion: specVersion = 0 } = service;
  const registryAuth = service.previousRegistryAuth ?? service.registryAuth;
  const back = returnedService(service, { spec, specVersion }, registryAuth, now, message);
  const { previousSpec, previousSpecVersion, previousRegistryAuth, ...rest } = back.service;
  const cause = `failed update, ${back.revision.cause}`;
  return { service: rest, revision: { ...back.revision, cause } };
}

function moved(
  service: Service,
  spec: ServiceSpec,
  registryAuth: Uint8Array | undefined,
  now: Instant,
  fields: Partial<Service>,
  cause: string | undefined,
): ServiceWithRevision {
  const {
    updateStatus,
    canary,
    registryAuth: _,
    previousSpec,
    previousSpecVersion,
    previousRegistryAuth,
    ...kept
  } = service;
  const next: Draft<Service> = {
    ...kept,
    ...fields,
    spec,
    specVersion: service.specVersion + 1,
    endpoint: endpointOf(spec.EndpointSpec, service),
  };
  const moved = withRevision(next, registryAuth, now);
  return cause === undefined ? moved : { ...moved, revision: { ...moved.revision, cause } };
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
