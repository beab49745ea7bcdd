/** Keeps the count of a service with `skep.scale` apart from its specs, which come and go. */

import type { Scale, Service } from "../../domain/objects.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import {
  rangeOf,
  rangeText,
  wantedReplicas,
  withinRange,
  writtenReplicas,
} from "../../domain/specs/replica-range.ts";
import type { Instant } from "../../util/clock.ts";

/**
 * Returns what the service stores beside its next spec. Only the range's ends change the count. The
 * result is undefined while the spec's own number is the count.
 * @param service undefined for a new service
 */
export function scaleAfter(
  service: Service | undefined,
  next: ServiceSpec,
  now: Instant,
): Scale | undefined {
  const range = rangeOf(next);
  if (range === undefined) return undefined;
  const written = writtenReplicas(next);
  const had = service === undefined ? written : wantedReplicas(service);
  const isNewRange = service === undefined || rangeOf(service.spec) === undefined;
  const replicas = withinRange(range, isNewRange ? Math.max(had, written) : had);
  const { scale } = service ?? {};
  if (scale !== undefined && (scale.isPinned || scale.replicas === replicas)) return scale;
  if (scale === undefined && replicas === written) return undefined;
  return { replicas, isPinned: false, sinceMs: now, reason: `the range is ${rangeText(range)}` };
}

export function withReplicas(spec: ServiceSpec, Replicas: number): ServiceSpec {
  return { ...spec, Mode: { Replicated: { Replicas } } };
}

/** Returns one of the service's specs as clients read it: with the count that it would have. */
export function shownSpec(service: Service, spec: ServiceSpec = service.spec): ServiceSpec {
  const scale = spec === service.spec ? service.scale : scaleAfter(service, spec, 0);
  return scale === undefined ? spec : withReplicas(spec, scale.replicas);
}
