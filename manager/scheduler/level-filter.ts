/** Keeps a task off agents of the previous release if they would ignore a field of its spec. */

import {
  BASE_LEVEL,
  type Feature,
  featuresOfShape,
  levelOf,
  runsVersion,
  valuesOf,
} from "../../shared/domain/feature-level.ts";
import { MONITOR_LEVEL } from "../../shared/domain/labels/api-access.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import type { Shape } from "../../shared/util/document.ts";
import type { Filter } from "./filters.ts";

type Need = Pick<Feature, "name" | "level">;

const MONITOR_SOCKET: Need = { name: "the read-only Docker socket", level: MONITOR_LEVEL };

/** @param shape of a task's spec */
export function levelFilter(shape: Shape): Filter<Need> {
  const newestFirst = featuresOfShape(shape)
    .filter(({ level }) => level > BASE_LEVEL)
    .toSorted((a, b) => b.level - a.level);
  return {
    name: "level",
    demand: (spec: TaskSpec, { monitors }) =>
      newestFirst.find((feature) => valuesOf(spec, feature).length > 0) ??
      (monitors ? MONITOR_SOCKET : undefined),
    refuses: ({ level }, { node }) => levelOf(node) < level,
    detail: ({ name, level }, { node }) =>
      `${name} needs feature level ${level}, and it ${runsVersion(node.description?.skepVersion)}`,
  };
}
