/** Changes a service through the API: updates its spec, or runs an action on it. */

import type { BodyOf } from "../../../shared/contract/lookup.ts";
import { RESOLVE_IMAGE } from "../../../shared/domain/api/docker-api.ts";
import type { Guard } from "../../../shared/domain/api/guard.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { api } from "../../api-client.ts";
import { templateOf } from "./spec-change.ts";

/** The time limit for an update to a new image. The API answers once most managers have it. */
const NEW_IMAGE_MS = 30 * 60_000;

/** Applies `change` to the service's current spec. Returns the API's warnings. */
export async function changeSpec(
  id: string,
  guard: Guard,
  change: (spec: ServiceSpec) => ServiceSpec,
): Promise<readonly string[]> {
  const { Version, Spec } = await api("GET", `/services/${id}`);
  const body = change(Spec);
  const path = `/services/${id}/update?version=${Version.Index}&guard=${guard}` as const;
  const answer = await (templateOf(body).image === templateOf(Spec).image
    ? api("POST", path, { body })
    : api("POST", `${path}&${RESOLVE_IMAGE}=always`, { body, waitMs: NEW_IMAGE_MS }));
  return answer?.Warnings ?? [];
}

/**
 * Returns the API's warnings.
 * @param action the name of a service action, such as "restart" or "pause-schedule"
 */
export async function actOn(
  id: string,
  guard: Guard,
  action: string,
  body: BodyOf<"POST /skep/v1/services/:id/:action"> = {},
): Promise<readonly string[]> {
  const path = `/skep/v1/services/${id}/${action}?warnings=1&guard=${guard}` as const;
  return (await api("POST", path, { body }))?.Warnings ?? [];
}
