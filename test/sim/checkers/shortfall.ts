/**
 * Counts a service's ready tasks for the checkers of the verdict. It follows the manual, and must
 * import nothing of shared/domain/verdict or manager/features/problems.
 */
import type { ReadTx } from "../../../manager/store/types.ts";
import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { isInStack } from "../../../shared/domain/labels/service-labels.ts";
import { NOT_RUN_AGAIN } from "../../../shared/domain/labels/start-condition.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";

export type Tx = Pick<ReadTx, "all" | "get" | "by">;

export interface Shortfall {
  readonly text: string;
  /** The tasks of the slots that lack a ready one. */
  readonly tasks: readonly Task[];
  readonly ready: number;
}

/** A command that pauses for longer between its runs is meant to rest. */
const REST_NS = 10e9;

/** @param isTrue false for a task whose stored state the caller knows to be wrong */
export function shortfallOf(
  tx: Tx,
  service: Service,
  isTrue: (task: Task) => boolean = () => true,
): Shortfall | undefined {
  const { spec, schedule, updateStatus, jobIteration } = service;
  if (schedule !== undefined || updateStatus?.message === NOT_RUN_AGAIN) return undefined;
  const { Global, GlobalJob, ReplicatedJob } = spec.Mode ?? {};
  const isPerNode = (Global ?? GlobalJob) !== undefined;
  const all = tx
    .by("task", "service", service.id)
    .filter((task) => task.desiredState !== "remove" && task.jobIteration === jobIteration);
  const slots = Map.groupBy(all, (task) => (isPerNode ? task.nodeId : String(task.slot)));
  const runs = (task: Task): boolean => isReady(tx, task) && isTrue(task);
  const isServed = (tasks: readonly Task[]): boolean =>
    tasks.some(runs) || isDone(tx, service, tasks);
  const owed = isPerNode ? nodesOf(tx, service, slots) : [...slots.keys()];
  const lacking = owed.filter((slot) => !isServed(slots.get(slot) ?? []));
  const ready = owed.length - lacking.length;
  const total =
    ReplicatedJob && (ReplicatedJob.TotalCompletions ?? ReplicatedJob.MaxConcurrent ?? 1);
  const wanted = isPerNode ? owed.length : (total ?? wantedReplicas(service));
  // A job takes its slots in turn.
  if (ready >= wanted || (total !== undefined && lacking.length === 0 && all.some(runs))) {
    return undefined;
  }
  const tasks = lacking.flatMap((slot) => slots.get(slot) ?? []);
  const text = `${spec.Name} has ${ready} of ${wanted} ready tasks ${describeTasks(tasks)}`;
  return { text, tasks, ready };
}

function isReady(tx: Tx, task: Task): boolean {
  const { state, withdrawn } = task.status;
  const nodeState = tx.get("node", task.nodeId)?.status.state ?? "down";
  return isWanted(task) && state === "running" && !withdrawn && nodeState !== "down";
}

/** A global job does not run on a node that came later, so its own tasks say where it must. */
function nodesOf(tx: Tx, service: Service, slots: ReadonlyMap<string, unknown>): readonly string[] {
  const constraints = servedSpec(service).TaskTemplate?.Placement?.Constraints;
  const isBegunJob = service.spec.Mode?.GlobalJob !== undefined && slots.size > 0;
  return [...tx.all("node")]
    .filter(({ status, spec }) => status.state !== "down" && spec.Availability === "active")
    .filter((node) => nodeMeets(constraints, node) && (!isBegunJob || slots.has(node.id)))
    .map(({ id }) => id);
}

/** True if no task of the slot needs to run, because one has exited with 0. */
function isDone(tx: Tx, service: Service, tasks: readonly Task[]): boolean {
  const completed = tasks.filter(({ status }) => status.state === "complete");
  if (completed.length === 0) return false;
  const spec = servedSpec(service);
  const { Condition = "any", Delay = 0 } = spec.TaskTemplate?.RestartPolicy ?? {};
  const isServer =
    (spec.TaskTemplate?.ContainerSpec?.Healthcheck !== undefined &&
      spec.TaskTemplate.RestartPolicy?.Condition !== "none") ||
    (spec.EndpointSpec?.Ports ?? []).length > 0;
  const isOneOff =
    Condition !== "any" && ((isInStack(spec) && !isServer) || isAwaited(tx, service));
  const isPeriodic = Condition === "any" && Delay > REST_NS && !isServer;
  // A task on a lost node stays wanted for a while beside the replacement that has done its work.
  const isReplaced = ({ nodeId, meta }: Task): boolean =>
    tx.get("node", nodeId)?.status.state === "down" &&
    completed.some((done) => done.meta.createdMs > meta.createdMs);
  const next = tasks.filter(
    (task) => isWanted(task) && !isTerminal(task.status.state) && !isReplaced(task),
  );
  if (isJob(service) || isOneOff) return next.length === 0;
  return isPeriodic && next.every(({ desiredState }) => desiredState === "ready");
}

function isJob({ spec }: Service): boolean {
  return (spec.Mode?.ReplicatedJob ?? spec.Mode?.GlobalJob) !== undefined;
}

/** False if it is started again whenever it exits. */
export function canComplete(service: Service): boolean {
  return isJob(service) || (service.spec.TaskTemplate?.RestartPolicy?.Condition ?? "any") !== "any";
}

function isAwaited(tx: Tx, { spec }: Service): boolean {
  return [...tx.all("service")]
    .flatMap((other) => dependenciesOf(other.spec))
    .some(({ service, condition }) => service === spec.Name && condition === "completed");
}

/** Leaves out those that were stopped. */
export function describeTasks(tasks: readonly Task[]): string {
  const telling = tasks.filter(({ status }) => status.state !== "shutdown");
  return `[${telling.map(describe).join("; ")}]`;
}

function describe({ id, slot, nodeId, specVersion, desiredState, status }: Task): string {
  const why = status.err ? ` (${status.err})` : "";
  const place = `slot ${slot} on ${nodeId || "no node"}`;
  return `${id.slice(0, 6)} v${specVersion} ${place} is ${status.state}${why}, to be ${desiredState}`;
}
