/** The routes of services and their tasks, and of secrets and configs. */

import type { Consent } from "../domain/api/findings.ts";
import type { TopEntry } from "../domain/api/node-reports.ts";
import type { WhyReport } from "../domain/api/plan-report.ts";
import type { ServiceVersion } from "../domain/api/service-report.ts";
import type { Setting, SettingChange } from "../domain/api/settings-report.ts";
import type { TraceReport } from "../domain/api/trace-report.ts";
import type { UsageHistory } from "../domain/api/usage-report.ts";
import type { ConfigSpec, SecretSpec } from "../domain/spec.ts";
import type { Warned } from "./common.ts";
import type { Empty } from "./media.ts";

/** `Seen` is for every action. Each other field belongs to one. */
export interface ServiceActionArguments {
  /**
   * The version of the service's history that the client has seen. If the service has another one,
   * the reason of the refusal is `out-of-sequence`.
   */
  readonly Seen?: number;
  /** For `rollback`: a version of the service's history. */
  readonly To?: number;
  /** For `pin`. Without it, the service keeps its present count. */
  readonly Replicas?: number;
  /** For `rebalance`: true stops the moves. */
  readonly Stop?: boolean;
  /** For `rebalance`: the tasks to move, each with the id of its new node. */
  readonly Moves?: readonly { readonly TaskID: string; readonly ToID: string }[];
}

/** A version of a secret or a config. */
export interface FileVersion {
  readonly ID: string;
  readonly Version: number;
  readonly CreatedAt: string;
  readonly Newest: boolean;
  /** The names of the services whose spec or tasks use this version. */
  readonly Services: readonly string[];
  /** The tasks that use it, like `web.1`. */
  readonly Tasks: readonly string[];
}

interface FileUpdate<Spec> {
  query: {
    /** The object's `Version.Index`, as the client has read it. */
    version: number;
  };
  body: Spec;
  answer: Empty;
}

export interface ServiceRoutes {
  "POST /skep/v1/services/:id/:action": {
    query: Consent & {
      /** With 1, the answer has `Warnings`. Otherwise it is empty, with the status 204. */
      warnings?: 1;
    };
    body: ServiceActionArguments;
    answer: Empty | Warned;
    status: 200 | 204;
  };
  "GET /skep/v1/services/:id/history": { answer: readonly ServiceVersion[] };
  "GET /skep/v1/services/:id/settings": { answer: readonly Setting[] };
  "GET /skep/v1/services/:id/difference": {
    query: { to: number };
    answer: readonly SettingChange[];
  };
  "GET /skep/v1/secrets/:id/history": { answer: readonly FileVersion[] };
  "POST /skep/v1/secrets/:id/update": FileUpdate<SecretSpec>;
  "GET /skep/v1/configs/:id/history": { answer: readonly FileVersion[] };
  "POST /skep/v1/configs/:id/update": FileUpdate<ConfigSpec>;
  "GET /skep/v1/why/:name": { answer: WhyReport };
  "GET /skep/v1/trace/:id": { answer: TraceReport };
  "GET /skep/v1/top": {
    query: {
      /** What a row sums up. The default is `service`. */
      by?: "service" | "task" | "node";
    };
    answer: readonly TopEntry[];
  };
  "GET /skep/v1/usage": {
    query: {
      /** Seconds since the epoch, or a date of RFC 3339. The default is an hour before `until`. */
      since?: string;
      /** Like `since`. The default is now. */
      until?: string;
      /** The id of a task whose samples are wanted; it can be repeated. The default is all. */
      task?: readonly string[];
    };
    answer: UsageHistory;
  };
  "GET /skep/v1/used-images": {
    query: {
      /** Of the earlier versions, counts only the one that `docker service rollback` returns to. */
      current?: boolean;
    };
    answer: readonly string[];
  };
}
