/**
 * Decides who answers a request to the local Docker API: the node, its manager, the engine, or
 * several.
 */
import { ClusterError } from "../../shared/errors.ts";

export type Destination =
  | { readonly kind: "node"; readonly call: NodeCall }
  | { readonly kind: "swarm" }
  /** The manager's live thread. */
  | { readonly kind: "live" }
  | { readonly kind: "engine" }
  | { readonly kind: "images"; readonly call: ImageCall }
  | { readonly kind: "merged-networks" }
  | { readonly kind: "merged-prune" }
  | { readonly kind: "merged-events" }
  /** Tries the swarm after a 404 from the engine. */
  | { readonly kind: "engine-else-swarm" }
  | { readonly kind: "service-write" }
  | { readonly kind: "network-create" }
  | { readonly kind: "volume-create" };

/** About images that nodes get from each other. */
export type ImageCall =
  | { readonly kind: "list" | "prune" }
  /** Which image a name means now. */
  | { readonly kind: "resolve"; readonly name: string };

export type NodeCall =
  | "ping"
  | "version"
  | "info"
  | "init"
  | "join"
  | "leave"
  | "unlock"
  | "restore"
  | "reconnect"
  | "healthz"
  | "readyz"
  | "network-doctor"
  | "page";

const RESTORE = "/skep/v1/restore";

const NODE_CALLS: ReadonlyMap<string, NodeCall> = new Map([
  ["GET /_ping", "ping"],
  ["HEAD /_ping", "ping"],
  ["GET /version", "version"],
  ["GET /healthz", "healthz"],
  ["GET /readyz", "readyz"],
  ["GET /info", "info"],
  ["POST /swarm/init", "init"],
  ["POST /swarm/join", "join"],
  ["POST /swarm/leave", "leave"],
  ["POST /swarm/unlock", "unlock"],
  [`POST ${RESTORE}`, "restore"],
  ["POST /skep/v1/reconnect", "reconnect"],
  ["GET /skep/v1/network/doctor", "network-doctor"],
  ["GET /skep/v1/ui", "page"],
]);

/**
 * What an inspect call looks for, such as `container web`. `docker inspect` tries one kind after
 * another.
 */
export function soughtOf(method: string, path: string): string | undefined {
  const [, kinds = "", name = ""] =
    /^\/(containers|images|plugins)\/(.+)\/json\/?$/.exec(path) ??
    /^\/(volumes)\/([^/]+)\/?$/.exec(path) ??
    [];
  return method === "GET" && name !== "" ? `${kinds.slice(0, -1)} ${name}` : undefined;
}

const SWARM_ROOTS: ReadonlySet<string> = new Set([
  "swarm",
  "nodes",
  "services",
  "tasks",
  "secrets",
  "configs",
  "skep",
]);

/** In the cluster, or in a plan. */
const SERVICE_WRITE =
  /^(?:\/skep\/v1\/plans\/[^/]+\/docker(?:\/v[\d.]+)?)?\/services\/(?:create|[^/]+\/update)$/;

/** dockerd accepts only JSON here; Podman does not check. */
const ENGINE_TAKES_JSON =
  /^\/(?:commit|containers\/create|containers\/[^/]+\/(?:exec|update)|exec\/[^/]+\/start|networks\/create|networks\/[^/]+\/(?:connect|disconnect)|plugins\/(?:pull|.+\/(?:set|upgrade))|volumes\/[^/]+)$/;

/** @param path without version and query */
export function takesJson(path: string): boolean {
  const clean = withoutTrailingSlashes(path);
  const isSwarms = SWARM_ROOTS.has(clean.split("/")[1] ?? "");
  return isSwarms ? clean !== RESTORE : ENGINE_TAKES_JSON.test(clean);
}

/** Calls on networks and volumes whose body skepd reads, although they may be the engine's. */
export function isRoutedByBody(path: string): boolean {
  return /^\/(?:(?:networks|volumes)\/create|networks\/[^/]+\/(?:dis)?connect)$/.test(path);
}

/**
 * @param path without version and query
 * @throws NOT_FOUND for an encoded path that only the engine would decode, such as `/%73warm/join`
 */
export function destinationOf(method: string, path: string, query: URLSearchParams): Destination {
  const clean = withoutTrailingSlashes(path);
  if (!/^\/\w+(?:\/|$)/.test(clean)) throw new ClusterError("NOT_FOUND", "page not found");
  const call = NODE_CALLS.get(`${method} ${clean}`);
  if (call !== undefined) return { kind: "node", call };
  const imageCall = imageCallOf(method, clean);
  if (imageCall !== undefined) return { kind: "images", call: imageCall };
  if (/^\/skep\/v1\/(?:live|page)(?:\/|$)/.test(clean)) return { kind: "live" };
  const [, root = "", second, third] = clean.split("/");
  if (method === "POST" && SERVICE_WRITE.test(clean)) return { kind: "service-write" };
  if (SWARM_ROOTS.has(root)) return { kind: "swarm" };
  if (root === "events" && second === undefined) return { kind: "merged-events" };
  if (root === "networks") return networkDestination(method, second, third, query);
  if (root === "volumes" && second === "create" && method === "POST") {
    return { kind: "volume-create" };
  }
  if (root === "volumes" && method === "PUT") return { kind: "swarm" };
  return { kind: "engine" };
}

function imageCallOf(method: string, path: string): ImageCall | undefined {
  if (method === "POST" && path === "/skep/v1/images/prune") return { kind: "prune" };
  if (method !== "GET") return undefined;
  if (path === "/skep/v1/images") return { kind: "list" };
  const name = /^\/distribution\/(.+)\/json$/.exec(path)?.[1];
  return name === undefined ? undefined : { kind: "resolve", name: decodeURIComponent(name) };
}

export function concernsSwarm(destination: Destination): boolean {
  return destination.kind === "node" ? destination.call === "info" : destination.kind !== "engine";
}

function withoutTrailingSlashes(path: string): string {
  let end = path.length;
  while (end > 1 && path[end - 1] === "/") end--;
  return path.slice(0, end);
}

function networkDestination(
  method: string,
  name: string | undefined,
  action: string | undefined,
  query: URLSearchParams,
): Destination {
  if (name === undefined) return { kind: method === "GET" ? "merged-networks" : "engine" };
  if (method === "POST" && name === "create") return { kind: "network-create" };
  if (method === "POST" && name === "prune") return { kind: "merged-prune" };
  if (action !== undefined) return { kind: "engine" };
  const scope = query.get("scope");
  if (method === "GET" && scope === "swarm") return { kind: "swarm" };
  if (method === "GET" && scope === "local") return { kind: "engine" };
  if (method === "GET" || method === "DELETE") return { kind: "engine-else-swarm" };
  return { kind: "engine" };
}

/** Engines ignore this field. */
export function isClusterVolume(document: unknown): boolean {
  if (typeof document !== "object" || document === null) return false;
  return ((document as Record<string, unknown>)["ClusterVolumeSpec"] ?? null) !== null;
}
