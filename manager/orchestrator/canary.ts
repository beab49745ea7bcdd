/**
 * An update with a canary (the label `skep.update.canary`) replaces a few tasks, waits for their
 * health or for a user, and replaces the others then. `Service.canary` says how far it is.
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import type { Canary, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { compareSpecs } from "./dirty.ts";
import { isFinished } from "./history.ts";
import { CANARY_LABEL, CANARY_WAIT_LABEL } from "./labels.ts";

export function hasCanary(spec: ServiceSpec): boolean {
  return labelOf(spec, CANARY_LABEL) !== undefined;
}

/** @param slots all of the service */
export function canarySize(spec: ServiceSpec, slots: number): number {
  const size = labelOf(spec, CANARY_LABEL) ?? { tasks: 0 };
  const count = "percent" in size ? (size.percent * slots) / 100 : size.tasks;
  return Math.min(Math.ceil(count), slots);
}

/** How long the canary must be healthy; undefined to wait for a user. */
export function canaryWaitMs(spec: ServiceSpec): number | undefined {
  return labelOf(spec, CANARY_WAIT_LABEL);
}

/** Whether only the canary's tasks may have the new spec. */
export function isHeldBack({ canary }: Service): boolean {
  return canary !== undefined && canary.phase !== "promoted";
}

/** Scaling changes no canary. */
export function canaryAfter(service: Service, next: ServiceSpec): Canary | undefined {
  if (!hasCanary(next)) return undefined;
  return compareSpecs(service.spec, next) === "none" ? service.canary : { phase: "replacing" };
}

export type Previous = Pick<
  Service,
  "previousSpec" | "previousSpecVersion" | "previousRegistryAuth"
>;

/**
 * What a rollback will bring back after this change. That is the current spec, as in Swarm, with
 * three exceptions. A canary does not become it: two canaries in a row go back to what ran before
 * the first. Nor does an update that was scaled before its end: its failure must not bring it back.
 * Nor does a held update, which no task has run.
 */
export function previousAfter(service: Service, next: ServiceSpec): Previous {
  const { spec, specVersion, registryAuth, previousSpec, previousRegistryAuth } = service;
  const isScaled = compareSpecs(spec, next) === "none";
  const staysBefore = (isScaled || hasCanary(spec) || hasCanary(next)) && !isFinished(service);
  if (!(staysBefore || isHeld(service)) || previousSpec === undefined) {
    return {
      previousSpec: spec,
      previousSpecVersion: specVersion,
      ...(registryAuth && { previousRegistryAuth: registryAuth }),
    };
  }
  // A scaling in the meantime is not undone.
  const scaled = isScaled && next.Mode;
  return {
    previousSpec: scaled ? { ...previousSpec, Mode: scaled } : previousSpec,
    previousSpecVersion: service.previousSpecVersion ?? specVersion,
    ...(previousRegistryAuth && { previousRegistryAuth }),
  };
}

/** Lets the other tasks follow. */
export function promoted(service: Service, now: Instant): Service {
  const updateStatus = {
    state: "updating",
    startedMs: now,
    message: "update in progress",
  } as const;
  return { ...service, canary: { phase: "promoted" }, updateStatus };
}
