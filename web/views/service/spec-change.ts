/** Changes a service's spec, and explains to the user what a change will do. */

import type { ServiceVersion } from "../../../shared/domain/api/service-report.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import { DEFAULTS, type ServiceSpec } from "../../../shared/domain/spec.ts";
import { maxJointStarts, mayStartJointly } from "../../../shared/domain/specs/joint-start.ts";
import { mountsLocalVolume } from "../../../shared/domain/volumes/local-volumes.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { NS_PER_MS } from "../../../shared/util/time-units.ts";
import { formatCount } from "../../format.ts";

/** What the user has edited. It holds nothing else, so it applies to a later spec too. */
export interface TemplateEdit {
  readonly image?: string | undefined;
  /** The new values by name. Null removes a variable. */
  readonly variables: ReadonlyMap<string, string | null>;
}

export function splitVariable(entry: string): readonly [name: string, value: string] {
  const [name = ""] = entry.split("=", 1);
  return [name, entry.slice(name.length + 1)];
}

export function withTemplate(spec: ServiceSpec, { image, variables }: TemplateEdit): ServiceSpec {
  const { TaskTemplate: template } = spec;
  const before = template?.ContainerSpec?.Env ?? [];
  const names = new Set(before.map((entry) => splitVariable(entry)[0]));
  const edited = (name: string): readonly string[] =>
    variables.get(name) === null ? [] : [`${name}=${variables.get(name)}`];
  const Env = [
    ...before.flatMap((entry) => {
      const [name] = splitVariable(entry);
      return variables.has(name) ? edited(name) : entry;
    }),
    ...[...variables.keys()].filter((name) => !names.has(name)).flatMap(edited),
  ];
  const ContainerSpec = {
    ...template?.ContainerSpec,
    ...(image !== undefined && { Image: image }),
    ...(!isSame(Env, before) && { Env }),
  };
  return { ...spec, TaskTemplate: { ...template, ContainerSpec } };
}

/**
 * Returns the image that the user means, or undefined if that is still `before`. A new tag drops
 * the old digest, which would otherwise decide what runs.
 */
export function editedImage(typed: string, before: string): string | undefined {
  const image = typed.trim();
  if (image === before) return undefined;
  const [name = "", digest] = image.split("@");
  return taggedImage(digest === before.split("@")[1] ? name : image);
}

export function replicasIn({ Mode: mode }: ServiceSpec): number {
  const job = mode?.ReplicatedJob;
  return job?.TotalCompletions ?? job?.MaxConcurrent ?? mode?.Replicated?.Replicas ?? 1;
}

export function withReplicas(spec: ServiceSpec, replicas: number): ServiceSpec {
  const { ReplicatedJob: job, Replicated: replicated } = spec.Mode ?? {};
  return job === undefined
    ? { ...spec, Mode: { Replicated: { ...replicated, Replicas: replicas } } }
    : { ...spec, Mode: { ReplicatedJob: { ...job, TotalCompletions: replicas } } };
}

/**
 * Returns the version before the last change that a rollback can undo, which no scaling is.
 *
 * @param versions the newest first
 */
export function versionBefore(versions: readonly ServiceVersion[]): number | undefined {
  const at = versions.findIndex(({ Changes }) =>
    Changes.some((one) => !one.startsWith("Replicas ")),
  );
  return at < 0 ? undefined : versions[at + 1]?.Version;
}

export function explainScale(from: number, to: number): string {
  if (to === from) return `There are ${formatCount(from, "replica")} already.`;
  if (to === 0) return `Stops all ${from === 1 ? "tasks" : formatCount(from, "task")}.`;
  return to > from
    ? `Starts ${formatCount(to - from, "more task", "more tasks")}.`
    : `Stops ${formatCount(from - to, "task")} of ${from}.`;
}

const ON_FAILURE = {
  pause: "the update pauses",
  continue: "the update goes on",
  rollback: "all go back to the version before",
};

/** Explains how the tasks will be replaced when the task template changes. */
export function explainReplacement(
  spec: ServiceSpec,
  tasks: number,
  invalidLabels: readonly string[] = [],
): string {
  const { Mode: mode, UpdateConfig: rules = DEFAULTS.service.UpdateConfig } = spec;
  const labels = Object.fromEntries(
    Object.entries(spec.Labels ?? {}).filter(([label]) => !invalidLabels.includes(label)),
  );
  if (mode?.ReplicatedJob !== undefined || mode?.GlobalJob !== undefined)
    return labels[LABELS.cron.name] === undefined ? "Runs the job again." : "The next run uses it.";
  const {
    Parallelism: atOnce,
    Delay: delay = 0,
    Order: order,
    FailureAction: action,
  } = { ...DEFAULTS.update, ...rules };
  const isAll = atOnce === 0 || atOnce >= tasks;
  const count = mayStartJointly(spec) ? `up to ${maxJointStarts(tasks)}` : atOnce;
  const steps = isAll ? "at once" : `${count} at a time`;
  const pause = delay > 0 && !isAll ? `, ${formatDuration(delay / NS_PER_MS)} apart` : "";
  // Only the managers know the cluster's policy for volumes.
  const exception = mountsLocalVolume(spec) ? ", unless their volume allows only one writer" : "";
  const turn =
    order === "start-first"
      ? `New tasks start before old ones stop${exception}.`
      : "Old tasks stop first.";
  const failure = `If a new task fails, ${ON_FAILURE[action]}.`;
  const canary = canaryOf(labels);
  return [`Replaces ${formatCount(tasks, "task")}, ${steps}${pause}.`, turn, canary, failure]
    .filter(Boolean)
    .join(" ");
}

function canaryOf(labels: Readonly<Record<string, string>>): string {
  const size = labels[LABELS.updateCanary.name];
  if (size === undefined) return "";
  const wait = labels[LABELS.updateCanaryWait.name];
  const first = size === "1" ? "One task gets" : `${size}${size.endsWith("%") ? "" : " tasks"} get`;
  const then =
    wait === undefined ? "until you promote it" : `until it has been healthy for ${wait}`;
  return `${first} it first, as a canary; the others wait ${then}.`;
}
