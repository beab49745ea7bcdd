/**
 * Takes other stacks' objects out of the reason why a limited caller's task waits, and words it
 * again. Stacks share nodes, devices, networks and volumes, so a task may wait for another's.
 */

import type { Dependencies } from "../../../../shared/domain/labels/start-condition.ts";
import { quotedErrorIn } from "../../../../shared/domain/migration/service-texts.ts";
import { readTaskText } from "../../../../shared/domain/migration/task-texts.ts";
import type { UpdateStatus } from "../../../../shared/domain/objects.ts";
import { HIDDEN } from "../../../../shared/domain/specs/private-fields.ts";
import { isUpdateFailure } from "../../../../shared/domain/specs/update-reason.ts";
import { isKind, type TaskReason } from "../../../../shared/domain/task-reasons/reason.ts";
import { errorOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { faultSentence } from "../../../../shared/domain/task-reasons/volumes.ts";
import { type TaskError, wordsOf } from "../../../../shared/domain/task-reasons/words.ts";

export interface Known {
  /** @param id a whole id, or its beginning */
  seesTask(id: string): boolean;
  seesService(name: string): boolean;
  /** True if the service exists, and is neither the caller's nor granted to it. */
  isForeign(name: string): boolean;
}

/** Returns undefined if the caller may read the error as it is. */
export function filteredError(
  status: Parameters<typeof errorOf>[0],
  known: Known,
): TaskError | undefined {
  const error = errorOf(status);
  if (error === undefined) return undefined;
  const reason = filtered(error.reason, known);
  const inner = ("obstacle" in reason && reason.obstacle) || reason;
  // The advice for a volume is free text, whose commands may change each service that mounts it.
  const hasAdvice =
    isKind(inner, "home", "split-homes", "volume-fault", "disputed") &&
    error.err !== wordsOf(reason);
  if (reason === error.reason && !hasAdvice) return undefined;
  // Without the advice, a fault's words would offer only the start without the data.
  return { err: inner.kind === "volume-fault" ? faultSentence(inner) : wordsOf(reason), reason };
}

/**
 * For a service's own text of what it waits for, or of why its update has failed. The live state and
 * its recorded past have only these words.
 */
export function filteredText(text: string, known: Known): string {
  const err = quotedErrorIn(text) ?? text;
  return text.replace(
    err,
    () => filteredError({ err, reason: readTaskText(err, "") }, known)?.err ?? err,
  );
}

export function filteredUpdate<Update extends Pick<UpdateStatus, "message" | "reason">>(
  update: Update,
  known: Known,
): Update {
  const { message, reason } = update;
  const detail = isUpdateFailure(reason) && reason.detail && filteredText(reason.detail, known);
  return {
    ...update,
    message: filteredText(message, known),
    ...(detail && { reason: { ...reason, detail } }),
  };
}

/** Returns the same list if it names no foreign service. */
export function filteredConditions(conditions: Dependencies, known: Known): Dependencies {
  if (!conditions.some(({ service }) => known.isForeign(service))) return conditions;
  return conditions.map((one) =>
    known.isForeign(one.service) ? { ...one, service: HIDDEN } : one,
  );
}

/** For a text that is stored once for all its readers. */
export function mayNameOthers(text: string): boolean {
  const stranger = { seesTask: () => false, seesService: () => false, isForeign: () => true };
  return filteredText(text, stranger) !== text;
}

/** Returns the same object if it names nothing foreign. */
function filtered(reason: TaskReason, known: Known): TaskReason {
  if ("obstacle" in reason && reason.obstacle !== undefined) {
    const obstacle = filtered(reason.obstacle, known);
    return obstacle === reason.obstacle ? reason : { ...reason, obstacle };
  }
  if (reason.kind === "services") {
    const dependencies = filteredConditions(reason.dependencies, known);
    return dependencies === reason.dependencies ? reason : { ...reason, dependencies };
  }
  if (!isKind(reason, "earlier-writer", "device-in-use", "address-in-use")) return reason;
  const { task, run, taskName: _, ...rest }: Holder = reason;
  const isSeen =
    task === undefined ? run === undefined || known.seesService(run) : known.seesTask(task);
  return isSeen ? reason : (rest as TaskReason);
}

/** The fields that name the task which has what another one waits for. */
interface Holder extends Pick<TaskReason, "kind"> {
  readonly task?: string;
  readonly run?: string;
  readonly taskName?: string;
}
