/** Resolves `{id}` in paths: an id, an exact name, or a unique prefix of an id. */
import { notFound } from "../../shared/domain/api/refusals.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
import { slotName, taskName } from "../../shared/domain/tasks/task-name.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { IdOf, ReadTx, Tables } from "../store/types.ts";

type Named = "service" | "secret" | "config" | "network";

export function lookUp<T extends Named>(tx: ReadTx, table: T, input: string): Tables[T] {
  const exact = tx.get(table, input as IdOf<T>);
  if (exact !== undefined) return exact;
  return only<Tables[T]>(table, input, tx.by(table, "name", input), () =>
    tx.byIdPrefix(table, input, 2),
  );
}

export function lookUpNode(tx: ReadTx, input: string): Node {
  const exact = tx.get("node", input as NodeId);
  if (exact !== undefined) return exact;
  const named: Node[] = [];
  for (const node of tx.all("node")) {
    if (node.description?.hostname === input || node.spec.Name === input) named.push(node);
  }
  return only("node", input, named, () => tx.byIdPrefix("node", input, 2));
}

export function lookUpTask(tx: ReadTx, input: string): Task {
  const exact = tx.get("task", input as TaskId);
  if (exact !== undefined) return exact;
  // A task's name has the form SERVICE.SLOT.ID, so its last part is the id.
  const named = tx.get("task", input.slice(input.lastIndexOf(".") + 1) as TaskId);
  const matches = named !== undefined && taskName(named) === input ? [named] : [];
  return only("task", input, matches, () => tx.byIdPrefix("task", input, 2));
}

/**
 * Returns the newest task of a service (`web`) or of a slot (`web.3`, `web.HOSTNAME`). If there is
 * no such task, it falls back to `lookUpTask`.
 */
export function lookUpNewestTask(tx: ReadTx, input: string): Task {
  // Both a stack's service and a host may have dots in their names.
  const stems = input.split(".").map((_, at, parts) => parts.slice(0, parts.length - at).join("."));
  const serviceName = stems.find((stem) => tx.by("service", "name", stem).length > 0) ?? "";
  const [service] = tx.by("service", "name", serviceName);
  const isMeant = (task: Task): boolean => {
    const hostname = task.slot === 0 && tx.get("node", task.nodeId)?.description?.hostname;
    return [serviceName, slotName(task), hostname && `${serviceName}.${hostname}`].includes(input);
  };
  const tasks = service === undefined ? [] : tx.by("task", "service", service.id).filter(isMeant);
  return tasks.sort((a, b) => b.meta.createdMs - a.meta.createdMs)[0] ?? lookUpTask(tx, input);
}

function only<Found>(
  kind: string,
  input: string,
  named: readonly Found[],
  byPrefix: () => readonly Found[],
): Found {
  // An empty prefix would match everything.
  const found = named.length > 0 || input === "" ? named : byPrefix();
  const [first] = found;
  if (first === undefined) throw notFound(kind, input);
  if (found.length > 1) {
    throw new ClusterError(
      "INVALID_ARGUMENT",
      `${kind} ${input} is ambiguous (${found.length} matches found)`,
      { reason: { kind: "ambiguous" } },
    );
  }
  return first;
}
