/** What the nodes report to the checks. */

import type { Node, Task } from "../../shared/domain/objects.ts";
import type { Rows, Topic } from "../../shared/domain/topic.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { DutyView } from "../topics/duty-views.ts";
import type { Scene } from "./finding.ts";

/** The nodes' last reports on a topic. The feature's acting duty keeps them with `keepReports`. */
export interface NodeReports<Report extends object>
  extends DutyView<ReadonlyMap<NodeId, Rows<Report>>> {
  readonly topic: Topic<object, Report>;
}

export function nodeReports<Report extends object>(
  topic: Topic<object, Report>,
): NodeReports<Report> {
  return { name: topic.name, topic };
}

export type TaskReport<Report> = Report & { readonly task: Task; readonly node: Node };

/**
 * For a topic whose keys are the ids of tasks. A node may lie, so this returns only its reports
 * about its own running tasks, and none while it is down.
 */
export function taskReportsIn<Report extends object>(
  { tx, views }: Scene,
  view: NodeReports<Report>,
): readonly TaskReport<Report>[] {
  return [...(views.read(view) ?? [])].flatMap(([nodeId, reports]) => {
    const node = tx.get("node", nodeId);
    if (node === undefined || node.status.state === "down") return [];
    return [...reports].flatMap(([id, report]) => {
      const task = tx.get("task", id as TaskId);
      const runs = task?.nodeId === nodeId && task.status.state === "running";
      return runs ? [{ ...report, task, node }] : [];
    });
  });
}
