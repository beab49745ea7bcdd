/** Filters lists. Values of one filter are alternatives; several filters must all match. */

import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { Labels } from "../../shared/domain/spec.ts";
import { TASK_STATES } from "../../shared/domain/task-state.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import { isNetworkAttachment } from "../../shared/domain/tasks/task-networks.ts";
import { toSharedHomeLabel } from "../../shared/domain/volumes/shared-home.ts";
import { type Filters, refuse } from "../../shared/node/docker-query.ts";
import { hasAllLabels } from "../../shared/node/prune-filter.ts";
import { modeOf } from "../orchestrator/policy.ts";

export const NODE_FILTERS = ["id", "name", "label", "node.label", "membership", "role"] as const;
export const SERVICE_FILTERS = ["id", "name", "label", "mode", "runtime"] as const;
export const TASK_FILTERS = [
  "id",
  "name",
  "label",
  "service",
  "node",
  "desired-state",
  "runtime",
  "_up-to-date",
] as const;
export const SECRET_FILTERS = ["id", "name", "names", "label"] as const;
// Swarm refuses `names` here.
export const CONFIG_FILTERS = ["id", "name", "label"] as const;

export function anyPrefix(filters: Filters, name: string, value: string): boolean {
  const wanted = filters.get(name);
  return wanted === undefined || wanted.some((prefix) => value.startsWith(prefix));
}

export function anyExact(filters: Filters, name: string, value: string): boolean {
  const wanted = filters.get(name);
  return wanted === undefined || wanted.includes(value);
}

/** All values must match, each as KEY or KEY=VALUE. */
export function allLabels(filters: Filters, name: string, labels: Labels | undefined): boolean {
  return hasAllLabels(labels, filters.get(name) ?? []);
}

function anyWord(filters: Filters, name: string, value: string): boolean {
  const wanted = filters.get(name);
  return wanted === undefined || wanted.some((word) => word.toLowerCase() === value);
}

export function checkValues(filters: Filters, name: string, known: readonly string[]): void {
  for (const value of filters.get(name) ?? []) {
    if (!known.includes(value.toLowerCase())) {
      refuse("filters", `invalid ${name} '${value.slice(0, 40)}': expected ${known.join(", ")}`);
    }
  }
}

export function checkNodeFilters(filters: Filters): void {
  checkValues(filters, "membership", ["accepted", "pending"]);
  checkValues(filters, "role", ["manager", "worker"]);
}

export function nodeMatches(filters: Filters, node: Node): boolean {
  return (
    anyPrefix(filters, "id", node.id) &&
    anyPrefix(filters, "name", node.description?.hostname ?? node.spec.Name ?? "") &&
    allLabels(filters, "label", node.description?.engineLabels) &&
    allLabels(filters, "node.label", node.spec.Labels) &&
    anyWord(filters, "membership", node.membership) &&
    anyWord(filters, "role", node.spec.Role ?? node.role)
  );
}

export function checkServiceFilters(filters: Filters): void {
  checkValues(filters, "mode", ["replicated", "global", "replicated-job", "global-job"]);
}

function runsContainers(filters: Filters): boolean {
  const wanted = filters.get("runtime");
  return wanted === undefined || wanted.includes("container") || wanted.includes("");
}

/** Attachment tasks are listed on request only. */
function listsAttachments(filters: Filters): boolean {
  return filters.get("runtime")?.includes("attachment") ?? false;
}

export function serviceMatches(filters: Filters, service: Service): boolean {
  return (
    anyPrefix(filters, "id", service.id) &&
    anyPrefix(filters, "name", service.spec.Name ?? "") &&
    allLabels(filters, "label", toSharedHomeLabel(service.spec).Labels) &&
    anyWord(filters, "mode", modeOf(service.spec)) &&
    runsContainers(filters)
  );
}

export function checkTaskFilters(filters: Filters): void {
  checkValues(filters, "desired-state", Object.keys(TASK_STATES));
  checkValues(filters, "_up-to-date", ["true", "false", "1", "0"]);
}

/** Asked only for filters that need it. */
export interface TaskContext {
  labelsOf(task: Task): Labels | undefined;
  isUpToDate(task: Task): boolean;
}

/** The caller resolves `service` and `node`. */
export function taskMatches(filters: Filters, task: Task, context: TaskContext): boolean {
  return (
    anyPrefix(filters, "id", task.id) &&
    (!filters.has("name") || anyPrefix(filters, "name", taskName(task))) &&
    (!filters.has("label") || allLabels(filters, "label", context.labelsOf(task))) &&
    anyWord(filters, "desired-state", task.desiredState) &&
    (isNetworkAttachment(task) ? listsAttachments(filters) : runsContainers(filters)) &&
    (!wantsUpToDate(filters) || context.isUpToDate(task))
  );
}

export function wantsUpToDate(filters: Filters): boolean {
  const wanted = filters.get("_up-to-date");
  return wanted !== undefined && (wanted.includes("true") || wanted.includes("1"));
}

export interface NamedFile {
  readonly id: string;
  readonly spec: { readonly Name?: string; readonly Labels?: Labels };
}

export function fileMatches(filters: Filters, file: NamedFile): boolean {
  return (
    anyPrefix(filters, "id", file.id) &&
    anyPrefix(filters, "name", file.spec.Name ?? "") &&
    anyExact(filters, "names", file.spec.Name ?? "") &&
    allLabels(filters, "label", file.spec.Labels)
  );
}
