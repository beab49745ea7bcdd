/** The limit on the cluster's tasks, as its route has it. */
import { formatBytes } from "../../../shared/util/size.ts";
import type { Fact } from "../../base/output.ts";
import { usageError } from "../../base/units.ts";
import type { CallOptions } from "../../connection/api-client.ts";

export const TASK_LIMIT_PATH = "/skep/v1/task-limit";

export interface TaskLimit {
  readonly MaxTasks: number;
  readonly Source: "set" | "memory";
  readonly Tasks: number;
  readonly Capacity?: {
    readonly Tasks: number;
    readonly Manager: string;
    readonly Bound: string;
    readonly Bytes: number;
  };
  readonly Warnings: readonly string[];
}

/** Returns the request that sets the limit. The API expects 0 for auto. */
export function taskLimitCall(text: string, name: string): CallOptions {
  const isNumber = /^(\d{1,15}|\d{1,3}([,_]\d{3}){1,4})$/.test(text);
  const MaxTasks = isNumber ? Number(text.replaceAll(/[,_]/g, "")) : 0;
  if (MaxTasks === 0 && text !== "auto") {
    throw usageError(name, text, "a number of at least 1, or auto");
  }
  return { method: "POST", body: { MaxTasks } };
}

export function taskLimitFacts({ MaxTasks, Source, Tasks, Capacity: fits }: TaskLimit): Fact[] {
  const capacity =
    fits && `${fits.Tasks} tasks (${formatBytes(fits.Bytes)} of ${fits.Bound} on ${fits.Manager})`;
  return [
    ["Limit", `${MaxTasks} tasks (${Source === "set" ? "set" : "auto"})`],
    ["Services ask for", `${Tasks} tasks`],
    ["Smallest manager", capacity],
  ];
}
