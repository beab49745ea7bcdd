/** Lets the number of a service's replicas follow its load. */
import type { Service } from "../../../shared/domain/objects.ts";
import { changeOf, type EventAttributes } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { SCALE_LABELS } from "./labels.ts";
import { ScaleMetrics } from "./metrics.ts";
import { checkImpliedServer, checkKeys } from "./queue-hint.ts";
import { checkSecret, checkServers } from "./reporter.ts";
import { DESCRIBE_ACTIONS, explainScale, SCALE_ROUTES } from "./routes.ts";
import { ScaleLoop } from "./scale-loop.ts";
import { checkRange, keepCount, SCALE_ACTIONS } from "./writes.ts";

export const AUTOSCALE: ManagerFeature = {
  labels: SCALE_LABELS,
  overrule: keepCount,
  check: (tx, spec, stored) => [
    ...checkRange(spec, stored),
    ...checkKeys(spec, stored?.spec),
    ...checkImpliedServer(spec, stored?.spec),
    ...checkServers(tx, spec, stored?.spec),
  ],
  checkSecret,
  actingDuty: (ports, signal) => new ScaleLoop(ports, signal).start(),
  routes: SCALE_ROUTES,
  explain: explainScale,
  serviceActions: SCALE_ACTIONS,
  clusterActions: DESCRIBE_ACTIONS,
  serviceEvent: describeChange,
  metrics: () => new ScaleMetrics(),
};

/** The core adds `replicas.old` and `replicas.new`, as for any service. */
function describeChange({ scale: before }: Service, { scale: after }: Service): EventAttributes {
  if (after === undefined) return {};
  const isSame = before?.replicas === after.replicas && before.isPinned === after.isPinned;
  return {
    ...(!isSame && { "scale.reason": after.reason }),
    ...changeOf("scale.pinned", String(before?.isPinned ?? false), String(after.isPinned)),
  };
}
