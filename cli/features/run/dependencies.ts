/** Says which services a run needs, and compares its project with the cluster. */

import type { ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import type { StartCondition } from "../../../shared/domain/labels/start-condition.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { IMAGE_LABEL } from "../../project/convert/convert.ts";
import { conditionOf } from "../../project/convert/lifecycle.ts";
import type { Project, Service } from "../../project/read/model.ts";

export interface Dependency {
  /** The cluster's name. */
  readonly service: string;
  /** The file's name, if the project has the service. */
  readonly key?: string;
  readonly condition: StartCondition;
}

/** Returns what the service depends on, and what that depends on. */
export function dependenciesIn(
  { name, services = {} }: Project,
  key: string,
): readonly Dependency[] {
  const found = new Map<string, StartCondition>([[key, "started"]]);
  // The loop also visits what it adds to the map.
  for (const own of found.keys()) {
    for (const [other, dependency] of Object.entries(services[own]?.depends_on ?? {})) {
      const service = services[other];
      // Compose leaves out an optional dependency whose profile is off.
      const isOff = dependency.required === false && service?.profiles !== undefined;
      if (service === undefined || isOff || found.get(other) === "completed") continue;
      found.set(other, conditionOf(dependency));
    }
  }
  found.delete(key);
  return [...found].map(([key, condition]) => ({ service: `${name}_${key}`, key, condition }));
}

/**
 * False unless the service is known to meet the condition, or is not meant to run.
 * @param tasks the service's, if it must complete
 */
export function isMet(
  { ServiceStatus, UpdateStatus }: ApiService,
  condition: StartCondition,
  tasks: readonly ApiTask[],
): boolean {
  const { RunningTasks = 0, DesiredTasks = 0 } = ServiceStatus ?? {};
  if (condition !== "completed") return RunningTasks > 0 || DesiredTasks === 0;
  const newest = tasks
    .toSorted((a, b) => Date.parse(a.CreatedAt ?? "") - Date.parse(b.CreatedAt ?? ""))
    .at(-1);
  const isUpdated = UpdateStatus?.State?.endsWith("completed") ?? true;
  return isUpdated && RunningTasks === 0 && newest?.Status.State === "complete";
}

/** Names the image or a variable that the file has, and that the deployed service lacks. */
export function undeployedField(
  { image, environment = {} }: Service,
  spec: ServiceSpec,
): string | undefined {
  if (image !== undefined && image !== (spec.Labels?.[IMAGE_LABEL] ?? image))
    return `image ${image}`;
  const { Env = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  // A deploy escapes some braces.
  const [name] =
    Object.entries(environment).find(
      ([name, value]) =>
        value !== null && !value.includes("{{") && !Env.includes(`${name}=${value}`),
    ) ?? [];
  return name && `value of ${name}`;
}

/**
 * Keeps the service `key` and its dependencies, whose volumes it may borrow. Only the `wanted` ones
 * are built. The service itself is never deployed from this part, so it has no ports and no steps.
 */
export function partOf(project: Project, key: string, wanted: readonly string[]): Project {
  const keys = [key, ...dependenciesIn(project, key).map((one) => one.key)];
  const trimmed = (name: string, service: Service): Service => {
    const { build, ports, pre_start, ...rest } = service;
    if (!wanted.includes(name)) return rest;
    return name === key ? { ...rest, ...(build && { build }) } : service;
  };
  const kept = Object.entries(project.services ?? {}).filter(([name]) => keys.includes(name));
  const services = Object.fromEntries(kept.map(([name, one]) => [name, trimmed(name, one)]));
  return { ...project, services };
}
