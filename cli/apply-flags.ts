/** Applies flags to a ServiceSpec. */
import { taggedImage } from "../shared/domain/image-name.ts";
import type { ServiceSpec } from "../shared/domain/spec.ts";
import { type Document, getAt, setAt } from "./document-path.ts";
import { CliError, EXIT } from "./exit.ts";
import type { ListFlag } from "./service-flags.ts";
import { LIST_FLAGS, SINGLE_FLAGS } from "./service-flags.ts";
import { parseCount, parseWords } from "./units.ts";

export type FlagValues = Readonly<Record<string, string | readonly string[] | boolean | undefined>>;

export interface NewServiceInput {
  readonly image: string;
  readonly args: readonly string[];
  readonly flags: FlagValues;
}

export function newServiceSpec(input: NewServiceInput): ServiceSpec {
  const { flags } = input;
  const spec: Document = {};
  const name = flags["name"];
  if (typeof name === "string") spec["Name"] = name;
  setAt(spec, "TaskTemplate.ContainerSpec.Image", taggedImage(input.image));
  if (input.args.length > 0) setAt(spec, "TaskTemplate.ContainerSpec.Args", input.args);
  spec["Mode"] = modeFrom(flags);
  applySingles(spec, flags);
  for (const flag of LIST_FLAGS) {
    const texts = textsOf(flags[flag.name]);
    if (texts.length === 0) continue;
    const entries = texts.flatMap((value) => flag.parse(value, `--${flag.name}`));
    setAt(spec, flag.path, flag.asMap ? Object.assign({}, ...entries) : entries);
  }
  return spec as ServiceSpec;
}

export function changedServiceSpec(present: ServiceSpec, flags: FlagValues): ServiceSpec {
  const spec = structuredClone(present) as Document;
  if (typeof flags["image"] === "string") {
    setAt(spec, "TaskTemplate.ContainerSpec.Image", taggedImage(flags["image"]));
  }
  if (typeof flags["args"] === "string") {
    setAt(spec, "TaskTemplate.ContainerSpec.Args", parseWords(flags["args"]));
  }
  if (flags["force"] === true) {
    const count = Number(getAt(spec, "TaskTemplate.ForceUpdate") ?? 0);
    setAt(spec, "TaskTemplate.ForceUpdate", count + 1);
  }
  const changed = applyChanges(spec, flags) as ServiceSpec;
  const replicas = flags["replicas"];
  return typeof replicas === "string"
    ? scaledServiceSpec(changed, parseCount(replicas, "--replicas"))
    : changed;
}

export function scaledServiceSpec(present: ServiceSpec, replicas: number): ServiceSpec {
  const mode = present.Mode ?? {};
  if (mode.Replicated !== undefined) {
    return { ...present, Mode: { Replicated: { ...mode.Replicated, Replicas: replicas } } };
  }
  if (mode.ReplicatedJob !== undefined) {
    const job = { ...mode.ReplicatedJob, TotalCompletions: replicas };
    return { ...present, Mode: { ReplicatedJob: job } };
  }
  throw new CliError(
    EXIT.failed,
    `${present.Name}: scale can only be used with replicated or replicated-job mode`,
  );
}

function applyChanges(spec: Document, flags: FlagValues): Document {
  applySingles(spec, flags);
  for (const flag of LIST_FLAGS) {
    const removed = textsOf(flags[`${flag.name}-rm`]);
    const added = textsOf(flags[`${flag.name}-add`]);
    if (removed.length > 0 || added.length > 0) changeList(spec, flag, added, removed);
  }
  return spec;
}

function changeList(
  spec: Document,
  flag: ListFlag,
  added: readonly string[],
  removed: readonly string[],
): void {
  const entries = added.flatMap((value) => flag.parse(value, `--${flag.name}-add`));
  if (flag.asMap) {
    const labels: Document = { ...(getAt(spec, flag.path) as Document | undefined) };
    for (const key of removed) delete labels[key];
    setAt(spec, flag.path, Object.assign(labels, ...entries));
    return;
  }
  const gone = new Set([...removed, ...entries.map(flag.keyOf)]);
  const present = (getAt(spec, flag.path) as unknown[] | undefined) ?? [];
  setAt(spec, flag.path, [...present.filter((entry) => !gone.has(flag.keyOf(entry))), ...entries]);
}

function applySingles(spec: Document, flags: FlagValues): void {
  for (const flag of SINGLE_FLAGS) {
    const value = flags[flag.name];
    if (value === undefined || value === false) continue;
    setAt(spec, flag.path, flag.parse(String(value), `--${flag.name}`));
  }
}

function modeFrom(flags: FlagValues): Document {
  const mode = flags["mode"] ?? "replicated";
  const replicas = flags["replicas"];
  const count = typeof replicas === "string" ? parseCount(replicas, "--replicas") : undefined;
  const concurrent = flags["max-concurrent"];
  switch (mode) {
    case "replicated":
      return { Replicated: { Replicas: count ?? 1 } };
    case "replicated-job": {
      const total = count ?? 1;
      const most =
        typeof concurrent === "string" ? parseCount(concurrent, "--max-concurrent", 1) : total;
      return { ReplicatedJob: { TotalCompletions: total, MaxConcurrent: most } };
    }
    case "global":
    case "global-job":
      if (count !== undefined) {
        throw new CliError(
          EXIT.usage,
          `--replicas: a ${mode} service has one task a node: expected no number of replicas`,
        );
      }
      return mode === "global" ? { Global: {} } : { GlobalJob: {} };
    default:
      throw new CliError(
        EXIT.usage,
        `--mode: invalid value "${mode}": expected replicated, global, replicated-job or global-job`,
      );
  }
}

function textsOf(value: FlagValues[string]): readonly string[] {
  return Array.isArray(value) ? (value as readonly string[]) : [];
}
