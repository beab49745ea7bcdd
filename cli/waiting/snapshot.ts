/** One reading of a stack through Docker's API, and what it says about single tasks and services. */

import type { ApiNode, ApiService, ApiTask } from "../../shared/domain/api/api-types.ts";
import { awaitsCompletion, dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { isTerminal, type TaskState } from "../../shared/domain/task-state.ts";
import { isOwnFailure } from "../../shared/domain/tasks/interrupted.ts";
import { roleOf } from "../../shared/domain/verdict/role.ts";
import { apiReason, isJob } from "../api/api-verdict.ts";
import { isWanted, type MarkedTask } from "./rollout.ts";

export interface StackService extends ApiService {
  /** Oldest first. */
  readonly tasks: readonly MarkedTask[];
}

/** The maps have ids as keys. */
export interface Snapshot {
  readonly services: ReadonlyMap<string, StackService>;
  /** The stack's services that the command has not deployed. */
  readonly others?: ReadonlyMap<string, ApiService>;
  readonly nodes: ReadonlyMap<string, ApiNode>;
}

/** True if the restart policy replaces even a task that exits with 0, without a limit. */
export function restartsAlways(spec: ServiceSpec): boolean {
  const condition = spec.TaskTemplate?.RestartPolicy?.Condition ?? DEFAULTS.restart.Condition;
  return condition === "any" && !isJob(spec) && !mayGiveUp(spec);
}

/** True if the restart policy can leave a failed task without a replacement. */
export function mayGiveUp(spec: ServiceSpec): boolean {
  const { Condition, MaxAttempts = 0 } = spec.TaskTemplate?.RestartPolicy ?? {};
  return Condition === "none" || MaxAttempts > 0;
}

/** True for a job, and for a service whose completion another service waits for. */
export function mustComplete({ Spec: spec }: ApiService, { services }: Snapshot): boolean {
  const awaits = ({ Spec }: ApiService): boolean =>
    awaitsCompletion(dependenciesOf(Spec), spec.Name);
  return isJob(spec) || [...services.values()].some(awaits);
}

export function hasEnded({ Status }: ApiTask): boolean {
  return isTerminal(Status.State as TaskState);
}

/** A drain, a reboot or `docker kill` is no crash. */
export function hasCrashed({ Status }: ApiTask, spec: ServiceSpec): boolean {
  if (Status.State === "complete") return restartsAlways(spec) && roleOf(spec) !== "periodic";
  return isOwnFailure({
    state: Status.State as TaskState,
    message: Status.Message ?? "",
    ...(Status.SkepReason && { reason: Status.SkepReason }),
  });
}

/** False for a task that starts but waits for its node's engine, a mount or a device. */
export function awaitsHealth(task: ApiTask): boolean {
  const kind = apiReason(task)?.kind ?? "not-healthy-yet";
  const isOwnWait = ["not-healthy-yet", "start-period", "not-listening"].includes(kind);
  return task.Status.State === "starting" && isOwnWait;
}

/** The managers can't tell whether a task still runs while its node is not ready. */
export function isAlive({ NodeID = "", Status }: ApiTask, { nodes }: Snapshot): boolean {
  return nodes.get(NodeID)?.Status.State === "ready" && Status.State === "running";
}

export function runs(task: ApiTask, snapshot: Snapshot): boolean {
  return isWanted(task) && isAlive(task, snapshot);
}

export function slotOf(task: ApiTask, spec: ServiceSpec): string {
  return isPerNode(spec) ? (task.NodeID ?? "") : String(task.Slot ?? 0);
}

export function hostnameOf({ NodeID = "" }: ApiTask, { nodes }: Snapshot): string {
  return nodes.get(NodeID)?.Description?.Hostname ?? NodeID;
}

/** Returns the only address at which a site's task listens, if no request arrives there. */
export function otherAddressOf(task: ApiTask): string | undefined {
  const reason = apiReason(task);
  return reason?.kind === "not-listening" ? reason.address : undefined;
}
