/** Records the claims of the services that a client removes or changes. */
import type { ManagerFeature } from "../api/feature.ts";
import { recordClaims } from "./next-claims.ts";

/** It must stand before AUDIT and ACCESS: a claim is no deed of the client, and needs no right. */
export const PROTECTIONS: ManagerFeature = {
  aroundWrite: (tx, _asked, write) => recordClaims(tx, write),
};
