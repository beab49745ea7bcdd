/** The limit on the cluster's tasks, as its route has it. */

import type { TaskLimitReport } from "../../../shared/contract/cluster.ts";
import type { BodyOf } from "../../../shared/contract/lookup.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import type { Fact } from "../../base/output.ts";
import { usageError } from "../../base/units.ts";

export const TASK_LIMIT_PATH = "/skep/v1/task-limit";

/** Returns the request that sets the limit. The API expects 0 for auto. */
export function taskLimitCall(
  text: string,
  name: string,
): { method: "POST"; body: BodyOf<"POST /skep/v1/task-limit"> } {
  const isNumber = /^(\d{1,15}|\d{1,3}([,_]\d{3}){1,4})$/.test(text);
  const MaxTasks = isNumber ? Number(text.replaceAll(/[,_]/g, "")) : 0;
  if (MaxTasks === 0 && text !== "auto") {
    throw usageError(name, text, "a number of at least 1, or auto");
  }
  return { method: "POST", body: { MaxTasks } };
}

export function taskLimitFacts({
  MaxTasks,
  Source,
  Tasks,
  Capacity: fits,
}: TaskLimitReport): Fact[] {
  const capacity =
    fits && `${fits.Tasks} tasks (${formatBytes(fits.Bytes)} of ${fits.Bound} on ${fits.Manager})`;
  const limit = MaxTasks === null ? "none" : `${MaxTasks} tasks`;
  return [
    ["Limit", `${limit} (${Source === "set" ? "set" : "auto"})`],
    ["Services ask for", `${Tasks} tasks`],
    ["Smallest manager", capacity],
  ];
}
