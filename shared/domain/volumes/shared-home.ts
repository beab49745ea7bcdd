/** Marks the services whose replicas share their volumes. manager/volumes/sharing.ts decides which. */

import type { ServiceSpec } from "../spec.ts";

/**
 * The leader sets this label, whatever a client sends. A label of the service replaces no task, and
 * a name outside `skep.*` needs no feature level.
 */
export const SHARED_HOME_LABEL = "io.skep.shared-home";

/** True if all replicas run on the home of the service's volumes. */
export function sharesHome({ Labels }: ServiceSpec): boolean {
  return Labels?.[SHARED_HOME_LABEL] !== undefined;
}

export function withSharedHome(spec: ServiceSpec, shares: boolean): ServiceSpec {
  if (shares === sharesHome(spec)) return spec;
  const { [SHARED_HOME_LABEL]: _, ...others } = spec.Labels ?? {};
  return { ...spec, Labels: shares ? { ...others, [SHARED_HOME_LABEL]: "true" } : others };
}
