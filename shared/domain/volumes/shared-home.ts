/** Marks the services whose replicas share their volumes. manager/volumes/sharing.ts decides which. */

import type { ServiceSpec } from "../spec.ts";
import { mostTasks } from "../specs/replica-range.ts";
import { isLasting } from "./image-volumes.ts";
import { mountsOf, withMounts } from "./kept-mounts.ts";
import { localVolumesOf } from "./local-volumes.ts";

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

/** Replicas with a volume for each slot count too: they are meant to survive the loss of a node. */
export function asksToSpread(spec: ServiceSpec): boolean {
  const { MaxReplicas = 0, Preferences = [] } = spec.TaskTemplate?.Placement ?? {};
  const named = withMounts(
    spec,
    mountsOf(spec).filter((mount) => !isLasting(mount)),
  );
  return (
    Preferences.length > 0 ||
    (MaxReplicas > 0 && MaxReplicas < Math.max(2, mostTasks(spec))) ||
    localVolumesOf(named, "", 1).some(({ perSlot }) => perSlot)
  );
}
