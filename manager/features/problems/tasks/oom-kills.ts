/**
 * Tells of running tasks in which the kernel has killed processes for lack of memory. That is only
 * a notice, because a server may replace a killed worker without any harm.
 */

import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { OomKills } from "../../../../shared/domain/tasks/oom-topic.ts";
import { OOM_KILLS_TOPIC } from "../../../../shared/domain/tasks/oom-topic.ts";
import { slotName } from "../../../../shared/domain/tasks/task-name.ts";
import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { nodeSubject, ownedBy, type Scene, serviceSubject } from "../../../checks/finding.ts";
import {
  type NodeReports,
  nodeReports,
  type TaskReport,
  taskReportsIn,
} from "../../../checks/node-reports.ts";
import { namesOf } from "../../../checks/wording.ts";
import type { ReadTx } from "../../../store/types.ts";
import { specOfTask } from "../services/service-tasks.ts";

export const OOM_KILLS: NodeReports<OomKills> = nodeReports(OOM_KILLS_TOPIC);

/** @notice oom-kills The kernel has killed a task, or processes of one, for lack of memory. */
export function oomKillNotices(scene: Scene): readonly Notice[] {
  const { tx } = scene;
  const all = taskReportsIn(scene, OOM_KILLS);
  return [...Map.groupBy(all, ({ task }) => task.serviceId)].flatMap(([id, kills]) => {
    const service = tx.get("service", id);
    return service === undefined ? [] : noticeOf(tx, service, kills);
  });
}

function noticeOf(tx: ReadTx, service: Service, kills: readonly TaskReport<OomKills>[]): Notice {
  const total = kills.reduce((sum, { count }) => sum + count, 0);
  const processes = total === 1 ? "1 process" : `${total} processes`;
  const tasks = kills.map(({ task }) => task);
  const nodes = [...new Set(kills.map(({ node }) => node))].map(nodeSubject);
  const where = `${namesOf(tasks.map(slotName))} on ${namesOf(nodes.map(({ name }) => name))}`;
  const state = tasks.length === 1 ? "The task is still running" : "The tasks are still running";
  return {
    kind: "oom-kills",
    text: `Out of memory: the kernel has killed ${processes} in ${where}. ${state}. ${oomAdvice(tasks.map((task) => specOfTask(tx, task)))}`,
    services: [serviceSubject(service)],
    nodes,
    ...ownedBy([service.owner]),
  };
}

/** The kernel's count does not tell a task's own limit from a node that has run out of memory. */
export function oomAdvice(specs: readonly ServiceSpec[]): string {
  const limit = specs
    .map((spec) => spec.TaskTemplate?.Resources?.Limits?.MemoryBytes)
    .find(Boolean);
  const top = "`skep top`";
  return limit === undefined
    ? `The service has no memory limit, so see what fills the node with ${top}.`
    : `Raise the memory limit of ${formatBytes(limit)}, or see what uses the memory with ${top}.`;
}
