/** Checks a request against its route's role. */
import type { ManagerFeature } from "../../../api/feature.ts";
import { requireRole, rightsOf } from "../rights.ts";

export const admitRequest: NonNullable<ManagerFeature["aroundRequest"]> = (
  route,
  request,
  ports,
  next,
) => {
  const rights = ports.store.view((tx) => rightsOf(tx, request.caller, request.now));
  if (rights !== undefined) requireRole(rights, route.access, `${route.method} ${route.path}`);
  return next(ports);
};
