/** The answer of `GET /skep/v1/http`, for `skep http ls` and the page. */

import type { CertificateStatus } from "./certificate-report.ts";
import type { TaskProtocol } from "./route.ts";
import type { EdgeState } from "./sites-topic.ts";
import type { TrustReport } from "./trust.ts";

export interface HttpReport {
  /** Sorted by host and path. */
  readonly Routes: readonly RouteReport[];
  /** The protected hosts and paths that no service has any more. Absent without any. */
  readonly Claims?: readonly ClaimReport[];
  /** Empty while no service has routes. */
  readonly Edges: readonly EdgeStatus[];
  readonly AccessLog: boolean;
  /** Absent while the edges trust no proxy. */
  readonly Trust?: TrustReport;
  /** What keeps edges from serving, whatever the route. */
  readonly Warnings: readonly string[];
}

export interface ClaimReport {
  /** A host, or a host and a path. No other route gets its requests. */
  readonly Place: string;
  /** The last service that had it. */
  readonly Service: string;
  /** The labels that the next service needs for it, unless it sets them to `off`. */
  readonly Rules: readonly string[];
}

export interface RouteReport {
  readonly Host: string;
  readonly Path: string;
  readonly Service: string;
  readonly ServiceID: string;
  /** A redirect has `RedirectTo` instead of a port and a protocol. */
  readonly Port?: number;
  readonly Protocol?: TaskProtocol;
  readonly RedirectTo?: string;
  /** The service's tasks that get requests on at least one edge, and those that should run. */
  readonly ReadyTasks: number;
  readonly WantedTasks: number;
  /** Set while a canary gets this percentage of the requests. */
  readonly CanaryPercent?: number;
  /** The site's rules and options in force, by the last word of their labels. Absent without any. */
  readonly Rules?: Readonly<Record<string, string>>;
  readonly Certificate?: CertificateStatus;
  /** Says why the route does not answer. Empty if it does. */
  readonly Problem: string;
  /** The service that has the route instead. Empty for a caller who does not see that service. */
  readonly TakenBy?: string;
}

export interface EdgeStatus {
  readonly Node: string;
  readonly NodeID: string;
  readonly Addr: string;
  /** `unknown`: the node does not report. */
  readonly State: EdgeState | "unknown";
  /** HAProxy's version. */
  readonly Version: string;
  readonly Problem: string;
}
