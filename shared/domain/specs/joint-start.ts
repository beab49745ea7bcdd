/** Which services may start several successors at once, although their `Parallelism` is 1. */

import { serveOf } from "../labels/check-labels.ts";
import { DEFAULTS, type ServiceSpec } from "../spec.ts";
import { mayRunTwice, orderOf } from "./update-order.ts";

/**
 * A Compose file's conversion sets this label to `auto` where the file names no `parallelism`,
 * which a spec can't say. A leader that does not know the label replaces one task at a time.
 */
export const PARALLELISM_LABEL = "io.skep.parallelism";

/** Each successor also opens its connections to a database while the old task still has its own. */
export const MAX_JOINT_STARTS = 4;

/**
 * True if no old task stops before its successor is healthy. A reservation or a limit of replicas
 * can make a successor take its old task's place, which is stop-first.
 */
export function suitsJointStart(spec: ServiceSpec): boolean {
  const { Mode, UpdateConfig = DEFAULTS.service.UpdateConfig, TaskTemplate: task } = spec;
  const { Parallelism, Delay } = { ...DEFAULTS.update, ...UpdateConfig };
  const [check = "NONE"] = task?.ContainerSpec?.Healthcheck?.Test ?? [];
  return (
    Mode?.Replicated !== undefined &&
    Parallelism === 1 &&
    !Delay &&
    check.startsWith("CMD") &&
    orderOf(spec, "UpdateConfig") === "start-first" &&
    mayRunTwice(spec) &&
    serveOf(spec) !== "one" &&
    !mayLackRoom(spec)
  );
}

/** True if a second task of a slot may fit on no node. */
export function mayLackRoom({ TaskTemplate: task }: ServiceSpec): boolean {
  const { NanoCPUs, MemoryBytes, GenericResources = [] } = task?.Resources?.Reservations ?? {};
  return Boolean(NanoCPUs || MemoryBytes || GenericResources[0] || task?.Placement?.MaxReplicas);
}

export function mayStartJointly(spec: ServiceSpec): boolean {
  return spec.Labels?.[PARALLELISM_LABEL] === "auto" && suitsJointStart(spec);
}

/** Returns how many of so many tasks get their successors at once if memory suffices. */
export function maxJointStarts(tasks: number): number {
  return Math.min(MAX_JOINT_STARTS, tasks);
}
