/** Gives the recorded past of the live state the values that earlier releases recorded only as words. */
import type { LiveNode, LiveService, LiveState, LiveTask } from "../../features/live/protocol.ts";
import { nodeReasonIn } from "./node-texts.ts";
import { updateReasonIn } from "./service-texts.ts";
import { readTaskText } from "./task-texts.ts";

/** 0.3.0 has recorded no roles. */
const AWAITS_MIGRATION = "waits for `skep migrate move`: the Docker Swarm still runs it";

export function migrateLiveState({ nodes, services, tasks }: LiveState): LiveState {
  return {
    nodes: nodes.map(migrateNode),
    services: services.map(migrateService),
    tasks: tasks.map(migrateTask),
  };
}

function migrateNode(node: LiveNode): LiveNode {
  const reason = node.reason ? undefined : nodeReasonIn(node.message ?? "");
  return reason ? { ...node, reason } : node;
}

function migrateService(service: LiveService): LiveService {
  const { update, waitsFor } = service;
  const reason = update && !update.reason && updateReasonIn(update.message);
  return {
    ...service,
    ...(reason && { update: { ...update, reason } }),
    ...(waitsFor === AWAITS_MIGRATION && { role: "elsewhere" }),
  };
}

function migrateTask(task: LiveTask): LiveTask {
  const reason = task.reason ? undefined : readTaskText(task.message ?? "", "");
  return reason ? { ...task, reason } : task;
}

/** 0.2.0 recorded only the usage in a line of activity, and counted no replicas. */
export function withReplicas<Line extends object>(stored: Line): Line {
  return "replicas" in stored ? stored : { ...stored, replicas: {} };
}
