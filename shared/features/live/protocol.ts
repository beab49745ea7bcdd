/**
 * The live state of a cluster as `/skep/v1/live` sends it, for the web page and other readers: one
 * JSON document a line. Times are milliseconds since 1970, CPU is in cores, memory in bytes.
 */

import type { NodeReason } from "../../domain/nodes/node-reason.ts";
import type { NodeRole, NodeState, UpdateState } from "../../domain/objects.ts";
import type { UpdateReason } from "../../domain/specs/update-reason.ts";
import type { UpdateRequests } from "../../domain/specs/update-requests.ts";
import type { TaskReason } from "../../domain/task-reasons/reason.ts";
import type { DesiredState, TaskState } from "../../domain/task-state.ts";
import type { ServiceRole } from "../../domain/verdict/facts.ts";
import type { Problem, ProblemList } from "../../domain/verdict/problem.ts";
import type { Instant } from "../../util/clock.ts";

export interface LiveNode {
  readonly id: string;
  readonly name: string;
  readonly role: NodeRole;
  readonly state: NodeState;
  /** Set if the node is down, but its machine still answers. */
  readonly isAnswering?: true;
  readonly availability: "active" | "pause" | "drain";
  /** Only of managers. */
  readonly reachability?: "leader" | "reachable" | "unreachable";
  readonly addr: string;
  readonly message?: string;
  /** The same as a value. */
  readonly reason?: NodeReason;
  readonly labels: Readonly<Record<string, string>>;
  readonly cpus: number;
  readonly memoryBytes: number;
  /** "Docker 28.5.2", or "processes". */
  readonly engine: string;
  readonly skep: string;
  /** What constraints read beside the fields above. The recorded past may lack it. */
  readonly description?: LiveDescription;
}

export interface LiveDescription {
  readonly hostname: string;
  readonly os: string;
  readonly architecture: string;
  readonly engineLabels: Readonly<Record<string, string>>;
}

export interface LiveUpdate {
  readonly state: UpdateState;
  readonly startedMs: Instant;
  readonly completedMs?: Instant;
  readonly message: string;
  /** The same as a value. */
  readonly reason?: UpdateReason;
  /** Only for a site. */
  readonly requests?: UpdateRequests;
  /** Waits for a user to promote or abort it, or for health. */
  readonly canary?: "replacing" | "waiting" | "promoted";
  /** Tasks up to this version are yet to be replaced; in a rollback, those of this version. */
  readonly replaces?: number;
}

export interface LiveService {
  readonly id: string;
  readonly name: string;
  readonly stack?: string;
  /** Set while a team has its stack. A later stack of the same name has another one. */
  readonly owner?: string;
  readonly mode: "replicated" | "global" | "replicated-job" | "global-job";
  /** Absent for a server. It does not consider whether another service awaits this one's end. */
  readonly role?: ServiceRole;
  /** Absent for global services. */
  readonly replicas?: number;
  /** Only of a global service or job. */
  readonly constraints?: readonly string[];
  readonly image: string;
  /** Counts changes of the spec. Scaling is one, after which older tasks are still up to date. */
  readonly version: number;
  /** As in `docker service ls`: `*:8080->80/tcp`. */
  readonly ports: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** Why its update has not begun. */
  readonly heldBy?: string;
  /** How many tasks should pass its traffic check. Absent without one. */
  readonly serve?: "all" | "one";
  /** The `skep.*` labels that an earlier release stored and that Skep cannot use. */
  readonly invalidLabels?: readonly string[];
  readonly update?: LiveUpdate;
  /** Why no task has started yet. */
  readonly waitsFor?: string;
  /** Of a scheduled job. */
  readonly nextRunMs?: Instant;
  /** For each task; 0 where the spec has none. */
  readonly reservedCpus: number;
  readonly reservedBytes: number;
  readonly limitCpus: number;
  readonly limitBytes: number;
  readonly createdMs: Instant;
}

export interface LiveTask {
  readonly id: string;
  readonly service: string;
  /** 0 for global services. */
  readonly slot: number;
  /** "" while it waits for a place. */
  readonly node: string;
  readonly version: number;
  readonly state: TaskState;
  readonly desired: DesiredState;
  /** When it reached its state. */
  readonly sinceMs: Instant;
  readonly createdMs: Instant;
  /** What it waits for, or why it failed. */
  readonly message?: string;
  /** The same as a value. */
  readonly reason?: TaskReason;
  readonly exitCode?: number;
  readonly unhealthy?: true;
  /** The last result of a running task's traffic check. */
  readonly check?: {
    readonly passes: boolean;
    readonly detail: string;
    readonly isUnfit?: boolean;
  };
  /** The task may still run on a node that is down. Not sent: the page derives it. */
  readonly outOfTouch?: true;
}

export interface LiveTables {
  readonly nodes: LiveNode;
  readonly services: LiveService;
  readonly tasks: LiveTask;
}

/** The whole state, ordered by id. */
export type LiveState = { readonly [T in keyof LiveTables]: readonly LiveTables[T][] };

