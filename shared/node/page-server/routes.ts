/** Checks a call of the web page against the table of routes. */
import { noRoute } from "../../domain/api/refusals.ts";
import type { AccessRole } from "../../domain/objects.ts";
import { routeOf } from "../../domain/routes/route-of.ts";
import { hasRole } from "../../features/access/api.ts";
import { ClusterError } from "../../util/errors.ts";

/** A segment has no percent signs, so that every parser reads it alike. No name needs one. */
const SEGMENT = /^(?!\.{1,2}$)[\w.~-]{1,255}$/;

/**
 * @param target path and query, as they go to the API
 * @throws NOT_FOUND or PERMISSION_DENIED
 */
export function requireAllowed(method: string, target: string, role: AccessRole): void {
  const [path = ""] = target.split("?", 1);
  const segments = path.split("/").slice(1);
  const isPlain = path.startsWith("/") && segments.every((segment) => SEGMENT.test(segment));
  const route = isPlain ? routeOf(method, path) : undefined;
  if (route?.page !== true) throw noRoute();
  requireRole(`${method} ${path}`, role, route.access);
}

/** @throws PERMISSION_DENIED */
export function requireRole(what: string, role: AccessRole, least: AccessRole): void {
  if (hasRole(role, least)) return;
  throw new ClusterError(
    "PERMISSION_DENIED",
    `${what}: this login has the role ${role}, expected ${least}`,
  );
}
