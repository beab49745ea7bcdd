/**
 * The orchestrators' writes, in groups that are written as a whole. A group whose objects have
 * changed since the decision is dropped and decided again.
 */
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { DesiredState } from "../../shared/domain/task-state.ts";
import type { WithNode } from "../scheduler/new-tasks.ts";
import type { Change, ReadTx, WriteTx } from "../store/types.ts";

export interface ActionGroup {
  readonly service: Service | undefined;
  readonly changes: readonly Change[];
}

type Versioned = { readonly meta: { readonly versionIndex: number } } | undefined;

function same(stored: Versioned, decidedOn: Versioned): boolean {
  return stored?.meta.versionIndex === decidedOn?.meta.versionIndex;
}

/** Empty if the groups do anything else, which may change where the tasks belong. */
export function onlyNewTasks(groups: readonly ActionGroup[]): readonly Task[] {
  const tasks: Task[] = [];
  for (const { changes } of groups) {
    for (const change of changes) {
      if (change.table !== "task" || change.kind !== "create") return [];
      tasks.push(change.after);
    }
  }
  return tasks;
}

/** Returns false for an outdated group. */
export function executeGroup(
  tx: WriteTx,
  { service, changes }: ActionGroup,
  withNode: WithNode,
): boolean {
  if (service !== undefined && !same(tx.get("service", service.id), service)) return false;
  const isFresh = (change: Change): boolean => {
    const { id } = change.kind === "create" ? change.after : change.before;
    return same(tx.get(change.table, id), change.before);
  };
  if (!changes.every(isFresh)) return false;
  for (const change of changes) execute(tx, change, withNode);
  return true;
}

function execute(tx: WriteTx, change: Change, withNode: WithNode): void {
  if (change.table === "task" && change.kind === "create") {
    tx.create("task", withNode(tx, change.after));
  } else if (change.kind === "create") tx.create(change.table, change.after);
  else if (change.kind === "remove") tx.remove(change.table, change.before.id);
  else if (change.table === "service") tx.update("service", withSpecSince(tx, change.after));
  else tx.update(change.table, change.after);
}

/** The updater's rollback changes the spec too. */
function withSpecSince(tx: ReadTx, after: Service): Service {
  const unchanged = tx.get("service", after.id)?.specVersion === after.specVersion;
  return unchanged ? after : { ...after, specSince: tx.index };
}

export function changeTask(before: Task, to: Partial<Task>): Change {
  return { table: "task", kind: "update", before, after: { ...before, ...to } };
}

export function desire(before: Task, desiredState: DesiredState): Change {
  return changeTask(before, { desiredState });
}

export function removals(tasks: readonly Task[]): readonly Change[] {
  return tasks
    .filter((task) => task.desiredState !== "remove")
    .map((task) => desire(task, "remove"));
}
