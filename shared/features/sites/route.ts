/** What a service asks of the edges. labels.ts reads these values from a spec. */
import type { Branded } from "../../util/ids.ts";
import type { HostName } from "./host-name.ts";

/**
 * A prefix of whole segments: `/api` matches `/api` and `/api/x`, but not `/apis`.
 *
 * INVARIANT: `/`, or segments of letters, digits and `._~-`, without a slash at the end.
 */
export type RoutePath = Branded<string, "RoutePath">;

export const ROOT_PATH = "/" as RoutePath;

const MAX_PATH_LENGTH = 200;

export function parseRoutePath(text: string): RoutePath | undefined {
  if (text === ROOT_PATH) return ROOT_PATH;
  const isPlain = /^(?:\/[\w.~-]+)+$/.test(text) && !/\/\.\.?(?:\/|$)/.test(text);
  return isPlain && text.length <= MAX_PATH_LENGTH ? (text as RoutePath) : undefined;
}

/** What the tasks speak, without TLS: HTTP/1.1, or HTTP/2 as gRPC needs it. */
export type TaskProtocol = "http" | "h2c";

/**
 * A request goes to the route of its exact host with the longest matching path, or else to such a
 * route of the wildcard over its host. The task gets the whole path.
 */
export interface HttpRoute {
  readonly host: HostName;
  readonly path: RoutePath;
  /** The tasks' port. The routes of one service may have different ports and protocols. */
  readonly port: number;
  readonly protocol: TaskProtocol;
}

/** Takes the place of a route with the path `/`. The redirect keeps the path and the query. */
export interface HttpRedirect {
  readonly host: HostName;
  /** Never a wildcard. */
  readonly to: HostName;
}

/** The edges listen on these ports. */
export const HTTP_PORT = 80;
export const HTTPS_PORT = 443;

/** Every edge answers this path itself, on both ports and for any host. */
export const HEALTH_PATH = "/.skep/health";
/** The answer of an edge that serves has this sentence. */
export const HEALTHY_TEXT = "This edge serves.";
/** A connection to this address of the edge's own machine never needs a PROXY header. */
export const LOCAL_CHECK_ADDRESS = "127.0.0.80";

/** Returns `host/path/`. The last slash keeps `/api` from matching `/apis`. */
export function prefixOf(host: HostName, path: RoutePath): string {
  return path === ROOT_PATH ? `${host}/` : `${host}${path}/`;
}
