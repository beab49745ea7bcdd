/** What `skep plan` and `skep why` answer, in the spelling of the Docker API. */

import type { ScaleReport } from "../../features/autoscale/scale-report.ts";
import type { Finding } from "../../util/error-reason.ts";
import type { Advice } from "../advice.ts";
import type { VolumeReport } from "./volume-report.ts";

export interface FieldChange {
  /** Like `TaskTemplate.ContainerSpec.Image`. */
  readonly Field: string;
  /** Absent: the field was not set, or its value is secret. */
  readonly From?: string | number | boolean;
  readonly To?: string | number | boolean;
  /** The field may hold a password. Its values are `[hidden]`, unless the request asks for `values`. */
  readonly IsPrivate?: true;
}

export interface PlannedObject {
  readonly Kind: "service" | "network" | "secret" | "config" | "node" | "swarm";
  readonly ID: string;
  readonly Name: string;
  /** `none`: only a service's tasks change. */
  readonly Action: "create" | "update" | "remove" | "none";
  readonly Changes: readonly FieldChange[];
}

export interface PlannedTask {
  /** SERVICE.SLOT */
  readonly Name: string;
  readonly Action: "start" | "replace" | "stop";
  /** Hostnames; absent without a node. */
  readonly From?: string;
  readonly To?: string;
}

export interface NodeAnswer {
  readonly ID: string;
  readonly Node: string;
  /** Why the task can't run there. Nodes without it are in the order in which they are taken. */
  readonly Refusal?: string;
  /** Running or about to, without the task in question. */
  readonly ServiceTasks: number;
  readonly Tasks: number;
  /** Of the same spec in the last minutes, if there are so many that the node comes last. */
  readonly Failures?: number;
  /** Like "its disk is full". The node gets the task only if no other node can take it. */
  readonly Sickness?: string;
  /** Like `node.labels.rack=a: 2 tasks of the service`, outermost first. */
  readonly Spread?: readonly string[];
}

export interface WaitingTasks {
  /** SERVICE.SLOT, the first hundred. One entry names the service, or its update, if that waits. */
  readonly Tasks: readonly string[];
  readonly Count: number;
  readonly Reason: string;
  /** The reason without its advice, if the report has that as a list: here, or with a volume. */
  readonly Cause?: string;
  readonly Choice?: Advice;
  /** Absent unless they wait for a node. */
  readonly Nodes?: readonly NodeAnswer[];
}

interface UpdateRulesReport {
  /** 0: all at once. */
  readonly Parallelism: number;
  /** Set if more tasks start at once where the nodes have enough free memory. */
  readonly MaxParallelism?: number;
  readonly DelayMs: number;
  readonly Order: "start-first" | "stop-first";
  readonly FailureAction: "pause" | "continue" | "rollback";
}

export interface PlannedService extends PlannedObject {
  readonly Kind: "service";
  /** Without those in `Waiting`. */
  readonly Started: number;
  readonly Replaced: number;
  readonly Stopped: number;
  /** At most a thousand. */
  readonly Tasks: readonly PlannedTask[];
  /** Tasks that keep the old spec, because the update does not get that far. */
  readonly Left: number;
  readonly Waiting: readonly WaitingTasks[];
  /** What the update waits for before it begins, like `migrate: completed`. */
  readonly After?: readonly string[];
  /** Of tasks that would start on a new volume. */
  readonly Warnings?: readonly string[];
  /** The volumes that would follow its tasks to other nodes. */
  readonly Moves?: readonly PlannedMove[];
  /** Of a service with `skep.scale`. The plan assumes that its load stays as it is. */
  readonly Scale?: Pick<ScaleReport, "Min" | "Max" | "Replicas" | "Pinned">;
  readonly UpdateRules: UpdateRulesReport;
}

export interface PlannedMove {
  readonly Volume: string;
  /** Hostnames. */
  readonly From: string;
  readonly To: string;
  /** `skep plan` asks the volume's home for this. Absent if the home could not say. */
  readonly Bytes?: number;
}

export interface PlanReport {
  readonly Objects: readonly (PlannedObject | PlannedService)[];
  /** What the rules have found in the plan's requests, refused ones too, and what Skep has altered. */
  readonly Findings?: readonly Finding[];
  /** False if following the updates to their end took too long. */
  readonly Finished: boolean;
}

export interface PastTask {
  readonly ID: string;
  readonly Name: string;
  readonly State: string;
  readonly DesiredState: string;
  readonly Node: string;
  readonly CreatedAt: string;
  readonly Since: string;
  readonly Message: string;
  readonly Err?: string;
  readonly ExitCode?: number;
}

export interface WhyReport {
  /** Somebody has stopped the service. */
  readonly IsStopped?: boolean;
  readonly Name: string;
  readonly Kind: "service" | "task";
  /** A service's update, if it has one. */
  readonly Update?: string;
  /** What `skep status` advises for an update that has failed or is stuck. */
  readonly Next?: Advice;
  /** Why the service has fewer tasks than it asks for, if the limit on tasks is the reason. */
  readonly Limit?: string;
  /** The notices of `skep status` that name the service. */
  readonly Notices?: readonly string[];
  /** Of a service with `skep.scale`. */
  readonly Scale?: ScaleReport;
  readonly Running: number;
  readonly Wanted: number;
  readonly Waiting: readonly WaitingTasks[];
  /** The local volumes of its tasks that have a home, if there are any. */
  readonly Volumes?: readonly VolumeReport[];
  /** Of a task that has a node: where it would go if it was placed now. */
  readonly Nodes?: readonly NodeAnswer[];
  /** Of the task's slot; of a service, those that failed. Newest first, at most twenty. */
  readonly Tasks: readonly PastTask[];
}
