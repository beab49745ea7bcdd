/**
 * Orders first starts: a service with the label `skep.after` waits for others. Its tasks exist
 * while it waits, but the scheduler gives them no node.
 */
import { labelOf } from "../../shared/domain/label-values.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { STACK_LABEL } from "../../shared/domain/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Dependency, StartCondition } from "../../shared/domain/start-condition.ts";
import { isWanted, type TaskState } from "../../shared/domain/task-state.ts";
import { isJob, modeOf, replicasOf } from "../orchestrator/policy.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx } from "../store/types.ts";
import { AFTER_LABEL } from "./labels.ts";

/** A task with a health check is running only once it is healthy. */
const MET_BY: Readonly<Record<StartCondition, ReadonlySet<TaskState>>> = {
  started: new Set(["starting", "running", "complete"]),
  healthy: new Set(["running"]),
  completed: new Set(["complete"]),
};

/** Returns what the service waits for, with its stack's name before each service's. */
export function dependenciesOf(spec: ServiceSpec): readonly Dependency[] {
  const stack = spec.Labels?.[STACK_LABEL] ?? "";
  const dependencies = labelOf(spec, AFTER_LABEL) ?? [];
  if (stack === "") return dependencies;
  return dependencies.map((one) => ({ ...one, service: `${stack}_${one.service}` }));
}

/** Returns undefined if nothing keeps the service from starting. */
export function reasonToWait(tx: ReadTx, spec: ServiceSpec): string | undefined {
  const unmet = dependenciesOf(spec).filter((one) => !isMet(tx, one));
  if (unmet.length === 0) return undefined;
  return `waits for ${unmet.map((one) => `${one.service}: ${one.condition}`).join(", ")}`;
}

function isMet(tx: ReadTx, { service: name, condition }: Dependency): boolean {
  const [service] = tx.by("service", "name", name);
  if (service === undefined) return false;
  const tasks = tx
    .by("task", "service", service.id)
    .filter((task) => task.jobIteration === service.jobIteration);
  const places = new Set(tasks.filter((task) => meets(task, service, condition)).map(placeOf));
  const current = new Set(tasks.filter(isWanted).map(placeOf));
  return places.size >= Math.max(1, neededOf(service, condition, current.size));
}

function meets({ status }: Task, { spec }: Service, condition: StartCondition): boolean {
  // A short job may be over before anyone looks.
  const isOver = isJob(modeOf(spec)) && status.state === "complete";
  return isOver || MET_BY[condition].has(status.state);
}

/** A job runs its tasks one after the other, so its first one shows that it has started. */
function neededOf({ spec }: Service, condition: StartCondition, tasks: number): number {
  return isJob(modeOf(spec)) && condition !== "completed" ? 1 : replicasOf(spec, tasks);
}

function placeOf(task: Task): string {
  return task.slot === 0 ? task.nodeId : String(task.slot);
}

/** Names the services that would wait for each other if this spec were stored: `a → b → a`. */
export function findCircle(tx: ReadTx, spec: ServiceSpec): string | undefined {
  const start = nameKey(spec.Name);
  const seen = new Set<string>();
  const search = (path: readonly string[], from: ServiceSpec): string | undefined => {
    for (const { service: name } of dependenciesOf(from)) {
      const key = nameKey(name);
      if (key === start) return [...path, name].join(" → ");
      if (seen.has(key)) continue;
      seen.add(key);
      const [next] = tx.by("service", "name", name);
      const found = next && search([...path, name], next.spec);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return search([spec.Name ?? ""], spec);
}
