/** Logins with roles: who may see and change which stacks. */
import type { ManagerFeature } from "../../api/feature.ts";
import { UPLOAD_ACTIONS } from "./images/actions.ts";
import { UPLOAD_ROUTES } from "./images/routes.ts";
import { admitRequest } from "./reads/admit-request.ts";
import { answerReading, isReading } from "./reads/reading-actions.ts";
import { rememberRemoved } from "./reads/removed-services.ts";
import { releaseAbandonedStacks } from "./writes/abandoned-loop.ts";
import { checkFirst, guardWrite } from "./writes/guard-write.ts";
import { HAND_OVER_ACTION, HAND_OVER_ROUTE, handOver } from "./writes/hand-over.ts";

export const ACCESS: ManagerFeature = {
  aroundRequest: admitRequest,
  aroundWrite: (tx, asked, write) =>
    isReading(asked) ? answerReading(tx, asked, write) : guardWrite(tx, asked, write),
  beforeRemove: rememberRemoved,
  check: checkFirst,
  duty: releaseAbandonedStacks,
  routes: [HAND_OVER_ROUTE, ...UPLOAD_ROUTES],
  clusterActions: { [HAND_OVER_ACTION]: handOver, ...UPLOAD_ACTIONS },
};
