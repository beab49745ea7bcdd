/** Reads a service, and changes the version that was read: updates its spec, or runs an action. */

import type { BodyOf } from "../../../shared/contract/lookup.ts";
import { RESOLVE_IMAGE } from "../../../shared/domain/api/docker-api.ts";
import type { ServiceVersion } from "../../../shared/domain/api/service-report.ts";
import type { Setting } from "../../../shared/domain/api/settings-report.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { api } from "../../api-client.ts";

/** The time limit for an update to a new image. The API answers once most managers have it. */
const NEW_IMAGE_MS = 30 * 60_000;

/** The part of a request's query that names what the user has confirmed. */
export type ConsentQuery = `guard=${string}`;

export interface SeenService {
  readonly id: string;
  /** As in the service's history. */
  readonly version: number;
  /** The `Version.Index` of `spec`. */
  readonly index: number;
  readonly spec: ServiceSpec;
  readonly settings: readonly Setting[];
  /** The newest comes first. */
  readonly history: readonly ServiceVersion[];
}

export async function readService(id: string): Promise<SeenService> {
  const [{ Version, Spec }, settings, history] = await Promise.all([
    api("GET", `/services/${id}`),
    api("GET", `/skep/v1/services/${id}/settings`),
    api("GET", `/skep/v1/services/${id}/history`),
  ]);
  const version = history[0]?.Version ?? 0;
  return { id, version, index: Version.Index, spec: Spec, settings, history };
}

/** Returns the API's warnings. */
export async function replaceSpec(
  { id, index, spec }: SeenService,
  consent: ConsentQuery,
  body: ServiceSpec,
): Promise<readonly string[]> {
  const path = `/services/${id}/update?version=${index}&${consent}` as const;
  const answer = await (imageOf(body) === imageOf(spec)
    ? api("POST", path, { body })
    : api("POST", `${path}&${RESOLVE_IMAGE}=always`, { body, waitMs: NEW_IMAGE_MS }));
  return answer?.Warnings ?? [];
}

/**
 * Returns the API's warnings.
 * @param action the name of a service action, such as "restart" or "pause-schedule"
 */
export async function actOn(
  { id, version }: SeenService,
  consent: ConsentQuery,
  action: string,
  body: BodyOf<"POST /skep/v1/services/:id/:action"> = {},
): Promise<readonly string[]> {
  const path = `/skep/v1/services/${id}/${action}?warnings=1&${consent}` as const;
  return (await api("POST", path, { body: { ...body, Seen: version } }))?.Warnings ?? [];
}
