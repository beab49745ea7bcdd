/** Marks the services whose replicas share their volumes. manager/volumes/sharing.ts decides which. */

import type { ServiceSpec } from "../spec.ts";
import { mostTasks } from "../specs/replica-range.ts";
import { withLabels } from "../specs/spec-labels.ts";
import { isLasting } from "./image-volumes.ts";
import { mountsOf, withMounts } from "./kept-mounts.ts";
import { localVolumesOf } from "./local-volumes.ts";

/** The API shows `SharesHome` as this label, because Docker's clients drop a field that they don't know. */
export const SHARED_HOME_LABEL = "io.skep.shared-home";

/** True if all replicas run on the home of the service's volumes. */
export function sharesHome({ SharesHome }: ServiceSpec): boolean {
  return SharesHome === true;
}

export function withSharedHome(spec: ServiceSpec, shares: boolean): ServiceSpec {
  if (shares === sharesHome(spec)) return spec;
  const { SharesHome: _, ...rest } = spec;
  return shares ? { ...rest, SharesHome: true } : rest;
}

export function toSharedHomeLabel(spec: ServiceSpec): ServiceSpec {
  if (!sharesHome(spec)) return spec;
  return withLabels(withSharedHome(spec, false), { [SHARED_HOME_LABEL]: "true" });
}

export function fromSharedHomeLabel(spec: ServiceSpec): ServiceSpec {
  if (spec.Labels?.[SHARED_HOME_LABEL] === undefined) return spec;
  return withSharedHome(withLabels(spec, { [SHARED_HOME_LABEL]: undefined }), true);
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
