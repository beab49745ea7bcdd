/** The routes that run, stop, scale, move and migrate services, and that search their logs. */

import type { Consent } from "../domain/api/findings.ts";
import type { Schedule } from "../domain/api/service-report.ts";
import type { StopRequest, StopResult } from "../domain/specs/stopped.ts";
import type { ScaleDetails, ScaleReport } from "../features/autoscale/scale-report.ts";
import type { LogEntry } from "../features/logs/search.ts";
import type { HeldService, MigratingService, StageChange } from "../features/migration/api.ts";
import type { RebalanceReport } from "../features/rebalance/rebalance-report.ts";
import type {
  CreatedRun,
  FileRunRequest,
  FileRunResult,
  RunRequest,
  RunStatus,
} from "../features/run/api.ts";
import type { DeployQuery, Done, Warned } from "./common.ts";
import type { JsonLines } from "./media.ts";

interface WatchQuery {
  /** The `Mark` of the status that the client has. The answer waits up to 5 s for another. */
  readonly after?: string;
  /** The answer comes after 7 s, whatever happens. */
  readonly linger?: true;
}

/** A search needs at least one `name`, `stack` or `task`. */
interface LogSearchQuery {
  /** A service, else a stack, else a service's id. It may be gone. */
  readonly name?: readonly string[];
  /** A stack's name. */
  readonly stack?: readonly string[];
  /** A task's id. */
  readonly task?: readonly string[];
  /** Only the tasks of this slot. */
  readonly slot?: number;
  /** Only the tasks on the node with this name or id. */
  readonly node?: string;
  /** Only the lines that match this regular expression, in RE2's syntax. */
  readonly grep?: string;
  /** `grep` is plain text. */
  readonly fixed?: boolean;
  /** `grep` matches upper and lower case alike. */
  readonly "ignore-case"?: boolean;
  /** The earliest time, in seconds since the epoch or in RFC 3339. */
  readonly since?: string;
  /** The latest time, in seconds since the epoch or in RFC 3339. */
  readonly until?: string;
  /** How many of each task's last matching lines are wanted: a number, or `all`. */
  readonly tail?: string;
  /** How many of each node's last matching lines are wanted. */
  readonly last?: number;
  /** Leaves out the logs that only a container has. */
  readonly kept?: boolean;
  /** A search can't follow, so `true` is refused. */
  readonly follow?: boolean;
}

interface RequestSearchQuery {
  /** A service or a stack. Without any, the search covers all sites that the caller sees. */
  readonly name?: readonly string[];
  /** Only the requests with one of these statuses, such as `404` or `5xx`. */
  readonly status?: readonly string[];
  /** Only the requests that took longer, such as `500ms`. */
  readonly slower?: string;
  /** Only the lines that match this regular expression, in RE2's syntax. */
  readonly grep?: string;
  /** `grep` is plain text. */
  readonly fixed?: boolean;
  /** `grep` matches upper and lower case alike. */
  readonly "ignore-case"?: boolean;
  /** The earliest time, in seconds since the epoch or in RFC 3339. */
  readonly since?: string;
  /** The latest time, in seconds since the epoch or in RFC 3339. */
  readonly until?: string;
  /** How many of each edge's last matching lines are wanted. */
  readonly last?: number;
}

interface StopRoute {
  query: Consent;
  body: StopRequest;
  answer: StopResult;
}

export interface WorkloadRoutes {
  "POST /skep/v1/runs": {
    query: {
      /** The name or id of the service that the run is a copy of. */
      readonly service: string;
    };
    body: RunRequest;
    answer: CreatedRun;
    status: 201;
  };
  "POST /skep/v1/stacks/:id/run": {
    query: DeployQuery;
    body: FileRunRequest;
    answer: FileRunResult;
  };
  "POST /skep/v1/runs/:id/start": { answer: Done };
  "POST /skep/v1/runs/:id/watch": { query: WatchQuery; answer: RunStatus };

  "POST /skep/v1/stop": StopRoute;
  "POST /skep/v1/start": StopRoute;
  "POST /skep/v1/restart": StopRoute;

  "GET /skep/v1/logs": { query: LogSearchQuery; answer: JsonLines<LogEntry> };
  "GET /skep/v1/http/logs": { query: RequestSearchQuery; answer: JsonLines<LogEntry> };

  "GET /skep/v1/scale": { answer: readonly ScaleReport[] };
  "GET /skep/v1/scale/:id": { answer: ScaleDetails };

  "GET /skep/v1/schedules": { answer: readonly Schedule[] };
  "GET /skep/v1/schedules/:id": { answer: Schedule };

  "GET /skep/v1/rebalance": {
    query: {
      /** A service's name or id. Without any, the answer covers all replicated services. */
      readonly service?: readonly string[];
    };
    answer: RebalanceReport;
  };

  "GET /skep/v1/migration/services": { answer: readonly MigratingService[] };
  "POST /skep/v1/migration/services": { body: HeldService; answer: Warned };
  "POST /skep/v1/migration/stages": { body: readonly StageChange[]; answer: Warned };
}
