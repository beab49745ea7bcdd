/** Defines what a route declares beside its handler, and the table's row that results. */
import type { AccessRole } from "../objects.ts";

export interface RoutePattern {
  /** `*` matches every method. */
  readonly method: "GET" | "HEAD" | "POST" | "PUT" | "DELETE" | "*";
  /**
   * The path has no API version. `:name` matches one segment. `/*` matches one or more segments
   * inside a path; at the end, it also matches none.
   */
  readonly path: string;
}

/** Run `npm run generate` after a change of these facts. */
export interface RouteFacts extends RoutePattern {
  /** The least role that may call the route. Below `admin`, the caller gets its own stacks only. */
  readonly access: AccessRole;
  /** True if the web page's server passes the route on. Secrets, backups and tokens stay off it. */
  readonly page?: true;
  /**
   * True if the plan's copy of the cluster answers the clients of `skep plan`. Without it, their
   * reads go to the real cluster, and their writes are refused.
   */
  readonly plan?: true;
  /** What the route does, for the OpenAPI document. Every route below /skep/ must say it. */
  readonly about?: string;
}

/** Who answers a request to skepd's Docker API. */
export type Answerer =
  /** skepd answers by itself, on workers too. */
  | "node"
  /** The manager's gateway answers. */
  | "manager"
  /** The manager's live thread answers. */
  | "live"
  | "engine"
  /** skepd settles which image the service runs, and then the manager answers. */
  | "service-write"
  /** skepd does that for each service of a stack. */
  | "stack-write"
  /** skepd asks engine and manager, and merges their answers. */
  | "merged-events"
  | "merged-networks"
  | "merged-prune"
  /** The engine or the manager answers, whichever has the network. */
  | "network-owner"
  /** The engine or the manager answers, depending on the request's body. */
  | "network-create"
  | "volume-create";

export interface RouteRow extends Omit<RouteFacts, "about"> {
  readonly answeredBy: Answerer;
}
