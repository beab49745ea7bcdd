/** The checks of a service against the cluster's state, for every request that gives it a spec. */

import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { labelsOf, type ManagerFeature } from "../api/feature.ts";
import { inPlaceWarnings } from "../orchestrator/slot-successor.ts";
import type { ReadTx } from "../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { ignoredOptionWarnings } from "./ignored-options.ts";
import { labelWarnings } from "./label-rules.ts";
import { portWarnings } from "./port-rules.ts";
import { checkPorts, checkReferences } from "./service-references.ts";

/** Runs the core's checks and each feature's `ServiceCheck`. Returns their warnings. */
export function checkService(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  features: readonly ManagerFeature[],
  now: Instant,
  views: ViewReader = NO_VIEWS,
): readonly string[] {
  checkReferences(tx, spec);
  const ofFeatures = features.flatMap(({ check }) => check?.(tx, spec, stored, now, views) ?? []);
  checkPorts(tx, spec, stored?.id);
  return [
    ...labelWarnings(spec, labelsOf(features), stored?.spec),
    ...ignoredOptionWarnings(tx, spec, stored?.spec),
    ...ofFeatures,
    ...inPlaceWarnings(spec),
    ...portWarnings(spec, stored?.spec),
  ];
}