/** The changed fields of an object; a field that is gone is null. */
export type Patch<T> = { readonly id: string } & {
  readonly [K in keyof T]?: T[K] | null;
};

export interface LiveChanges {
  /** New objects are whole. */
  readonly set?: { readonly [T in keyof LiveTables]?: readonly Patch<LiveTables[T]>[] };
  /** Ids of removed objects. */
  readonly removed?: { readonly [T in keyof LiveTables]?: readonly string[] };
}

export const TIMELINE_KINDS = ["deploy", "failure", "health", "node", "election"] as const;
export type TimelineKind = (typeof TIMELINE_KINDS)[number];

/** What a new spec of a service changed, and who asked for it. */
export interface DeployNote {
  readonly version: number;
  /** As in `skep service history`: "Image shop:4 → shop:5", "Env". Never a variable's value. */
  readonly changed: readonly string[];
  /** A token's or a certificate's name, an address or a node. Absent if Skep itself did it. */
  readonly by?: string;
}

export interface TimelineEvent {
  /** The same on all managers. A later event with the same id replaces the earlier one. */
  readonly id: string;
  /** When it first happened. */
  readonly atMs: Instant;
  readonly kind: TimelineKind;
  /** In plain words, with names. */
  readonly text: string;
  /** How often it happened, if more than once. */
  readonly count?: number;
  /** When it happened last, if more than once. */
  readonly lastMs?: Instant;
  /** If it happened more than once: the first 19 times and the last, each in its own words. */
  readonly parts?: readonly { readonly atMs: Instant; readonly text: string }[];
  /** Only on the event with which a service gets a new spec. */
  readonly deploy?: DeployNote;
  readonly service?: string;
  /** The owner that the service had then. */
  readonly owner?: string;
  readonly task?: string;
  readonly node?: string;
}

/** Cores and bytes in use. */
export type Usage = readonly [cpu: number, memoryBytes: number];

/** Of nodes and services, by id. */
export interface UsageTotals {
  readonly nodes: Readonly<Record<string, Usage>>;
  readonly services: Readonly<Record<string, Usage>>;
}

export type LiveLine =
  /** First, and whenever changes were missed. */
  | {
      readonly kind: "state";
      readonly index: number;
      readonly atMs: Instant;
      readonly state: LiveState;
      /** Only of the past, and only if it was measured then. */
      readonly usage?: UsageTotals;
      /** Only of the past: the list that this manager showed then. Absent if it recorded none. */
      readonly shown?: ProblemList;
    }
  /** After each `state` line of the present, and whenever the list changes. */
  | ({ readonly kind: "problems" } & ProblemList)
  | {
      readonly kind: "changes";
      /** Of the last Raft entry in it: `?since=INDEX` resumes after it. */
      readonly index: number;
      readonly atMs: Instant;
      readonly changes: LiveChanges;
      readonly events?: readonly TimelineEvent[];
    }
  /** Every few seconds. */
  | ({ readonly kind: "usage"; readonly atMs: Instant } & UsageTotals)
  /** At least every 2 s, so that a reader notices a dead connection. */
  | {
      readonly kind: "alive";
      readonly atMs: Instant;
      readonly hasLeader: boolean;
    };

export type StateLine = Extract<LiveLine, { kind: "state" }>;

/** `GET /skep/v1/live/at?time=MS` answers with a `state` line of that time. */

/** `GET /skep/v1/live/timeline?from=MS&to=MS&buckets=N` */
export interface Timeline {
  /** The oldest state that this manager can show. */
  readonly recordedFromMs: Instant;
  /** This manager recorded nothing between them. */
  readonly gaps: readonly (readonly [fromMs: Instant, toMs: Instant])[];
  /** Events of each kind in N equal parts of the range. */
  readonly counts: Readonly<Record<TimelineKind, readonly number[]>>;
  /** The newest of the range, at most 1,000, oldest first. */
  readonly events: readonly TimelineEvent[];
  /**
   * Those that overlap the range, at most 200, oldest first. One that has ended is as it was last.
   */
  readonly problems?: readonly Problem[];
}

/**
 * `GET /skep/v1/live/usage?from=MS&to=MS&points=N` for the whole cluster, or with one of
 *
 * - `node=ID`, `service=ID`: one line;
 * - `by=node`, `by=service`: a line for each;
 * - `tasks=SERVICE_ID`: a line for each task of a service, of the last minutes only.
 */
export interface UsageChart {
  /** Equal steps, oldest first: at most N, fewer if it was measured more rarely. */
  readonly timesMs: readonly Instant[];
  /** The highest first, at most 100. Values are null where nothing was measured. */
  readonly lines: readonly UsageLine[];
}

export interface UsageLine {
  /** Of the node, service or task; "" for the whole cluster. */
  readonly id: string;
  /** Cores in use. */
  readonly cpu: readonly (number | null)[];
  readonly memoryBytes: readonly (number | null)[];
}
