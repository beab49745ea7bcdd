/** Refuses writes that ask for more tasks than the limit, and sets the limit. */

import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { RANGE_LABEL, rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { conform, integer, object, refuse } from "../../shared/util/document.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { shown } from "../store/shown.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { demandsOf, isSurelyWithin, sumOf, taskCounter } from "./demand.ts";
import { howToRaise, limitText, type ManagersMemory, taskLimitOf } from "./limit.ts";

/**
 * Adds the check to a write of one service. The check looks at the write's result, so it covers
 * every way to a new spec; its refusal undoes the write. A write that asks for no more tasks than
 * before always passes.
 */
export function withinTaskLimit<Result>(
  id: ServiceId,
  memory: ManagersMemory | undefined,
  write: (tx: WriteTx) => Result,
): (tx: WriteTx) => Result {
  return (tx) => {
    const before = tx.get("service", id);
    const result = write(tx);
    const after = tx.get("service", id);
    if (after === undefined) return result;
    const count = taskCounter(tx);
    const had = before === undefined ? 0 : count(before);
    const tasks = count(after);
    if (tasks > had) checkRoom(tx, memory, { id, spec: after.spec, tasks, had });
    return result;
  };
}

/**
 * For a write of many services, whose new specs the transaction has. Returns a function that tells
 * whether one of them needs `withinTaskLimit`, which reads all services, after features have changed it.
 */
export function mayExceedLimit(
  tx: ReadTx,
  memory: ManagersMemory | undefined,
): (asked: Service, admitted: Service) => boolean {
  const fits = isSurelyWithin(tx, taskLimitOf(tx, memory).max);
  const count = taskCounter(tx);
  return (asked, admitted) => !fits || count(admitted) > count(asked);
}

interface Growth {
  readonly id: ServiceId;
  readonly spec: ServiceSpec;
  readonly tasks: number;
  readonly had: number;
}

function checkRoom(tx: ReadTx, memory: ManagersMemory | undefined, growth: Growth): void {
  const { id, spec, tasks, had } = growth;
  const limit = taskLimitOf(tx, memory);
  if (isSurelyWithin(tx, limit.max)) return;
  const others = demandsOf(tx).filter(({ service }) => service.id !== id);
  const taken = sumOf(others);
  if (taken + tasks <= limit.max) return;
  const largest = others.at(-1);
  const ofOthers =
    largest === undefined || taken === 0
      ? ""
      : ` and other services ask for ${taken} (${shown(tx, "service", largest.service.spec.Name)}: ${largest.tasks})`;
  const isRange = rangeOf(spec)?.max === tasks;
  const field = isRange ? `Labels["${RANGE_LABEL.name}"]` : fieldOf(spec);
  const value = field.startsWith("Mode.Global") ? `${tasks} tasks, one on each node` : tasks;
  const expected = `${value}: expected at most ${Math.max(had, limit.max - taken)}`;
  const next = `Ask for fewer tasks, ${howToRaise(limit)}`;
  refuse(field, `${expected}, because ${limitText(limit)}${ofOthers}. ${next}`);
}

/** The field that says how many tasks a service has. */
function fieldOf({ Mode: mode }: ServiceSpec): string {
  if (mode?.Global !== undefined) return "Mode.Global";
  if (mode?.GlobalJob !== undefined) return "Mode.GlobalJob";
  if (mode?.ReplicatedJob === undefined) return "Mode.Replicated.Replicas";
  const hasTotal = mode.ReplicatedJob.TotalCompletions !== undefined;
  return `Mode.ReplicatedJob.${hasTotal ? "TotalCompletions" : "MaxConcurrent"}`;
}

const EXPECTED = "a number of tasks, or 0 for the limit that follows from the managers' memory";
const ARGUMENTS = object({ MaxTasks: integer(0, Number.MAX_SAFE_INTEGER, EXPECTED) });

/** The cluster action `task-limit`. It accepts a limit below today's use, and ends no task. */
export function setTaskLimit(document: unknown): (tx: WriteTx) => readonly string[] {
  const { MaxTasks: wanted } = conform(document, ARGUMENTS, "");
  if (wanted === undefined) refuse("MaxTasks", `nothing: expected ${EXPECTED}`);
  return (tx) => {
    const cluster = theCluster(tx) ?? refuse("", "cluster default not found", "NOT_FOUND");
    const { maxTasks = 0, ...rest } = cluster;
    if (wanted === maxTasks) return [];
    tx.update("cluster", wanted === 0 ? rest : { ...rest, maxTasks: wanted });
    return [];
  };
}
