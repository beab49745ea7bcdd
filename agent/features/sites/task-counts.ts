/** Adds up what each task of a site has answered in one HAProxy process. */

import {
  MAX_COUNTED_TASKS,
  type ReportedCounts,
  type TasksReport,
} from "../../../shared/features/sites/sites-topic.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { ObservedServer } from "./haproxy/answers.ts";
import { taskOf } from "./plan-servers.ts";

/** @param errors by server */
export function taskCountsOf(
  servers: readonly ObservedServer[],
  tasks: readonly TaskId[],
  errors: ReadonlyMap<string, number>,
): Pick<TasksReport, "counts"> {
  if (tasks.length > MAX_COUNTED_TASKS) return {};
  const byTask = Map.groupBy(servers, ({ name }) => taskOf(name));
  const counts = tasks.map((taskId): ReportedCounts => {
    const own = byTask.get(taskId) ?? [];
    return [
      own.reduce((sum, { requests }) => sum + requests.answered, 0),
      // The errors are read after the servers, so they may be a few answers ahead.
      own.reduce((sum, one) => sum + Math.min(one.requests.errors, errors.get(one.name) ?? 0), 0),
    ];
  });
  return { counts };
}
