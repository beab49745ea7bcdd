/**
 * The topic between manager/features/sites and the edges. Only an edge gets orders, and only while a service
 * has routes. So no orders at all mean that the node runs no proxy.
 *
 * The orders name no addresses. An edge finds a site's tasks in its network model, as members of
 * the ingress network. A member is `ready` only after its own node has connected to the ports of
 * its routes, so the edge may use it at once.
 */

import type { Topic } from "../../domain/topic.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  object,
  refuse,
  string,
} from "../../util/document.ts";
import type { ServiceId, TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";
import type { Origin } from "./exception-labels.ts";
import type { Network } from "./network-list.ts";
import type { HttpRedirect, HttpRoute } from "./route.ts";
import type { Rate } from "./rule-labels.ts";
import type { Trust } from "./trust.ts";

/** The key of this row is the service's id. No two rows have the same host and path. */
export interface SiteOrder {
  /** A row with `rules` is `protected`, so that an edge which knows no rules skips it. */
  readonly kind: "site" | "protected";
  readonly rules?: EntryRules;
  readonly id: ServiceId;
  readonly name: string;
  readonly routes: readonly HttpRoute[];
  readonly redirects: readonly HttpRedirect[];
  /** While both kinds are ready, these tasks together get `percent` and all others the rest. */
  readonly canary?: { readonly tasks: readonly TaskId[]; readonly percent: number };
  /** A cookie keeps each visitor with one task. */
  readonly sticky?: true;
  /**
   * Set while a canary waits. These tasks have the new version, and a visitor whose task is gone
   * gets another of its version. `after` tells one canary of the service from the next.
   */
  readonly newVersion?: { readonly after: number; readonly tasks: readonly TaskId[] };
  /** Set while requests judge an update. The edge then reports the site's counts every second. */
  readonly trial?: TrialOrder;
  /** Tasks get a request without its route's path. */
  readonly strips?: true;
  /** How long a request may wait for a task, if not for the usual time. */
  readonly waitMs?: number;
  /** The tasks whose node is down. An edge that can't reach one ends its requests. */
  readonly lost?: readonly TaskId[];
  /** Set during an update that changes a port or a protocol. */
  readonly detours?: readonly Detour[];
  /** The service has `skep.scale`, so the edges report its load every second. */
  readonly scales?: true;
  /** The service is stopped or should have no replicas, so a 503 is no failure. */
  readonly rests?: true;
  /** The service may have no tasks, and a request starts one. False while its tasks fail to start. */
  readonly wakes: boolean;
  /** Tasks are being replaced. While none is ready, a request waits for one instead of a 503. */
  readonly holds: boolean;
}

/** Names a few running tasks of each version, for the edge's own requests. */
interface TrialOrder {
  readonly new: readonly TaskId[];
  readonly old: readonly TaskId[];
  /** The new version is suspected. `canary` then divides the requests between the versions. */
  readonly isComparing?: true;
}

/** Says who may enter a site. A visitor must pass each rule that is set. */
export interface EntryRules {
  readonly allow?: readonly Network[];
  /**
   * Holds the SHA-256 digest of `PASSWORD_DIGEST:USER:SERVICE_ID` for each user, in capital hex
   * digits. The password's digest is SHA-1 in base64, as in an htpasswd file.
   */
  readonly users?: readonly string[];
  readonly rate?: Rate;
  /**
   * This field and the next two are exceptions to `users`. Visitors
   * from these networks need none.
   */
  readonly except?: readonly Network[];
  /** The edge answers the preflights of these origins. */
  readonly origins?: readonly Origin[];
  readonly cookies?: LoginCookies;
}

/**
 * A user's cookie is `SERVICE_ID.USER.PROOF`, with the user in base64url. The proof is the
 * HMAC-SHA-256 of `PASSWORD_DIGEST:USER:SERVICE_ID`, in capital hex digits. Without the password, a
 * cookie takes both the secret, which no edge has, and the salt, which no user has.
 */
export interface LoginCookies {
  /** The HMAC's key, as 64 letters and digits of base64. */
  readonly salt: string;
  /** Holds the SHA-256 digest of each user's cookie, in capital hex digits. */
  readonly digests: readonly string[];
}

export const MAX_USERS = 1_000;

/**
 * These tasks have an earlier spec, and don't serve this port with this protocol. They get those
 * routes' requests at `instead`. Without `instead`, they get none of them.
 */
export interface Detour extends Pick<HttpRoute, "port" | "protocol"> {
  readonly tasks: readonly TaskId[];
  readonly instead?: Pick<HttpRoute, "port" | "protocol">;
}

export interface SettingsOrder {
  readonly kind: "settings";
  readonly accessLog: boolean;
  /** The edge must keep no key on its disk. */
  readonly autolock: boolean;
  readonly trust?: Trust;
}

export type SitesOrder = SiteOrder | SettingsOrder;

export const SETTINGS_KEY = "settings";

export const EDGE_STATES = ["starting", "running", "missing", "port-taken", "failed"] as const;
export type EdgeState = (typeof EDGE_STATES)[number];

/**
 * An edge reports itself while it has orders. The state is `missing` if it has no HAProxy that it
 * can use.
 */
export interface EdgeReport {
  readonly kind: "edge";
  readonly state: EdgeState;
  /** HAProxy's version; empty if it is unknown. */
  readonly version: string;
  /** Says what is wrong, such as which port is taken. Empty while nothing is. */
  readonly problem: string;
}

/** The tasks of one service that get requests on this edge: `MAX_REPORTED_TASKS` at most. */
export interface TasksReport {
  readonly kind: "tasks";
  readonly ready: readonly TaskId[];
  /** In the order of `ready`. Absent beyond `MAX_COUNTED_TASKS`. */
  readonly counts?: readonly ReportedCounts[];
  /** The edge's own requests to each version, during a trial. */
  readonly own?: { readonly new: ReportedCounts; readonly old: ReportedCounts };
  /** True if the edge divides the requests as a comparison asks. */
  readonly isComparing?: true;
}

/** Counts from the start of HAProxy or skepd, so it may go back to 0. */
export type ReportedCounts = readonly [answers: number, errors: number];

/** One service's requests on this edge. The edge sends it once a second while it changes. */
export interface LoadReport {
  readonly kind: "load";
  /** Includes the held requests. */
  readonly open: number;
  /** Counts from the start of HAProxy, so it may go back to 0. */
  readonly total: number;
  /** Of the total, those that were answered with a status from 500 on. */
  readonly errors: number;
  /** The requests that wait for a task. */
  readonly held: number;
}

export type SitesReport = EdgeReport | TasksReport | LoadReport;

export const EDGE_KEY = "edge";
export const tasksKey = (id: ServiceId): string => `tasks/${id}`;
export const loadKey = (id: ServiceId): string => `load/${id}`;

export const MAX_REPORTED_TASKS = 1_000;
/** With their counts, more tasks would not fit a report. */
export const MAX_COUNTED_TASKS = 500;
/** The leader keeps two reports of each edge for each of these services. */
export const MAX_SITES = 10_000;

const MAX_TEXT_LENGTH = 500;
const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
const EDGE = object({ state: choice(...EDGE_STATES), version: string, problem: string });
const TASKS = object({
  ready: list(string),
  counts: list(list(COUNT)),
  own: object({ new: list(COUNT), old: list(COUNT) }),
  isComparing: boolean,
});
const LOAD = object({ open: COUNT, total: COUNT, errors: COUNT, held: COUNT });

const shortLine = (text: string): string => plainLine(text, MAX_TEXT_LENGTH);

function pairOf([answers = 0, errors = 0]: readonly number[] = []): ReportedCounts {
  return [answers, errors];
}

function parseReport(document: unknown, key: string): SitesReport {
  if (key === EDGE_KEY) {
    const { state, version = "", problem = "" } = conform(document, EDGE, key);
    if (state === undefined) refuse(`${key}.state`, "expected a state");
    return { kind: "edge", state, version: shortLine(version), problem: shortLine(problem) };
  }
  if (key.startsWith("tasks/")) {
    const { ready = [], counts, own, isComparing } = conform(document, TASKS, "tasks");
    if (ready.length > MAX_REPORTED_TASKS || !ready.every((id) => /^[\w-]{1,64}$/.test(id))) {
      refuse("tasks.ready", `expected at most ${MAX_REPORTED_TASKS} ids of tasks`);
    }
    return {
      kind: "tasks",
      ready: ready as readonly TaskId[],
      ...(counts && { counts: counts.map(pairOf) }),
      ...(own && { own: { new: pairOf(own.new), old: pairOf(own.old) } }),
      ...(isComparing && { isComparing }),
    };
  }
  if (!key.startsWith("load/")) refuse("key", "expected edge, tasks/ID or load/ID");
  const { open = 0, total = 0, errors = 0, held = 0 } = conform(document, LOAD, "load");
  return { kind: "load", open, total, errors, held };
}

export const SITES_TOPIC: Topic<SitesOrder, SitesReport> = {
  name: "sites",
  parseReport,
  maxReports: 2 * MAX_SITES + 1,
};
