/** Reads what the live state does not have of a service, and changes it. */
import { RESOLVE_IMAGE } from "../../../shared/docker-api.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { api } from "../../api-client.ts";
import { templateOf } from "./spec-change.ts";

export interface ApiService {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: ServiceSpec;
}

/** The answer waits until two managers have the new image. */
const NEW_IMAGE_MS = 30 * 60_000;

/** @returns the API's warnings */
export async function changeSpec(
  id: string,
  change: (spec: ServiceSpec) => ServiceSpec,
): Promise<readonly string[]> {
  const { Version, Spec } = await api<ApiService>("GET", `/services/${id}`);
  const body = change(Spec);
  const path = `/services/${id}/update?version=${Version.Index}`;
  type Answer = { readonly Warnings: readonly string[] | null } | undefined;
  const answer = await (templateOf(body).image === templateOf(Spec).image
    ? api<Answer>("POST", path, { body })
    : api<Answer>("POST", `${path}&${RESOLVE_IMAGE}=always`, { body, waitMs: NEW_IMAGE_MS }));
  return answer?.Warnings ?? [];
}

/** @param action one of `manager/control/service-actions.ts` */
export async function actOn(id: string, action: string, body: object = {}): Promise<void> {
  await api("POST", `/skep/v1/services/${id}/${action}`, { body });
}
