/** What a verdict needs to know. The store, the live state and Docker's API can each tell it. */

import type { Instant } from "../../util/clock.ts";
import { dependenciesOf } from "../labels/after-labels.ts";
import type { Serve } from "../labels/check-labels.ts";
import type { CheckResult, NodeState, UpdateState } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";
import type { ConstrainedNode } from "../specs/constraint.ts";
import type { UpdateReason } from "../specs/update-reason.ts";
import type { TaskReason } from "../task-reasons/reason.ts";
import type { DesiredState, TaskState } from "../task-state.ts";

/**
 * When a service may be without a running task.
 *
 * - `server`: never.
 * - `command`: once its task has exited with 0. This is a job, or a one-off command of a stack.
 * - `one-off`: at any time. This is a run of `skep run`, whose client hears how it went.
 * - `periodic`: during the long restart delay after an exit with 0.
 * - `scheduled`: between its runs.
 * - `elsewhere`: until its migration, because a Docker Swarm still runs it.
 * - `stopped`: from `skep stop` until its start.
 */
export type ServiceRole =
  "server" | "command" | "one-off" | "periodic" | "scheduled" | "elsewhere" | "stopped";

export interface ServiceFacts {
  readonly id: string;
  readonly name: string;
  readonly mode: "replicated" | "global" | "replicated-job" | "global-job";
  /** Absent for a server. */
  readonly role?: ServiceRole | undefined;
  /** A global service without this number should have as many replicas as it has tasks. */
  readonly replicas?: number | undefined;
  /** Only those of a global service count: they say which nodes should have a task. */
  readonly constraints?: readonly string[] | undefined;
  readonly update?: UpdateFacts | undefined;
  /** Why no task has started yet. */
  readonly waitsFor?: string | undefined;
  /** Why its update has not begun. */
  readonly heldBy?: string | undefined;
  /** Absent without a traffic check. */
  readonly serve?: Serve | undefined;
}

export interface UpdateFacts {
  readonly state: UpdateState;
  readonly message: string;
  readonly reason?: UpdateReason | undefined;
  readonly canary?: "replacing" | "waiting" | "promoted" | undefined;
}

export interface TaskFacts {
  readonly id: string;
  /** 0 for global services. */
  readonly slot: number;
  /** "" while it waits for a place. */
  readonly node: string;
  /** Tasks of one version have the same spec. */
  readonly version: number;
  readonly state: TaskState;
  readonly desired: DesiredState;
  /** When it reached its state. */
  readonly sinceMs: Instant;
  readonly createdMs: Instant;
  /** What it waits for, or why it failed. */
  readonly message?: string | undefined;
  /** The same as a value. Whoever makes the facts gets it from `reasonOf`. */
  readonly reason?: TaskReason | undefined;
  /** It fails its health check, so its node is about to stop it. */
  readonly unhealthy?: true | undefined;
  readonly check?: CheckResult | undefined;
}

export interface NodeFacts {
  readonly name: string;
  readonly state: NodeState;
  /** True if the node is down, but its machine still answers. */
  readonly isAnswering?: boolean | undefined;
  readonly availability: "active" | "pause" | "drain";
  /** What constraints read. A node without it meets them all. */
  readonly traits?: ConstrainedNode | undefined;
}

/** A command that pauses for longer between its runs is restarted on purpose. */
export const SHORT_DELAY_MS = 10_000;

/** Returns the names, in lower case, of the services whose completion this one waits for. */
export function awaitedBy(spec: ServiceSpec): readonly string[] {
  return dependenciesOf(spec).flatMap(({ service, condition }) =>
    condition === "completed" ? service.toLowerCase() : [],
  );
}
