/** The checks of a service against the cluster's state, for every request that gives it a spec. */
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { inPlaceWarnings } from "../orchestrator/slot-in-place.ts";
import type { ReadTx } from "../store/types.ts";
import { volumeWarnings } from "../volumes/warnings.ts";
import { checkApiAccess } from "./api-rules.ts";
import { ignoredOptionWarnings } from "./ignored-options.ts";
import { labelWarnings } from "./label-rules.ts";
import { portWarnings } from "./port-rules.ts";
import { checkPorts, checkReferences } from "./service-references.ts";

/**
 * Throws a ClusterError to refuse. A rule that is newer than a release must accept what `stored`
 * has already, or that service could not be changed any more.
 *
 * @param stored the service before the request; undefined for a new one
 * @returns warnings, which the docker CLI and `skep` print after a create or an update
 */
export type ServiceCheck = (
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
) => readonly string[];

export const checkService: ServiceCheck = (tx, spec, stored) => {
  checkReferences(tx, spec);
  checkApiAccess(spec, stored?.spec);
  checkPorts(tx, spec, stored?.id);
  const warnings = [
    ...volumeWarnings(tx, spec, stored),
    ...inPlaceWarnings(spec),
    ...portWarnings(spec, stored?.spec),
  ];
  const ignored = ignoredOptionWarnings(tx, spec, stored?.spec);
  return [...labelWarnings(spec, stored?.spec), ...ignored, ...warnings];
};
