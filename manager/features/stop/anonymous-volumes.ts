/** Gathers the facts for `decideKeeping`, and carries out its verdicts. */

import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { KILLED } from "../../../shared/domain/tasks/interrupted.ts";
import { isSingleReplica } from "../../../shared/domain/volumes/image-volumes.ts";
import {
  decideKeeping,
  keepsAnonymousVolumes,
  keptTexts,
  type Verb,
} from "../../../shared/features/stop/keeping.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ActionContext } from "../../api/action.ts";
import { participation } from "../../orchestrator/global.ts";
import { isPerNode, modeOf } from "../../orchestrator/policy.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { hasRun } from "../../volumes/home.ts";
import { isUpdating, keepContainerVolumes } from "../image-volumes/keep.ts";
import { LOSSES } from "./rules.ts";
import { isDone, revivedTasksOf, slotsOf } from "./start.ts";
import { type Holder, type Question, survey } from "./survey-driver.ts";

export interface Keeping extends Pick<ActionContext, "views" | "review"> {
  readonly verb: Verb;
  /** See `StopRequest.Strict`. */
  readonly isStrict: boolean;
  /** Refuses as usual, but keeps nothing. */
  readonly isCheck?: boolean;
}

export interface Kept {
  /** The services whose next start must ask their nodes. */
  readonly unchecked: readonly ServiceId[];
  readonly notes: readonly string[];
}

/** Replaces no task, but may give the services new versions. So read them again afterwards. */
export function settleVolumes(tx: WriteTx, services: readonly Service[], keeping: Keeping): Kept {
  const { verb, views, review, isCheck } = keeping;
  const questions = services.flatMap((service) => questionFor(tx, service, verb) ?? []);
  const unchecked: ServiceId[] = [];
  const notes: string[] = [];
  for (const question of questions) {
    const [{ service, witness }, answer] = [question, survey(tx, views, question)];
    if (answer === undefined) continue;
    const verdict = decideKeeping({
      verb,
      spec: service.spec,
      isStopped: isStopped(service),
      isUpdating: isUpdating(tx, service, witness.task),
      isStrict: keeping.isStrict && !isOnlyGuarded(tx, service, witness.task, verb),
      answer,
    });
    if (verdict.kind === "guard" || verdict.kind === "refuse")
      review.note(LOSSES, {
        ...verdict,
        name: service.spec.Name ?? "",
        isSilent: answer.kind === "silent",
      });
    if (verdict.kind === "later") unchecked.push(service.id);
    if (verdict.kind === "keep" && !isCheck) {
      keepContainerVolumes(tx, service, { TaskID: witness.task.id, Volumes: verdict.volumes });
      notes.push(...keptTexts(service.spec, verdict.volumes));
    }
  }
  return { unchecked, notes };
}

/** A yes is enough for a start beside running replicas, and for any command after an exit with 0. */
function isOnlyGuarded(tx: ReadTx, service: Service, { status }: Task, verb: Verb): boolean {
  if (status.state === "complete" && status.message !== KILLED) return true;
  return verb === "start" && !isStopped(service) && slotsOf(tx, service).flat().some(isWanted);
}

function questionFor(tx: ReadTx, service: Service, verb: Verb): Question | undefined {
  const isSettled = isStopped(service) && (verb === "stop" || !service.hasUncheckedVolumes);
  if (isSettled || !keepsAnonymousVolumes(service.spec)) return undefined;
  const holders = affectedSlots(tx, service, verb)
    .flatMap((tasks) => holderAmong(tx, service, tasks) ?? [])
    // A restore has its own rule for nodes that are down.
    .filter(({ node }) => verb !== "restore" || !isUnreachable(node));
  // The last slot speaks for all, because only the first may have a lasting mount.
  const [witness, ...others] = holders.sort(
    (a, b) =>
      Number(isUnreachable(a.node)) - Number(isUnreachable(b.node)) ||
      Number(isRunning(b.task)) - Number(isRunning(a.task)) ||
      b.task.slot - a.task.slot,
  );
  if (witness === undefined) return undefined;
  const canKeep = isSingleReplica(service.spec) && !isUpdating(tx, service, witness.task);
  return { service, witness, others, canKeep };
}

/** The start of a service that is not stopped replaces only the tasks that have ended for good. */
function affectedSlots(tx: ReadTx, service: Service, verb: Verb): readonly (readonly Task[])[] {
  const slots = slotsOf(tx, service);
  if (verb !== "start" || isStopped(service)) return slots;
  const revived = new Set(revivedTasksOf(tx, service).map(({ id }) => id));
  return slots.filter((tasks) => tasks.some(({ id }) => revived.has(id)));
}

/** Returns the task that has the slot's data. */
function holderAmong(tx: ReadTx, service: Service, tasks: readonly Task[]): Holder | undefined {
  const started = tasks
    .filter((task) => hasRun(task) && task.status.container !== undefined)
    .sort((a, b) => a.meta.createdMs - b.meta.createdMs);
  // An earlier task may still run on a node that is down.
  const task = started.findLast((one) => isWanted(one) && isRunning(one)) ?? started.at(-1);
  const node = task && tx.get("node", task.nodeId);
  // A command that has completed, like a migration with a database's image, has no data to keep.
  if (task === undefined || node === undefined || isDone(tx, service, task)) return undefined;
  const hasLeft = isPerNode(modeOf(service.spec)) && participation(node, service) === "none";
  return hasLeft ? undefined : { task, node };
}

function isRunning({ status }: Task): boolean {
  return status.state === "running";
}
