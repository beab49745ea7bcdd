/** Moves volumes to other nodes with their tasks: on request, or by `skep.volume=follow`. */

import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ManagerFeature, ServiceCheck } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { VOLUME_LABEL } from "../../volumes/labels.ts";
import { asksToFollow, hasFollowingVolumes, homedVolumesOf } from "../../volumes/policy.ts";
import { MOVE_ACTIONS } from "./actions.ts";
import { startFollowing } from "./follow-loop.ts";
import { MovesLoop } from "./moves-loop.ts";
import { stalledMoveFindings } from "./problems.ts";
import { MOVE_ROUTES } from "./routes.ts";
import { moveEvent, moveMetrics } from "./telemetry.ts";

const followWarnings: ServiceCheck = (_tx, spec, stored) => {
  const service = { id: stored?.id ?? ("ID" as ServiceId), spec };
  if (!asksToFollow(spec) || hasFollowingVolumes(service)) return [];
  const why =
    homedVolumesOf(service).length === 0
      ? "Skep keeps none of its volumes on one node"
      : "it also has data in a folder of its node, and Skep moves no folders";
  return [`${spec.Name}: ${VOLUME_LABEL.name}=follow moves nothing, because ${why}`];
};

export const VOLUME_MOVES: ManagerFeature = {
  problemChecks: [seldom(stalledMoveFindings)],
  check: followWarnings,
  duty: startFollowing,
  actingDuty: (ports, signal) => new MovesLoop(ports).start(signal),
  routes: MOVE_ROUTES,
  clusterActions: MOVE_ACTIONS,
  event: moveEvent,
  metrics: moveMetrics,
};
