/** Tells skepd which task a limited caller means, and whether the caller may use it that way. */

import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import type { Task } from "../../../../shared/domain/objects.ts";
import { taskName } from "../../../../shared/domain/tasks/task-name.ts";
import { TASK_USES, TASKS_PATH, type TaskUse } from "../../../../shared/features/access/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { choice, conform, refuse } from "../../../../shared/util/document.ts";
import { invariant } from "../../../../shared/util/errors.ts";
import type { GatewayPorts } from "../../../api/ports.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../../../api/route.ts";
import type { ReadTx } from "../../../store/types.ts";
import { findTask } from "../../../task-streams/find-task.ts";
import { type Rights, requireRole, rightsOf, sees } from "../rights.ts";

const RECORDED: ReadonlySet<TaskUse> = new Set(["exec", "attach", "cp", "forward", "kill"]);

/** It needs a quorum, since another manager may have removed the login or changed the task. */
const admitToTask: HandlerOf<"GET /skep/v1/access/tasks/:id"> = async (request, ports) => {
  const { query, caller, signal, now } = request;
  const input = idOf(request);
  const use = conform(query.get("use") || "read", choice(...TASK_USES), "use");
  const task = await read(ports, signal, (tx) => {
    const rights = rightsOf(tx, caller, now);
    const found = findTask(tx, input, { taskIds: query.get("task-ids") === "1" });
    const owner = found && tx.get("service", found.serviceId)?.owner;
    if (found === undefined || (rights !== undefined && !sees(rights, owner))) {
      refuse("", `No such container: ${input}`, "NOT_FOUND");
    }
    if (rights !== undefined) requireUse(ports, tx, rights, found, use);
    return found;
  });
  const Name = taskName(task);
  // The arguments of an exec's program may hold a password.
  const subject = `${Name} ${query.get("program") ?? ""}`.trimEnd();
  if (RECORDED.has(use)) ports.audit?.({ action: use, subject, serviceId: task.serviceId });
  return json({ Name });
};

function requireUse(
  ports: GatewayPorts,
  tx: ReadTx,
  rights: Rights,
  task: Task,
  use: TaskUse,
): void {
  if (use === "read") return;
  requireRole(rights, "deploy", `${RECORDED.has(use) ? use : "this call"} in ${taskName(task)}`);
  if (use === "watch") return;
  // The caller's own view of the store lacks the other stacks that share the task's volumes.
  invariant(ports.requireEntry !== undefined, "a limited caller has the whole API's ports");
  ports.requireEntry(task);
  if (use === "kill" && runOf(tx.get("service", task.serviceId)?.spec ?? {}) === undefined) {
    const restart = sh`skep service restart ${task.serviceName}`;
    const why = `kill ${taskName(task)}: expected a one-off run`;
    refuse("", `${why}. \`${restart}\` replaces a service's tasks`, "PERMISSION_DENIED");
  }
}

export const TASK_ROUTE: Route = {
  method: "GET",
  path: `${TASKS_PATH}/:id`,
  access: "read",
  handler: admitToTask,
  about: "Finds the task of a container, and checks that the caller may `use` it, for skepd.",
};
