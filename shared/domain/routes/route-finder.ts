/** Matches requests against the patterns of routes. */
import type { RoutePattern } from "./route-facts.ts";

/**
 * The path has no API version and no query. It is compared as it is written: nothing is decoded,
 * a trailing slash counts, and HEAD is not GET.
 */
export type RouteFinder<Route> = (method: string, path: string) => Route | undefined;

/** The finder returns the most specific route that matches, whatever the order of `routes`. */
export function createRouteFinder<Route extends RoutePattern>(
  routes: readonly Route[],
): RouteFinder<Route> {
  const candidates = routes
    .toSorted(compareRoutes)
    .map((route) => ({ route, paths: regExpOf(route.path) }));
  return (method, path) =>
    candidates.find(
      ({ route, paths }) => (route.method === method || route.method === "*") && paths.test(path),
    )?.route;
}

/**
 * Orders routes by path, segment by segment: a literal comes before `:name`, and that before `*`.
 * The gateway's router has the same preference, so both choose the same route.
 */
export function compareRoutes(a: RoutePattern, b: RoutePattern): number {
  const [keyA, keyB] = [sortKeyOf(a), sortKeyOf(b)];
  return keyA < keyB ? -1 : keyA > keyB ? 1 : 0;
}

/** `|` and `~` sort after every character of a literal, and a space sorts before them all. */
function sortKeyOf({ method, path }: RoutePattern): string {
  return `${path.replaceAll(/:\w+/g, "|")} ${method}`.replaceAll("*", "~");
}

function regExpOf(path: string): RegExp {
  const segments = path.split("/").slice(1);
  const parts = segments.map((segment, i) => {
    if (segment === "*") return i === segments.length - 1 ? "(?:/.*)?" : "/.+";
    return segment.startsWith(":") ? "/[^/]+" : `/${segment.replaceAll(/\W/g, "\\$&")}`;
  });
  return new RegExp(`^${parts.join("")}$`, "s");
}

export function withoutTrailingSlashes(path: string): string {
  let end = path.length;
  while (end > 1 && path[end - 1] === "/") end--;
  return path.slice(0, end);
}
