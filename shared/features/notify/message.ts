/** What a receiver of notifications gets. Users' programs read it, so its fields must stay. */

import type { Impact, Problem } from "../../domain/verdict/problem.ts";
import type { Verdict } from "../../domain/verdict/verdict.ts";
import type { Instant } from "../../util/clock.ts";

export const MESSAGE_FORMATS = ["json", "ntfy", "slack", "discord"] as const;
export type MessageFormat = (typeof MESSAGE_FORMATS)[number];

/** The body of the format `json`, laid out as the Standard Webhooks specification recommends. */
export interface MessageBody {
  readonly type: "cluster.changed" | "cluster.test";
  /** When the message was made. A retry keeps it. */
  readonly timestamp: string;
  readonly data: News & { readonly summary: string };
}

/** What has changed since the receiver's last message. */
export interface News {
  readonly cluster: string;
  /** The manager that has made the message. */
  readonly manager: string;
  readonly started: readonly Problem[];
  /** These known problems have become critical, or have spread to more services or nodes. */
  readonly worsened: readonly Problem[];
  /** These known problems last, but a service that they took down is back. Absent if empty. */
  readonly improved?: readonly Problem[];
  readonly ended: readonly EndedProblem[];
  /** These problems began and ended while no message could go out. */
  readonly passed: readonly EndedProblem[];
  readonly deploys: readonly DeployNews[];
  /** Counts further passed problems and deploys, for which the outbox had no room. */
  readonly omitted: number;
  /** Counts the problems that last, from the receiver's least severity up. */
  readonly open: number;
  /** Beside an end: the first few services that are not as they should be, and have no problem. */
  readonly unwell?: readonly Verdict[];
}

export interface EndedProblem
  extends Pick<Problem, "id" | "kind" | "severity" | "title" | "cause" | "startedMs"> {
  /** Set if a service was down until the problem's end. */
  readonly impact?: Pick<Impact, "summary">;
  readonly endedMs: Instant;
  /** More than 1 if the problem went and came back between its start and this end. */
  readonly times: number;
}

/** Has either `stack` or `service`. */
export interface DeployNews {
  readonly stack?: string;
  readonly service?: string;
  readonly version: number;
  readonly atMs: Instant;
  /** Like "deploy", "update" or "rollback to version 3". */
  readonly cause: string;
  readonly by?: string;
  /** Names fields, and never the value of a variable. */
  readonly changed: readonly string[];
}
