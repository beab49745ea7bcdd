/** Logins with roles: who may see and change which stacks. */
import type { ManagerFeature } from "../../api/feature.ts";
import { admitRequest } from "./reads/admit-request.ts";
import { answerReading, isReading } from "./reads/reading-actions.ts";
import { rememberRemoved } from "./reads/removed-services.ts";
import { guardWrite } from "./writes/guard-write.ts";

export const ACCESS: ManagerFeature = {
  aroundRequest: admitRequest,
  aroundWrite: (tx, asked, write) =>
    isReading(asked) ? answerReading(tx, asked, write) : guardWrite(tx, asked, write),
  beforeRemove: rememberRemoved,
};
