/**
 * Skep never ends a healthy container or runs an older spec unless somebody asked for it. The
 * managers' decisions are checked here; entrusted.test.ts checks the engines too.
 */
import type { ChangeBatch, ReadTx } from "../../../manager/store/types.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { compareTaskStates, isWanted } from "../../../shared/domain/task-state.ts";
import { hasRun } from "../../../shared/domain/tasks/milestones.ts";
import { specOf } from "./orchestration.ts";
import { Violation } from "./violation.ts";

/** A node is down 3 s into a gap, so this is a gap of 15 s. */
const KEPT_MS = 12_000;

type Tx = Pick<ReadTx, "get" | "by">;

export function checkEntrusted(
  { changes, origin }: Pick<ChangeBatch, "changes" | "origin">,
  tx: Tx,
): Violation | undefined {
  // The entry may also undo the reason, after the decision.
  const isChanged = (table: string, id: string): boolean =>
    changes.some((change) => change.table === table && change.before?.id === id);
  for (const change of changes) {
    if (change.table !== "task" || change.kind === "remove") continue;
    const { before, after } = change;
    if (isChanged("service", after.serviceId) || isChanged("node", after.nodeId)) continue;
    if (before === undefined && isOlder(tx, after, changes)) {
      return new Violation("no older spec unasked", `${after.id} has version ${after.specVersion}`);
    }
    const ends = before?.status.state === "running" && isWanted(before) && !isWanted(after);
    if (ends && !isAsked(tx, after) && !isReplaced(tx, changes, after, origin.writtenMs)) {
      const what = `${after.id} of ${after.serviceName} on ${after.nodeId}`;
      return new Violation("no healthy container ends unasked", what);
    }
  }
  return undefined;
}

/**
 * A canary and a hold ask for the previous spec. An update leaves a slot its own while it is paused,
 * and while the new spec has yet to show that it can start there.
 */
function isOlder(tx: Tx, task: Task, changes: ChangeBatch["changes"]): boolean {
  const service = tx.get("service", task.serviceId);
  if (service === undefined || task.specVersion >= service.specVersion) return false;
  if ((service.canary ?? service.hold) !== undefined) return false;
  const others = tx.by("task", "service", service.id).filter(({ id }) => id !== task.id);
  const own = others.filter(({ specVersion }) => specVersion === task.specVersion);
  const state = service.updateStatus?.state ?? "updating";
  if (state.endsWith("paused")) return own.length === 0;
  const isBeside = (one: Task): boolean => (one.slot || one.nodeId) === (task.slot || task.nodeId);
  const next = others.filter(({ specVersion }) => specVersion === service.specVersion);
  // The orchestrator cannot know of a start that is committed with its own decision.
  const runs = (one: Task): boolean => {
    const known = changes.find(({ before }) => before?.id === one.id)?.before ?? one;
    return known.status.state === "running" && one.status.state === "running";
  };
  const isUnproven =
    !next.some(runs) || next.some((one) => isBeside(one) && one.status.state === "rejected");
  return state.endsWith("completed") || !isUnproven || !own.some(isBeside);
}

/** By a removal, scaling, a drain, an update, a job's next run, or the move of a volume. */
function isAsked(tx: Tx, task: Task): boolean {
  const service = tx.get("service", task.serviceId);
  const node = tx.get("node", task.nodeId);
  if (service === undefined || node === undefined || task.desiredState === "remove") return true;
  if (node.spec.Availability === "drain" || task.jobIteration !== service.jobIteration) return true;
  const moves = (task.volumes ?? []).flatMap(({ name }) => tx.by("volumeMove", "volume", name));
  if (
    moves.some(({ stoppedMs, meta }) => stoppedMs && meta.versionIndex === task.meta.versionIndex)
  )
    return true;
  const { Mode, TaskTemplate } = service.spec;
  if (Mode?.Global !== undefined && !nodeMeets(TaskTemplate?.Placement?.Constraints, node)) {
    // A new constraint ends a global task once the new spec has started on another node.
    const hasStarted = (other: Task): boolean =>
      (other.specVersion > task.specVersion || fitsAsItIs(tx, other, service)) &&
      (["starting", "complete"].includes(other.status.state) || hasRun(other));
    if (tx.by("task", "service", service.id).some(hasStarted)) return true;
  }
  const templates = [specOf(tx, task), service.spec].map((spec) =>
    JSON.stringify(spec?.TaskTemplate),
  );
  return templates[0] !== templates[1] && isRelieved(tx, task);
}

/** True if only the placement has changed, and the task's node meets the new constraints. */
function fitsAsItIs(tx: Tx, task: Task, { spec }: Service): boolean {
  const node = tx.get("node", task.nodeId);
  const [own, wanted] = [specOf(tx, task), spec].map((one) =>
    JSON.stringify({ ...one?.TaskTemplate, Placement: undefined }),
  );
  const fits = node !== undefined && nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node);
  return own === wanted && fits;
}

/** An update ends a task only for another one that is prepared. */
function isRelieved(tx: Tx, task: Task): boolean {
  return tx
    .by("task", "service", task.serviceId)
    .some(
      (other) =>
        other.id !== task.id &&
        (other.slot || other.nodeId) === (task.slot || task.nodeId) &&
        isWanted(other) &&
        compareTaskStates(other.status.state, "ready") >= 0,
    );
}

/** Another task runs in its place: the one that it stood in for, or after a long gap its own. */
function isReplaced(tx: Tx, changes: ChangeBatch["changes"], task: Task, now: number): boolean {
  const { status, downSinceMs = now } = tx.get("node", task.nodeId) ?? {};
  // A leader whose clock is behind can't tell.
  if (status?.state === "down" && downSinceMs <= now && now - downSinceMs < KEPT_MS) return false;
  const earlier = changes.flatMap(({ table, before }) =>
    table === "task" && before ? [before] : [],
  );
  return [...tx.by("task", "service", task.serviceId), ...earlier].some(
    (other) =>
      other.id !== task.id &&
      other.serviceId === task.serviceId &&
      other.slot === task.slot &&
      (task.slot > 0 || task.jobIteration !== undefined || other.nodeId === task.nodeId) &&
      isWanted(other) &&
      ["running", "complete"].includes(other.status.state),
  );
}
