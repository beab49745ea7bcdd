/**
 * Stops and starts a service of the Swarm by its spec. The label `skep.migrate` notes each change
 * in the same update, so the spec alone says how to undo it.
 */
import { createHash } from "node:crypto";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { withoutKeptVolumes } from "./kept-volumes.ts";

const NOTE_LABEL = "skep.migrate";
const NO_NODE = "node.id==moved-to-skep";

interface Note {
  /** The count of a replicated service before it was stopped. */
  readonly replicas?: number;
  readonly constraint?: string;
}

function noteOf({ Labels }: ServiceSpec): Note | undefined {
  const text = Labels?.[NOTE_LABEL];
  if (text === undefined) return undefined;
  const { replicas, constraint } = Object.fromEntries(new URLSearchParams(text));
  return {
    ...(replicas !== undefined && /^\d+$/.test(replicas) && { replicas: Number(replicas) }),
    ...(constraint !== undefined && { constraint }),
  };
}

/** True from the service's stop until it is healthy again. */
export function isNoted(spec: ServiceSpec): boolean {
  return noteOf(spec) !== undefined;
}

export function isStopped(spec: ServiceSpec): boolean {
  if (!isNoted(spec)) return false;
  return spec.Mode?.Global ? constraintsOf(spec).includes(NO_NODE) : replicasOf(spec) === 0;
}

export function replicasOf({ Mode }: ServiceSpec): number {
  return Mode?.Replicated?.Replicas ?? 0;
}

export function stopped(spec: ServiceSpec): ServiceSpec {
  return spec.Mode?.Global ? changed(spec, undefined, NO_NODE) : changed(spec, 0, undefined);
}

/**
 * @param replicas undefined for all of them
 * @param nodeId the only node on which the tasks may run
 */
export function started(spec: ServiceSpec, replicas?: number, nodeId?: string): ServiceSpec {
  const next = changed(spec, replicas, nodeId && `node.id==${nodeId}`);
  if (!spec.Mode?.Global) return next;
  // Without this, a global service that never restarts would keep its ended tasks.
  const ForceUpdate = (next.TaskTemplate?.ForceUpdate ?? 0) + 1;
  return { ...next, TaskTemplate: { ...next.TaskTemplate, ForceUpdate } };
}

function changed(
  given: ServiceSpec,
  replicas: number | undefined,
  constraint: string | undefined,
): ServiceSpec {
  const spec = settled(given);
  const note = new URLSearchParams({
    ...(spec.Mode?.Replicated && { replicas: String(replicasOf(spec)) }),
    ...(constraint !== undefined && { constraint }),
  });
  const Labels = { ...spec.Labels, [NOTE_LABEL]: decodeURIComponent(String(note)) || "starting" };
  const constraints = [...constraintsOf(spec), ...(constraint === undefined ? [] : [constraint])];
  return withReplicas(withConstraints({ ...spec, Labels }, constraints), replicas);
}

/** Undoes what the label notes. The Swarm replaces no task for a constraint that is removed. */
export function settled(spec: ServiceSpec): ServiceSpec {
  const note = noteOf(spec);
  if (note === undefined) return spec;
  const { [NOTE_LABEL]: _, ...Labels } = spec.Labels ?? {};
  const constraints = constraintsOf(spec);
  // The user may have the same constraint, and ours is the last.
  const ours = constraints.lastIndexOf(note.constraint ?? "");
  const theirs = constraints.filter((_one, index) => index !== ours);
  return withReplicas(withConstraints({ ...spec, Labels }, theirs), note.replicas);
}

/** The spec as its user wrote it. */
export function originalSpec(spec: ServiceSpec): ServiceSpec {
  return withoutKeptVolumes(settled(spec));
}

/** Neither a move, a forced update, nor the way in which an engine writes empty values changes it. */
export function specDigest(spec: ServiceSpec): string {
  const { TaskTemplate, ...rest } = originalSpec(spec);
  const plain = canonical({ ...rest, TaskTemplate: { ...TaskTemplate, ForceUpdate: 0 } });
  return createHash("sha256")
    .update(JSON.stringify(plain ?? {}))
    .digest("hex");
}

export function isSameSpec(a: ServiceSpec, b: ServiceSpec): boolean {
  return JSON.stringify(canonical(a)) === JSON.stringify(canonical(b));
}

/** Sorts keys, and drops those whose values Go leaves out. */
function canonical(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value || undefined;
  const entries = Object.entries(value)
    .map(([key, one]) => [key, canonical(one)] as const)
    .filter(([, one]) => one !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? undefined : entries;
}

export function constraintsOf({ TaskTemplate }: ServiceSpec): readonly string[] {
  return TaskTemplate?.Placement?.Constraints ?? [];
}

function withConstraints(spec: ServiceSpec, Constraints: readonly string[]): ServiceSpec {
  const Placement = { ...spec.TaskTemplate?.Placement, Constraints };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}

function withReplicas(spec: ServiceSpec, Replicas: number | undefined): ServiceSpec {
  if (Replicas === undefined || spec.Mode?.Replicated === undefined) return spec;
  return { ...spec, Mode: { Replicated: { Replicas } } };
}
