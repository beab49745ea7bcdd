/** Finds the tasks that count as running, but are paused or stopped by a signal. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Service, Task } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import type { FrozenTask } from "../../../../shared/features/problems/frozen-topic.ts";
import { FROZEN_TASKS_TOPIC } from "../../../../shared/features/problems/frozen-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import {
  type NodeReports,
  nodeReports,
  type TaskReport,
  taskReportsIn,
} from "../../../checks/node-reports.ts";
import { counted, namesOf } from "../../../checks/wording.ts";

export const FROZEN_TASKS: NodeReports<FrozenTask> = nodeReports(FROZEN_TASKS_TOPIC);

type Frozen = TaskReport<FrozenTask>;

/** The node has looked three times by then. `docker commit` pauses a container for a shorter time. */
const FROZEN_MS = 22_000;

export function frozenTaskFindings(scene: Scene): readonly Finding[] {
  const { tx, hasLasted } = scene;
  const frozen = taskReportsIn(scene, FROZEN_TASKS).filter(({ task, how }) => {
    // A node that has not looked yet begins no problem, and its restart ends none.
    const graceMs = how ? FROZEN_MS : Number.POSITIVE_INFINITY;
    return how !== "held" && isWanted(task) && hasLasted("frozen-tasks", task.id, graceMs);
  });
  return [...Map.groupBy(frozen, ({ task }) => task.serviceId)].flatMap(([id, alike]) => {
    const [service, first] = [tx.get("service", id), alike[0]];
    return service && first ? findingOf(scene, service, first, alike) : [];
  });
}

export function isPausedBySkep({ views }: Scene, { id, nodeId }: Task): boolean {
  return views.read(FROZEN_TASKS)?.get(nodeId)?.get(id)?.how === "held";
}

function runs(task: Task): boolean {
  return isWanted(task) && task.status.state === "running";
}

function findingOf(
  { tx, now }: Scene,
  service: Service,
  first: Frozen,
  all: readonly Frozen[],
): Finding {
  const subject = serviceSubject(service);
  const nodes = [...new Set(all.map(({ node }) => node))];
  const isOut = all.length === tx.by("task", "service", service.id).filter(runs).length;
  return newFinding({
    key: `frozen-tasks ${service.id}`,
    aliases: all.map(({ task }) => task.id),
    kind: "frozen-tasks",
    severity: isOut ? "critical" : "warning",
    title: `${subject.name} has ${counted(all.length, "frozen task")} on ${namesOf(nodes.map(hostnameOf))}`,
    ...explanationOf(first),
    startedMs: now - FROZEN_MS,
    consequences: [{ text: "A frozen task still gets connections, and answers none" }],
    services: [subject],
    nodes: nodes.map(nodeSubject),
    ...ownedBy([service.owner]),
  });
}

function explanationOf({ task, node, how }: Frozen): Pick<Finding, "cause" | "next"> {
  const container = task.status.container?.containerId.slice(0, 12) ?? "CONTAINER";
  const text = `On ${hostnameOf(node)}, let it continue.`;
  if (how === "stopped") {
    return {
      cause: "A signal like SIGSTOP has stopped the container's processes.",
      next: {
        text: `On ${hostnameOf(node)}, list them, and run kill -CONT for each one in the state T.`,
        ...onSystem(nodeSubject(node), sh`docker top ${container} -o pid,stat,comm`),
      },
    };
  }
  return {
    cause:
      how === "paused"
        ? "The container is paused, and not by Skep."
        : "The container was paused or stopped at its node's last check.",
    next: { text, ...onSystem(nodeSubject(node), sh`docker unpause ${container}`) },
  };
}
