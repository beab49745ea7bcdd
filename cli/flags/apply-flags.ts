/** Applies flags to a ServiceSpec. */

import { taggedImage } from "../../shared/domain/images/image-name.ts";
import { LABEL_PREFIX } from "../../shared/domain/labels/service-labels.ts";
import { bareLabelName } from "../../shared/domain/labels/unknown-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { PARALLELISM_LABEL } from "../../shared/domain/specs/joint-start.ts";
import { splitKeyValue } from "../../shared/util/key-value.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { parseCount, parsePairs } from "../base/units.ts";
import { changedCapabilities } from "./capabilities.ts";
import { type Document, getAt, setAt } from "./document-path.ts";
import { withPortAddresses } from "./publish.ts";
import type { ListFlag } from "./service-flags.ts";
import { LIST_FLAGS, SINGLE_FLAGS } from "./service-flags.ts";
import { parseWords } from "./shell-words.ts";

const CONTAINER = "TaskTemplate.ContainerSpec";
const HEALTH = `${CONTAINER}.Healthcheck`;
/** Of two entries with one key, these lists keep the last. The manager judges the other lists. */
const LAST_WINS: readonly string[] = ["env", "ulimit"];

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
    const entries = entriesOf(flag, textsOf(flags[flag.name]), `--${flag.name}`);
    if (entries.length === 0 || flag.name.startsWith("cap-")) continue;
    setAt(spec, flag.path, flag.asMap ? Object.assign({}, ...entries) : entries);
  }
  applyCapabilities(spec, flags);
  return withPortAddresses(spec as ServiceSpec, textsOf(flags["publish"]), "--publish");
}

export function changedServiceSpec(present: ServiceSpec, flags: FlagValues): ServiceSpec {
  const spec = structuredClone(present) as Document;
  if (typeof flags["image"] === "string") {
    setAt(spec, "TaskTemplate.ContainerSpec.Image", taggedImage(flags["image"]));
  }
  if (typeof flags["args"] === "string") {
    setAt(spec, "TaskTemplate.ContainerSpec.Args", parseWords(flags["args"], "--args"));
  }
  if (flags["force"] === true) {
    const count = Number(getAt(spec, "TaskTemplate.ForceUpdate") ?? 0);
    setAt(spec, "TaskTemplate.ForceUpdate", count + 1);
  }
  const added = textsOf(flags["publish-add"]);
  const changed = withPortAddresses(
    applyChanges(spec, flags) as ServiceSpec,
    added,
    "--publish-add",
  );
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
  applyLogOptions(spec, flags);
  applySingles(spec, flags);
  applyCapabilities(spec, flags);
  const concurrent = flags["max-concurrent"];
  if (typeof concurrent === "string") {
    if (getAt(spec, "Mode.ReplicatedJob") === undefined) {
      throw new CliError(
        EXIT.usage,
        "--max-concurrent: expected a service of the mode replicated-job",
      );
    }
    setAt(spec, "Mode.ReplicatedJob.MaxConcurrent", parseCount(concurrent, "--max-concurrent", 1));
  }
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
  const entries = entriesOf(flag, added, `--${flag.name}-add`);
  if (flag.asMap) {
    const labels: Document = { ...(getAt(spec, flag.path) as Document | undefined) };
    for (const key of removed) delete labels[Object.hasOwn(labels, key) ? key : storedKey(key)];
    setAt(spec, flag.path, Object.assign(labels, ...entries));
    return;
  }
  let kept = (getAt(spec, flag.path) as unknown[] | undefined) ?? [];
  for (const value of removed) kept = flag.without(kept, value, `--${flag.name}-rm`);
  const replaced = new Set(entries.map(flag.keyOf));
  setAt(spec, flag.path, [...kept.filter((entry) => !replaced.has(flag.keyOf(entry))), ...entries]);
}

/** A removal may repeat the value, and the manager stores `Skep.cron` as `skep.cron`. */
function storedKey(typed: string): string {
  const [key] = splitKeyValue(typed);
  return bareLabelName(key).startsWith(LABEL_PREFIX) ? bareLabelName(key) : key;
}

function entriesOf(flag: ListFlag, texts: readonly string[], name: string): readonly unknown[] {
  const entries = texts.flatMap((value) => flag.parse(value, name));
  if (!LAST_WINS.includes(flag.name)) return entries;
  return [...new Map(entries.map((entry) => [flag.keyOf(entry), entry])).values()];
}

function applySingles(spec: Document, flags: FlagValues): void {
  const given = SINGLE_FLAGS.filter(({ name }) => (flags[name] ?? false) !== false);
  const sets = (path: string): boolean => given.some((flag) => flag.path.startsWith(path));
  if (flags["no-healthcheck"] === true && flags["health-cmd"] !== undefined) {
    throw new CliError(EXIT.usage, "--no-healthcheck conflicts with --health-cmd");
  }
  // As in docker, any flag of the health check turns a check on again.
  if (sets(HEALTH) && getAt(spec, `${HEALTH}.Test.0`) === "NONE") setAt(spec, `${HEALTH}.Test`, []);
  // A policy without `Parallelism` replaces all tasks at once, unlike the absence of a policy.
  for (const policy of ["UpdateConfig", "RollbackConfig"]) {
    if (sets(policy)) spec[policy] ??= { Parallelism: 1 };
  }
  if (sets("UpdateConfig.Parallelism")) delete Object(spec["Labels"])[PARALLELISM_LABEL];
  for (const { name, path, parse } of given) {
    setAt(spec, path, parse(String(flags[name]), `--${name}`));
  }
}

function applyCapabilities(spec: Document, flags: FlagValues): void {
  const add = textsOf(flags["cap-add"]);
  const drop = textsOf(flags["cap-drop"]);
  if (add.length === 0 && drop.length === 0) return;
  const present = (spec as ServiceSpec).TaskTemplate?.ContainerSpec ?? {};
  for (const [field, names] of Object.entries(changedCapabilities(present, add, drop))) {
    setAt(spec, `${CONTAINER}.${field}`, names.length === 0 ? undefined : names);
  }
}

/** As in docker, `--log-driver` starts with no options, because each driver has its own. */
function applyLogOptions(spec: Document, flags: FlagValues): void {
  const path = "TaskTemplate.LogDriver.Options";
  const options = parsePairs(textsOf(flags["log-opt"]), "--log-opt");
  const driver = flags["log-driver"];
  const isOther = driver !== undefined && driver !== getAt(spec, "TaskTemplate.LogDriver.Name");
  if (!isOther && Object.keys(options).length === 0) return;
  setAt(spec, path, Object.assign({}, driver === undefined && getAt(spec, path), options));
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

export function textsOf(value: FlagValues[string]): readonly string[] {
  return Array.isArray(value) ? (value as readonly string[]) : [];
}
