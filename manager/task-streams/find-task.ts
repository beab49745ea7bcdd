/** Finds the task that a user means by the name or the id of a container. */
import type { Task } from "../../shared/domain/objects.ts";
import { compareTaskStates, isOnNode } from "../../shared/domain/task-state.ts";
import { slotName, taskName } from "../../shared/domain/tasks/task-name.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";

/** Docker shortens ids to this length. A shorter one could hit another node's container by chance. */
const MIN_ID_LENGTH = 12;

/**
 * @param input `web.1`, `web.1.TASK`, a container's id, a kept host name, or a task's id if `taskIds` is set
 * @returns undefined when no task with a container is meant
 * @throws INVALID_ARGUMENT when an id's beginning is that of several tasks
 */
export function findTask(
  tx: ReadTx,
  input: string,
  { taskIds }: { readonly taskIds: boolean },
): Task | undefined {
  const dot = input.lastIndexOf(".");
  if (dot > 0) {
    const named = tx.get("task", input.slice(dot + 1) as TaskId);
    if (named !== undefined && taskName(named) === input) {
      return hasContainer(named) ? named : undefined;
    }
    return inSlot(tx, input.slice(0, dot), input);
  }
  if (input.length < MIN_ID_LENGTH) return undefined;
  const ofContainer: Task[] = [];
  const hosts: Task[] = [];
  for (const task of tx.all("task")) {
    if (task.hostname === input && isOnNode(task)) hosts.push(task);
    if (task.status.container?.containerId.startsWith(input)) ofContainer.push(task);
  }
  // Programs find their own container by their host name. A preview may have the same one.
  const [host, namesake] = hosts;
  if (host !== undefined && namesake === undefined && hasContainer(host)) return host;
  const byId = taskIds ? tx.byIdPrefix("task", input, 2).filter(hasContainer) : [];
  const found = [...ofContainer, ...byId];
  if (found.length > 1) {
    const ids = found.map(({ id }) => id).join(", ");
    throw new ClusterError("INVALID_ARGUMENT", `${input} is ambiguous: tasks ${ids}`);
  }
  return found[0];
}

/** Prefers the running task of a slot, then the latest. */
function inSlot(tx: ReadTx, serviceName: string, name: string): Task | undefined {
  const [service] = tx.by("service", "name", serviceName);
  if (service === undefined) return undefined;
  const tasks = tx.by("task", "service", service.id).filter((task) => slotName(task) === name);
  return tasks.filter(hasContainer).sort(byUse)[0];
}

function hasContainer({ status }: Task): boolean {
  return (status.container?.containerId ?? "") !== "";
}

function byUse(a: Task, b: Task): number {
  const runs = ({ status }: Task): number => (status.state === "running" ? 0 : 1);
  return (
    runs(a) - runs(b) ||
    compareTaskStates(a.desiredState, b.desiredState) ||
    b.meta.createdMs - a.meta.createdMs
  );
}
