/** What the parts of the conversion read, and what they return. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { NodeDevices } from "../../../shared/domain/objects.ts";
import type { ContainerSpec, Labels, ServiceSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import { parseDuration } from "../../../shared/util/duration.ts";
import type { Amount, Project, Service } from "../read/model.ts";
import type { Remark, Verdict } from "../remark.ts";

export type FileFact =
  { readonly data: Uint8Array; readonly isExecutable: boolean } | { readonly error: string };

export interface NodeFact {
  /** As the node reports it, such as `x86_64`. */
  readonly architecture: string;
  /** True if the scheduler can give tasks a GPU of this node. */
  readonly hasGpu: boolean;
  /** Undefined if the managers have no report of them. */
  readonly devices?: NodeDevices | undefined;
}

export interface ClusterFacts {
  /** Undefined in a dry run, which asks no cluster. */
  readonly nodes: readonly NodeFact[] | undefined;
  /** The specs that the stack's services have. */
  readonly running: readonly ServiceSpec[];
  /** True under a login below admin, which sees nothing of the nodes' engines and disks. */
  readonly isLimited?: boolean;
}

export interface Input {
  readonly project: Project;
  /** The folder against which Compose has resolved relative paths. */
  readonly folder: string;
  /** The files that `filesOf` names. */
  readonly files: ReadonlyMap<string, FileFact>;
  /** Those of the variables that `variablesOf` names which are set. */
  readonly variables: ReadonlyMap<string, string>;
  readonly cluster: ClusterFacts;
  /** How long a task may take to become healthy. Without one, a service keeps its time. */
  readonly startTimeoutMs: number | undefined;
}

/** `path` starts below the object that is converted. */
export type Say = (
  verdict: Verdict,
  path: Remark["path"],
  message: string,
  more?: Pick<Remark, "awaitsDevice">,
) => void;

export interface ServiceScope extends Input {
  /** As in the file, without the stack's name. */
  readonly name: string;
  readonly service: Service;
  readonly stored: ServiceSpec | undefined;
  readonly say: Say;
}

/** A share of one service's spec. */
export interface Part {
  readonly service?: Omit<ServiceSpec, "Name" | "Labels" | "TaskTemplate"> | undefined;
  readonly task?: Omit<TaskSpec, "ContainerSpec"> | undefined;
  readonly container?: ContainerSpec | undefined;
  /** The labels that stand for fields. */
  readonly labels?: Labels;
  /** Entries of the label for the engine's options. */
  readonly engine?: EngineOptions;
}

export type EngineOptions = Readonly<Record<string, unknown>>;

/** A label whose value lists each item once. An empty list gives no label. */
export function listLabel(name: string, items: readonly string[]): Labels {
  return items.length === 0 ? {} : { [name]: [...new Set(items)].join(",") };
}

/** The full name of a network, a volume, a secret or a config. */
export function fullName(project: Project, key: string, declared?: { name?: string }): string {
  return declared?.name ?? `${project.name}_${key}`;
}

/** The name that `docker compose build` gives the image, if the file has none. */
export function imageOf(project: Project, name: string, service: Service): string {
  return service.image ?? `${project.name}-${name}`;
}

export function stackLabels(project: Project, labels: Labels | undefined): Labels {
  return { ...labels, [STACK_LABEL]: project.name };
}

/** Compose prints durations as Go does. */
export function nanoseconds(duration: string | undefined): number | undefined {
  if (duration === undefined) return undefined;
  const ms = parseDuration(duration.replace(/^-/, "")) ?? Number.NaN;
  return Math.round(ms * 1e6) * (duration.startsWith("-") ? -1 : 1);
}

export function numberOf(amount: Amount | undefined): number | undefined {
  return amount === undefined ? undefined : Number(amount);
}

/** Leaves out what is undefined, and returns undefined if nothing remains. */
export function defined<Of extends object>(
  fields: { readonly [Name in keyof Of]: Of[Name] | undefined },
): Of | undefined {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : (Object.fromEntries(entries) as Of);
}

export function someOf<Item>(
  items: readonly Item[] | null | undefined,
): readonly Item[] | undefined {
  return items?.length ? items : undefined;
}

/** Orders as Go orders strings, because Docker's CLI sorts so and another order replaces tasks. */
export function byText<Item>(textOf: (item: Item) => string): (a: Item, b: Item) => number {
  return (a, b) => Buffer.compare(Buffer.from(textOf(a)), Buffer.from(textOf(b)));
}
