/** Logins with roles: who may see and change which stacks. */
import type { ManagerFeature } from "../../api/feature.ts";
import { admitRequest } from "./reads/admit-request.ts";
import { guardWrite } from "./writes/guard-write.ts";

export const ACCESS: ManagerFeature = {
  aroundRequest: admitRequest,
  aroundWrite: guardWrite,
};
