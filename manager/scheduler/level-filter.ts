/**
 * Keeps a task off agents that would ignore a field of its spec, or a label that agents act on.
 * Other labels of services need no level of a worker, because managers act on them.
 */

import {
  type Feature,
  featuresOfShape,
  levelOf,
  runsVersion,
  valuesOf,
} from "../../shared/domain/feature-level.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import { FOLDERS_LEVEL, isFolderMode } from "../../shared/domain/volumes/packed-folders.ts";
import type { Shape } from "../../shared/util/document.ts";
import type { Filter } from "./filters.ts";

/** An older agent would mount the engine's own socket. */
const READ_API: Feature = { name: "the label skep.api=read", level: 3, path: [] };
/** An older agent would not open the port. */
const BOUND_PORT: Feature = { name: "a host-mode port in skep.publish.bind", level: 3, path: [] };
/** An older agent would report the task as running before it listens. */
const SITE: Feature = { name: "the label skep.http", level: 3, path: [] };
/** An older agent would let other tasks reach the routed ports. */
const PROTECTED: Feature = { name: "a site with rules about who may enter", level: 4, path: [] };
/** An older agent would mount the archive as a file. */
const FOLDER: Feature = { name: "a folder of the project", level: FOLDERS_LEVEL, path: [] };

/** Users know the labels, and not the field that managers write from them. */
const USERS_NAMES: Readonly<Record<string, string>> = {
  FromLabels: "a label for devices, privileges, shared memory or engine options",
  StdinOnce: "input through a pipe",
};

/** @param shape of a task's spec */
export function levelFilter(shape: Shape): Filter<Feature> {
  const newestFirst = featuresOfShape(shape)
    .map((one) => ({ ...one, name: USERS_NAMES[one.path.at(-1) ?? ""] ?? one.name }))
    .toSorted((a, b) => b.level - a.level);
  return {
    name: "level",
    demand: (spec: TaskSpec, { readsApi, bindsHostPort, isSite, isProtected }) =>
      (isProtected ? PROTECTED : undefined) ??
      (hasFolder(spec) ? FOLDER : undefined) ??
      newestFirst.find((feature) => valuesOf(spec, feature).length > 0) ??
      (readsApi ? READ_API : undefined) ??
      (bindsHostPort ? BOUND_PORT : undefined) ??
      (isSite ? SITE : undefined),
    refuses: ({ level }, { node }) => levelOf(node) < level,
    detail: ({ name, level }, { node }) =>
      `${name} needs feature level ${level}, and it ${runsVersion(node.description?.skepVersion)}`,
  };
}

function hasFolder({ ContainerSpec }: TaskSpec): boolean {
  return ContainerSpec?.Configs?.some(({ File }) => isFolderMode(File?.Mode)) === true;
}
