/** Decides who answers a request of a plan's client. */
import { ROUTE_TABLE } from "../../../shared/domain/gen/routes.ts";
import { routeOf } from "../../../shared/domain/routes/route-of.ts";

export type PlanDestination =
  | "plan"
  /** The real cluster answers. Only reads go there. */
  | "cluster"
  /** The plan answers if the body describes a network of the swarm. Otherwise it is refused. */
  | "new-network"
  | "refused";

const PLANNED_RESOURCES: ReadonlySet<string | undefined> = new Set(
  ROUTE_TABLE.filter(({ plan }) => plan === true).map(({ path }) => resourceOf(path)),
);

/** @param path without version and query */
export function destinationOf(method: string, path: string): PlanDestination {
  if (method === "GET" || method === "HEAD") return isPlannedRead(path) ? "plan" : "cluster";
  const route = routeOf(method, path);
  if (route?.plan !== true) return "refused";
  return route.answeredBy === "network-create" ? "new-network" : "plan";
}

function isPlannedRead(path: string): boolean {
  const route = routeOf("GET", path);
  if (route?.method === "GET") return route.plan === true;
  // A newer manager may have more reads of services, say, and they must show the plan's services.
  return PLANNED_RESOURCES.has(resourceOf(path));
}

/** Returns `services` for `/services/web` and for `/skep/v1/services/web/history`. */
function resourceOf(path: string): string | undefined {
  return /^(?:\/skep\/v1)?\/([^/]+)/.exec(path)?.[1];
}
