/** Which services keep their last old task in reserve while an update watches the new ones. */

import { hasRoutes } from "../../features/sites/labels.ts";
import { serveOf } from "../labels/check-labels.ts";
import type { ServiceSpec } from "../spec.ts";
import { mayStartJointly } from "./joint-start.ts";
import { orderOf } from "./update-order.ts";

/** Successors that start together also crash together, and a site's requests may fail its update. */
export function mayKeepReserve(spec: ServiceSpec): boolean {
  if (!hasRoutes(spec)) return mayStartJointly(spec);
  return orderOf(spec, "UpdateConfig") === "start-first" && serveOf(spec) !== "one";
}
