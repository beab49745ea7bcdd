/** Decides which calls of the API the web page may make, and who may make them. */
import { noRoute } from "../../domain/api/refusals.ts";
import { UI_ROLES, type UiRole } from "../../domain/objects.ts";
import { routeOf } from "../../domain/routes/route-of.ts";
import { ClusterError } from "../../util/errors.ts";

/** A segment has no percent signs, so that every parser reads it alike. No name needs one. */
const SEGMENT = /^(?!\.{1,2}$)[\w.~-]{1,255}$/;

/**
 * @param target path and query, as they go to the API
 * @throws NOT_FOUND or PERMISSION_DENIED
 */
export function requireAllowed(method: string, target: string, role: UiRole): void {
  const [path = ""] = target.split("?", 1);
  const segments = path.split("/").slice(1);
  const isPlain = path.startsWith("/") && segments.every((segment) => SEGMENT.test(segment));
  const least = isPlain ? routeOf(method, path)?.page : undefined;
  if (least === undefined) throw noRoute();
  requireRole(`${method} ${path}`, role, least);
}

/** @throws PERMISSION_DENIED */
export function requireRole(what: string, role: UiRole, least: UiRole): void {
  if (UI_ROLES.indexOf(role) >= UI_ROLES.indexOf(least)) return;
  throw new ClusterError("PERMISSION_DENIED", `${what}: this login is ${role}, expected ${least}`);
}
