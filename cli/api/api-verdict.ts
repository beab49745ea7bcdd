/** Turns the objects of Docker's API into what a verdict needs to know. A Swarm's do as well. */

import type { ApiNode, ApiService, ApiTask } from "../../shared/domain/api/api-types.ts";
import { LABELS } from "../../shared/domain/gen/labels.ts";
import { SERVE_LABEL } from "../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { updateReasonIn } from "../../shared/domain/migration/service-texts.ts";
import { readTaskText } from "../../shared/domain/migration/task-texts.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeFrom } from "../../shared/domain/specs/api-node.ts";
import type { TaskReason } from "../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { KILLED } from "../../shared/domain/tasks/interrupted.ts";
import {
  awaitedBy,
  type NodeFacts,
  type ServiceFacts,
  type TaskFacts,
  type UpdateFacts,
} from "../../shared/domain/verdict/facts.ts";
import { type NodeOf, replicasOf } from "../../shared/domain/verdict/replicas.ts";
import { roleOf } from "../../shared/domain/verdict/role.ts";
import { type Verdict, verdictOf } from "../../shared/domain/verdict/verdict.ts";
import { cached } from "../../shared/util/cached.ts";

/** A Swarm sends no reasons. The releases of Skep have stored the same words, so the migration reads them. */
export function apiReason({ Status }: Pick<ApiTask, "Status">): TaskReason | undefined {
  return (
    reasonOf({ reason: Status.SkepReason }) ?? readTaskText(Status.Err ?? "", Status.Message ?? "")
  );
}

export function isJob({ Mode }: ServiceSpec): boolean {
  return Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined;
}

/** Returns a test for the services whose completion another one waits for. */
export function awaitedAmong(services: Iterable<ApiService>): (spec: ServiceSpec) => boolean {
  const names = new Set([...services].flatMap(({ Spec }) => awaitedBy(Spec)));
  return ({ Name = "" }) => names.has(Name.toLowerCase());
}

/** True if somebody has stopped the last task of a slot, whose exit with 0 then ends no work. */
export function wasStopped(tasks: readonly ApiTask[]): boolean {
  const createdMs = ({ CreatedAt = "" }: ApiTask): number => Date.parse(CreatedAt) || 0;
  const isStopped = ({ Status }: ApiTask): boolean =>
    Status.State === "complete" && Status.Message === KILLED;
  if (!tasks.some(isStopped)) return false;
  return [...Map.groupBy(tasks, ({ Slot, NodeID }) => Slot || NodeID).values()].some((own) =>
    isStopped(own.reduce((a, b) => (createdMs(b) >= createdMs(a) ? b : a))),
  );
}

/** @param isAwaited another service waits for this one to complete */
export function serviceFacts(
  {
    ID,
    Spec: spec,
    UpdateStatus: status,
    SkepStoppedAt,
  }: Pick<ApiService, "ID" | "Spec" | "UpdateStatus" | "SkepStoppedAt">,
  tasks: readonly ApiTask[],
  isAwaited = false,
): ServiceFacts {
  const { State: state, Message: message = "" } = status ?? {};
  const reason = status?.SkepReason ?? updateReasonIn(message);
  // A task that was replaced or stopped before it had a node stays pending.
  const awaiting = tasks.find(
    (task) =>
      task.Status.State === "pending" &&
      !["shutdown", "remove"].includes(task.DesiredState ?? "") &&
      apiReason(task)?.kind === "services",
  );
  const isScheduled = isJob(spec) && spec.Labels?.[LABELS.cron.name] !== undefined;
  const role = isScheduled ? "scheduled" : roleOf(spec, isAwaited);
  const isServer = role === "command" && !isJob(spec) && !isAwaited && wasStopped(tasks);
  return {
    id: ID,
    name: spec.Name ?? ID,
    ...modeOf(spec),
    role: SkepStoppedAt !== undefined ? "stopped" : isServer ? "server" : role,
    constraints: spec.TaskTemplate?.Placement?.Constraints,
    update:
      state === undefined ? undefined : { state: state as UpdateFacts["state"], message, reason },
    waitsFor: awaiting?.Status.Err,
    heldBy: reason?.kind === "awaits-services" ? message : undefined,
    // Only the tasks with a check have a result, so the default changes no other service.
    serve: labelOf(spec, SERVE_LABEL) ?? "all",
  };
}

export function modeOf({ Mode = {} }: ServiceSpec): Pick<ServiceFacts, "mode" | "replicas"> {
  if (Mode.Global !== undefined) return { mode: "global" };
  if (Mode.GlobalJob !== undefined) return { mode: "global-job" };
  if (Mode.ReplicatedJob === undefined) {
    const replicas = Mode.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas;
    return { mode: "replicated", replicas };
  }
  const { TotalCompletions, MaxConcurrent = DEFAULTS.job.MaxConcurrent } = Mode.ReplicatedJob;
  return { mode: "replicated-job", replicas: TotalCompletions ?? MaxConcurrent };
}

export function taskFacts(task: ApiTask, version = 0): TaskFacts {
  const { State, Err, Timestamp = "", SkepCheck } = task.Status;
  return {
    id: task.ID,
    slot: task.Slot ?? 0,
    node: task.NodeID ?? "",
    version,
    state: State as TaskFacts["state"],
    desired: task.DesiredState as TaskFacts["desired"],
    sinceMs: Date.parse(Timestamp) || 0,
    createdMs: Date.parse(task.CreatedAt ?? "") || 0,
    message: Err || undefined,
    reason: Err ? apiReason(task) : undefined,
    check: SkepCheck && {
      passes: SkepCheck.Passes,
      detail: SkepCheck.Detail,
      ...(SkepCheck.Unfit && { isUnfit: true }),
    },
  };
}

/** The API tells no task's version, so the tasks of one spec get one number. */
export function versionedFacts(tasks: readonly ApiTask[]): readonly TaskFacts[] {
  const versions = new Map<string, number>();
  return tasks.map((task) => {
    const version = cached(versions, JSON.stringify(task.Spec ?? {}), () => versions.size);
    return taskFacts(task, version);
  });
}

export function nodesAmong(nodes: Iterable<ApiNode>): NodeOf {
  const byId = new Map([...nodes].map((node) => [node.ID, nodeFacts(node)]));
  return (id) => byId.get(id);
}

function nodeFacts(node: ApiNode): NodeFacts {
  const { ID, Spec, Description, Status } = node;
  return {
    name: Spec.Name || Description?.Hostname || ID,
    state: Status.State as NodeFacts["state"],
    isAnswering: Status.SkepWitness !== undefined,
    availability: (Spec.Availability ?? "active") as NodeFacts["availability"],
    traits: nodeFrom(node),
  };
}

/** Judges the services without the managers' list of problems. */
export function verdictsOf(
  services: readonly ApiService[],
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
): readonly Verdict[] {
  const byService = Map.groupBy(tasks, ({ ServiceID }) => ServiceID);
  const isAwaited = awaitedAmong(services);
  const nodeOf = nodesAmong(nodes);
  return services.map((service) => {
    const own = byService.get(service.ID) ?? [];
    const facts = serviceFacts(service, own, isAwaited(service.Spec));
    return verdictOf(facts, replicasOf(facts, versionedFacts(own), nodeOf), nodeOf, []);
  });
}
