/**
 * Lets a step of `pre_start` write its service's volume alone. Its node prepares it, and holds it
 * back while the old task runs. These rules stop that task once the step could start, and bring it
 * back if the step fails.
 */

import { ownerOfStep, stepName } from "../../../shared/domain/labels/step-label.ts";
import type { Hold, Service, Task } from "../../../shared/domain/objects.ts";
import { isHeld, servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { awaitsEnd } from "../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import {
  compareTaskStates,
  isOnNode,
  isTerminal,
  isWanted,
} from "../../../shared/domain/task-state.ts";
import { localDataOf } from "../../../shared/domain/volumes/plain-folders.ts";
import { isJob, modeOf } from "../../orchestrator/policy.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { homedVolumesOf } from "../../volumes/policy.ts";
import { tiedFoldersOf, tieFactsOf, writesAlone } from "../../volumes/ties.ts";

/** Returns the service's steps that write a volume which only one task may write. */
export function rivalStepsOf(tx: ReadTx, service: Service): readonly Service[] {
  const { id, spec } = service;
  const steps: Service[] = [];
  for (let number = 1; ; number++) {
    const [step] = tx.by("service", "name", stepName(spec.Name ?? "", number));
    if (step === undefined || ownerOfStep(step.spec) !== spec.Name) break;
    steps.push(step);
  }
  if (steps.length === 0 || isJob(modeOf(spec))) return [];
  const [served, ties] = [{ id, spec: servedSpec(service) }, tieFactsOf(tx)];
  if (!writesAlone(service, ties)) return [];
  const homed = [...homedVolumesOf(served), ...tiedFoldersOf(served, ties)];
  const own = homed.filter(({ writes }) => writes);
  return steps.filter((step) =>
    localDataOf(step.spec, step.id, 0).some(
      ({ name, writes }) => writes && own.some((one) => one.name === name),
    ),
  );
}

function hasItsTurn(tx: ReadTx, step: Service): boolean {
  if (step.hold !== undefined || step.waitsFor !== undefined) return false;
  return tx.by("task", "service", step.id).some(needsVolume);
}

/** True if the step's task has its container, or gets no further before the last writer's end. */
function needsVolume(task: Task): boolean {
  const { state } = task.status;
  if (isTerminal(state)) return false;
  if (isOnNode(task) && compareTaskStates(state, "ready") >= 0) return true;
  return isWanted(task) && awaitsEnd(reasonOf(task.status));
}

/** A step that has not begun when its update is taken back must not run on the old version's data. */
export function cancelSteps(tx: WriteTx, service: Service): void {
  if (service.hold !== undefined || service.waitsFor !== undefined) return;
  for (const task of rivalStepsOf(tx, service).flatMap(({ id }) => tx.by("task", "service", id))) {
    if (isWanted(task) && compareTaskStates(task.status.state, "running") < 0)
      tx.update("task", { ...task, desiredState: "shutdown" });
  }
}

/** The time at which a service began to make way for its steps outlasts a change of these steps. */
export function keepYieldTime(tx: ReadTx, service: Service, stored: Service): Service {
  const [{ updateStatus }, startedMs] = [service, stored.updateStatus?.startedMs];
  if (!isHeld(service) || !stored.hold?.isIdle || !updateStatus || startedMs === undefined)
    return service;
  if (rivalStepsOf(tx, stored).length === 0) return service;
  return { ...service, updateStatus: { ...updateStatus, startedMs } };
}

/** True for a step whose service waits for no step, as after a rollback. */
export function isSpareStep(tx: ReadTx, { spec }: Service): boolean {
  const name = ownerOfStep(spec);
  const [owner] = name === undefined ? [] : tx.by("service", "name", name);
  return owner !== undefined && owner.hold === undefined && owner.waitsFor === undefined;
}

/** Says whether the held service must be without tasks. */
export function isIdleForSteps(
  tx: ReadTx,
  service: Service,
  hold: Hold,
  isStuck: boolean,
): boolean {
  const steps = isHeld(service) ? rivalStepsOf(tx, service) : [];
  if (steps.some((step) => hasItsTurn(tx, step))) return true;
  if (steps.length === 0 || !isStuck) return hold.isIdle;
  // A service that a person had stopped before the deploy stays down.
  // Another deploy of the same file moves the hold's time, but not the update's.
  const beganMs = Math.min(hold.sinceMs, service.updateStatus?.startedMs ?? hold.sinceMs);
  const hasYielded = tx
    .by("task", "service", service.id)
    .some(({ runsAgain, meta }) => runsAgain && meta.updatedMs >= beganMs);
  return hold.isIdle && !hasYielded;
}

/** The orchestrator gives each slot a new task when the hold ends, or ceases to be idle. */
export function stopForSteps(tx: WriteTx, service: Service): void {
  if (!service.hold?.isIdle || !rivalStepsOf(tx, service).some((step) => hasItsTurn(tx, step)))
    return;
  for (const task of tx.by("task", "service", service.id).filter(isWanted)) {
    tx.update("task", { ...task, desiredState: "shutdown", runsAgain: true });
  }
}
