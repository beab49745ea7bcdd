/** Shows and sets the limit on the cluster's tasks. */

import type { GatewayPorts } from "../api/ports.ts";
import { type HandlerOf, json, type Route, read, write } from "../api/route.ts";
import type { ReadTx } from "../store/types.ts";
import { demandsOf, heldWarnings, sumOf } from "../task-limit/demand.ts";
import { capacityText, taskLimitOf } from "../task-limit/limit.ts";

const showLimit: HandlerOf<"GET /skep/v1/task-limit"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const { max, isSet, smallest } = taskLimitOf(tx, ports.memory);
    return json({
      MaxTasks: max,
      Source: isSet ? "set" : "memory",
      Tasks: sumOf(demandsOf(tx)),
      ...(smallest !== undefined && {
        Capacity: {
          Tasks: smallest.tasks,
          Manager: smallest.manager,
          Bound: smallest.bound,
          Bytes: smallest.bytes,
        },
      }),
      Warnings: taskLimitWarnings(tx, ports),
    });
  });

/** Answers as `showLimit` does. */
const setLimit: HandlerOf<"POST /skep/v1/task-limit"> = async (request, ports) => {
  const action = { action: "task-limit", argumentsJson: request.body };
  await write(ports.control.actOnCluster(action, request.signal));
  return showLimit(request, ports);
};

/** Also for `docker info`. */
export function taskLimitWarnings(tx: ReadTx, { memory }: GatewayPorts): readonly string[] {
  const limit = taskLimitOf(tx, memory);
  const { max, smallest } = limit;
  const warnings = [...heldWarnings(tx, limit)];
  if (smallest !== undefined && max > smallest.tasks) {
    const fact = `the limit of ${max} tasks is above the ${smallest.tasks} that fit`;
    const next = "`skep settings set task-limit auto` returns to the safe limit";
    warnings.push(`${fact} ${capacityText(smallest)}. ${next}`);
  }
  return warnings.map((warning) => `WARNING: ${warning}.`);
}

export const TASK_LIMIT_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/task-limit",
    access: "admin",
    handler: showLimit,
    about: "Shows the limit on the cluster's tasks (`skep settings get task-limit`).",
  },
  {
    method: "POST",
    path: "/skep/v1/task-limit",
    access: "admin",
    handler: setLimit,
    about: 'Sets the limit on the cluster\'s tasks to `{"MaxTasks": N}`; 0 means `auto`.',
  },
];
