/** Looks a request up in the table of routes. */
import { ROUTE_TABLE } from "../gen/routes.ts";
import type { RouteRow } from "./route-facts.ts";
import { createRouteFinder, type RouteFinder } from "./route-finder.ts";

/** Returns undefined for a request that is the engine's alone. */
export const routeOf: RouteFinder<RouteRow> = createRouteFinder(ROUTE_TABLE);
