/**
 * Decides who answers a request to the local Docker API: the node, its manager, the engine, or
 * several of them.
 */

import { noRoute } from "../../shared/domain/api/refusals.ts";
import type { Answerer } from "../../shared/domain/routes/route-facts.ts";
import { withoutTrailingSlashes } from "../../shared/domain/routes/route-finder.ts";
import { routeOf } from "../../shared/domain/routes/route-of.ts";
import { NODE_CALLS, NODES_PATH } from "../../shared/features/migration/api.ts";
import { SWARM_ROOTS } from "./passed-routes.ts";

/** A plan's path holds the client's own path, with its API version. */
const PLAN_PREFIX = /^\/skep\/v1\/plans\/[^/]+\/docker(?:\/v[\d.]+)?/;

/**
 * @param path without version and query
 * @throws NOT_FOUND for an encoded path that only the engine would decode, such as `/%73warm/join`
 */
export function destinationOf(method: string, path: string, query: URLSearchParams): Answerer {
  const clean = withoutTrailingSlashes(path);
  if (!/^\/\w+(?:\/|$)/.test(clean)) throw noRoute();
  const planned = plannedWriteOf(method, clean);
  if (planned !== undefined) return planned;
  const answerer = routeOf(method, clean)?.answeredBy ?? "engine";
  if (answerer !== "network-owner" || method !== "GET") return answerer;
  const scope = query.get("scope");
  return scope === "swarm" ? "manager" : scope === "local" ? "engine" : answerer;
}

/** A service gets its image in a plan as it would in the cluster. */
function plannedWriteOf(method: string, path: string): Answerer | undefined {
  const inner = path.replace(PLAN_PREFIX, "");
  const answerer = inner === path ? undefined : routeOf(method, inner)?.answeredBy;
  return answerer === "service-write" || answerer === "stack-write" ? answerer : undefined;
}

/** The body of this route is a backup. */
const RESTORE = "/skep/v1/restore";

/** The body of this route is a layer of an image. */
const LAYER = /^\/skep\/v1\/uploads\/[^/]+\/layers\/[^/]+$/;

/** A path of the engine's own API follows. */
const ENGINE_OF_NODE = new RegExp(`^${NODES_PATH}/[^/]+${NODE_CALLS.engine}(?=/)`);

/** dockerd accepts only JSON on these routes; Podman does not check. */
const ENGINE_TAKES_JSON =
  /^\/(?:commit|containers\/create|containers\/[^/]+\/(?:exec|update)|exec\/[^/]+\/start|networks\/create|networks\/[^/]+\/(?:connect|disconnect)|plugins\/(?:pull|.+\/(?:set|upgrade))|volumes\/[^/]+)$/;

/** @param path without version and query */
export function takesJson(path: string): boolean {
  const clean = withoutTrailingSlashes(path).replace(ENGINE_OF_NODE, "");
  const isSwarms = SWARM_ROOTS.includes(clean.split("/")[1] ?? "");
  return isSwarms ? clean !== RESTORE && !LAYER.test(clean) : ENGINE_TAKES_JSON.test(clean);
}

/** True for calls on networks and volumes whose body skepd reads, even if they are the engine's. */
export function isRoutedByBody(path: string): boolean {
  return /^\/(?:(?:networks|volumes)\/create|networks\/[^/]+\/(?:dis)?connect)$/.test(path);
}

/** Engines ignore `ClusterVolumeSpec`, and would create a local volume instead. */
export function isClusterVolume(document: unknown): boolean {
  if (typeof document !== "object" || document === null) return false;
  return ((document as Record<string, unknown>)["ClusterVolumeSpec"] ?? null) !== null;
}

/**
 * Returns what an inspect call looks for, such as `container web`. `docker inspect` tries one kind
 * after another.
 */
export function soughtOf(method: string, path: string): string | undefined {
  const [, kinds = "", name = ""] =
    /^\/(containers|images|plugins)\/(.+)\/json\/?$/.exec(path) ??
    /^\/(volumes)\/([^/]+)\/?$/.exec(path) ??
    [];
  return method === "GET" && name !== "" ? `${kinds.slice(0, -1)} ${name}` : undefined;
}
