/** A service's requests, errors and replicas over time: `GET /skep/v1/live/activity`. */
import type { Instant } from "../../util/clock.ts";

/** The requests that the edges have passed to each site, as one leader has counted them. */
export interface RequestTotals {
  /** When that leader began to count, from 0. */
  readonly sinceMs: Instant;
  /** By the service's id. An error is an answer with a status from 500 on. */
  readonly services: Readonly<Record<string, readonly [requests: number, errors: number]>>;
}

/** What a manager records of all services at one time. */
export interface Activity {
  readonly atMs: Instant;
  /** By the service's id. */
  readonly replicas: Readonly<Record<string, readonly [running: number, wanted: number]>>;
  /** Absent while no service has routes. */
  readonly requests?: RequestTotals;
}

/** The lists have a value for each time, which is null where nothing was measured. */
export interface ActivityChart {
  /** Oldest first. */
  readonly timesMs: readonly Instant[];
  readonly running: readonly (number | null)[];
  readonly wanted: readonly (number | null)[];
  /** Absent if the service had no routes in the range. */
  readonly traffic?: {
    /** A second, on average since the time before. */
    readonly requests: readonly (number | null)[];
    readonly errors: readonly (number | null)[];
    readonly totalRequests: number;
    readonly totalErrors: number;
  };
}
