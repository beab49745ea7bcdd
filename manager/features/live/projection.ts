/**
 * Turns the store's objects and changes into those of the live state. Only what a page shows: no
 * commands, no environment variables, no secrets.
 */

import { labelProblems } from "../../../shared/domain/labels/label-problems.ts";
import {
  type Label,
  STACK_LABEL,
  withoutHooks,
} from "../../../shared/domain/labels/service-labels.ts";
import { servicePortTexts } from "../../../shared/domain/network/port-bindings.ts";
import { isAnswering } from "../../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import type { Labels } from "../../../shared/domain/spec.ts";
import { HELD_REASON, isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { publishedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { failsHealth } from "../../../shared/domain/tasks/interrupted.ts";
import type {
  LiveChanges,
  LiveNode,
  LiveService,
  LiveTables,
  LiveTask,
  LiveUpdate,
  Patch,
} from "../../../shared/features/live/protocol.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { SECOND_NS } from "../../../shared/util/time-units.ts";
import { bareAddress } from "../../api/json.ts";
import type { Change, FrozenTx } from "../../store/types.ts";
import { serviceFacts } from "../problems/verdicts/stored-facts.ts";

const NO_LABELS: Labels = {};

/** Without the managers' reachability, which is no part of the store. */
export function liveNode({ id, spec, role, status, description }: Node): LiveNode {
  const name = spec.Name || description?.hostname || id;
  const { nanoCpus = 0, memoryBytes = 0 } = description?.resources ?? {};
  // No spread first: V8 would give each object a hidden class of its own.
  return {
    id,
    name,
    role,
    memoryBytes,
    state: status.state,
    availability: spec.Availability ?? "active",
    addr: bareAddress(status.addr),
    ...(status.message !== "" && { message: status.message }),
    ...(status.reason && { reason: status.reason }),
    ...(isAnswering({ status }) && { isAnswering: true }),
    labels: spec.Labels ?? NO_LABELS,
    cpus: nanoCpus / SECOND_NS,
    engine: engineOf(description),
    skep: description?.skepVersion ?? "",
    description: {
      hostname: description?.hostname ?? "",
      os: description?.os ?? "",
      architecture: description?.architecture ?? "",
      engineLabels: description?.engineLabels ?? NO_LABELS,
    },
  };
}

function engineOf(description: Node["description"]): string {
  if (description === undefined) return "";
  if (description.runtime === "docker") return `Docker ${description.engineVersion}`;
  return description.runtime === "process" ? "processes" : "fake";
}

function liveService(service: Service, known: readonly Label[]): LiveService {
  const { id, meta, spec, specVersion, schedule, owner } = service;
  const waitsFor = isHeldForMigration(service) ? HELD_REASON : service.waitsFor;
  const labels = withoutHooks(spec.Labels ?? NO_LABELS);
  const { Limits: limits, Reservations: reserved } = spec.TaskTemplate?.Resources ?? {};
  const update = liveUpdate(service);
  const invalidLabels = [...labelProblems(spec, known).keys()];
  const { mode, replicas, role, heldBy, serve, constraints = [] } = serviceFacts(service, false);
  return {
    id,
    labels,
    name: spec.Name ?? id,
    ...(labels[STACK_LABEL] !== undefined && { stack: labels[STACK_LABEL] }),
    ...(owner !== undefined && { owner }),
    mode,
    ...(replicas !== undefined && { replicas }),
    ...(mode.startsWith("global") && constraints.length > 0 && { constraints }),
    ...(role !== undefined && role !== "server" && { role }),
    image: spec.TaskTemplate?.ContainerSpec?.Image ?? "",
    version: specVersion,
    ports: servicePortTexts(publishedSpec(service), service.endpoint?.ports ?? []),
    ...(update !== undefined && { update }),
    ...(waitsFor !== undefined && { waitsFor }),
    ...(heldBy !== undefined && { heldBy }),
    ...(serve !== undefined && { serve }),
    ...(invalidLabels.length > 0 && { invalidLabels }),
    ...(schedule?.nextMs !== undefined &&
      !schedule.paused &&
      role !== "stopped" && { nextRunMs: schedule.nextMs }),
    reservedCpus: (reserved?.NanoCPUs ?? 0) / SECOND_NS,
    reservedBytes: reserved?.MemoryBytes ?? 0,
    limitCpus: (limits?.NanoCPUs ?? 0) / SECOND_NS,
    limitBytes: limits?.MemoryBytes ?? 0,
    createdMs: meta.createdMs,
  };
}

function liveUpdate({
  updateStatus,
  canary,
  previousSpecVersion: replaces,
}: Service): LiveUpdate | undefined {
  if (updateStatus === undefined) return undefined;
  const { state, startedMs, completedMs, message, reason, requests } = updateStatus;
  return {
    state,
    startedMs,
    message,
    ...(reason && { reason }),
    ...(requests && { requests }),
    ...(completedMs !== undefined && { completedMs }),
    ...(canary !== undefined && { canary: canary.phase }),
    ...(replaces !== undefined && { replaces }),
  };
}

export function liveTask(task: Task): LiveTask {
  const { id, status } = task;
  const reason = reasonOf(status);
  return {
    id,
    service: task.serviceId,
    slot: task.slot,
    node: task.nodeId,
    version: task.specVersion,
    state: status.state,
    desired: task.desiredState,
    sinceMs: status.timestampMs,
    createdMs: task.meta.createdMs,
    ...(status.err !== undefined && status.err !== "" && { message: status.err }),
    ...(reason && { reason }),
    ...(exitCodeOf(task) !== undefined && { exitCode: exitCodeOf(task) }),
    ...(failsHealth(status) && { unhealthy: true }),
    ...(status.check && { check: status.check }),
  } as LiveTask;
}

/** Running containers report 0. */
function exitCodeOf({ status }: Task): number | undefined {
  const ended = status.state === "complete" || status.state === "failed";
  return ended ? status.container?.exitCode : undefined;
}

/** Network attachments are containers that users started by hand. */
function isShown(task: Task): boolean {
  return task.serviceId !== "";
}

/** The creation of everything that there is. */
export function* allCreated(tx: FrozenTx): Generator<Change> {
  for (const table of ["node", "service", "task"] as const) {
    for (const after of tx.all(table)) yield { table, kind: "create", after } as Change;
  }
}

export function projectChanges(changes: readonly Change[], labels: readonly Label[]): LiveChanges {
  const set: { -readonly [T in keyof LiveTables]?: Patch<LiveTables[T]>[] } = {};
  const removed: { -readonly [T in keyof LiveTables]?: string[] } = {};
  for (const change of changes) {
    const table = tableOf(change);
    if (table === undefined) continue;
    if (change.after === undefined) {
      removed[table] ??= [];
      removed[table].push(change.before.id);
    } else {
      const patch = patchOf(change, labels);
      if (patch === undefined) continue;
      set[table] ??= [];
      (set[table] as Patch<{ id: string }>[]).push(patch);
    }
  }
  return { set, removed };
}

function tableOf(change: Change): keyof LiveTables | undefined {
  if (change.table === "task") {
    return isShown(change.after ?? change.before) ? "tasks" : undefined;
  }
  if (change.table === "node") return "nodes";
  return change.table === "service" ? "services" : undefined;
}

function patchOf(change: Change, labels: readonly Label[]): Patch<{ id: string }> | undefined {
  switch (change.table) {
    case "task":
      if (change.kind !== "update") return change.after && liveTask(change.after);
      return taskPatch(change.before, change.after);
    case "node":
      if (change.kind !== "update") return change.after && liveNode(change.after);
      return difference(liveNode(change.before), liveNode(change.after));
    case "service":
      if (change.kind !== "update") return change.after && liveService(change.after, labels);
      return difference(liveService(change.before, labels), liveService(change.after, labels));
    default:
      return undefined;
  }
}

/** By hand, because most changes are a task's. */
function taskPatch(before: Task, after: Task): Patch<LiveTask> | undefined {
  const { status: old } = before;
  const { status } = after;
  const patch: { -readonly [K in keyof Patch<LiveTask>]: Patch<LiveTask>[K] } = { id: after.id };
  let isChanged = false;
  const put = <K extends keyof LiveTask>(name: K, value: Patch<LiveTask>[K]): void => {
    patch[name] = value;
    isChanged = true;
  };
  if (before.nodeId !== after.nodeId) put("node", after.nodeId);
  if (before.desiredState !== after.desiredState) put("desired", after.desiredState);
  if (before.specVersion !== after.specVersion) put("version", after.specVersion);
  if (before.slot !== after.slot) put("slot", after.slot);
  if (old === status) return isChanged ? patch : undefined;
  if (old.state !== status.state) put("state", status.state);
  if (old.timestampMs !== status.timestampMs) put("sinceMs", status.timestampMs);
  const reason = reasonOf(status);
  // Both or neither, because a limited reader's words are made from the reason.
  if ((old.err ?? "") !== (status.err ?? "") || !isSame(reasonOf(old), reason)) {
    put("message", status.err || null);
    put("reason", reason ?? null);
  }
  if (failsHealth(old) !== failsHealth(status)) put("unhealthy", failsHealth(status) || null);
  if (!isSame(old.check, status.check)) put("check", status.check ?? null);
  const exitCode = exitCodeOf(after);
  if (exitCodeOf(before) !== exitCode) put("exitCode", exitCode ?? null);
  return isChanged ? patch : undefined;
}

export function difference<T extends { readonly id: string }>(
  before: T,
  after: T,
): Patch<T> | undefined {
  const patch: Record<string, unknown> = {};
  for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const [old, value] = [before[name as keyof T], after[name as keyof T]];
    if (!isSame(old, value)) patch[name] = value ?? null;
  }
  return Object.keys(patch).length === 0 ? undefined : ({ id: after.id, ...patch } as Patch<T>);
}
