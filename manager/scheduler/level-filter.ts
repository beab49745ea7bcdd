/** Keeps a task off agents of the previous release if they would ignore a field of its spec. */

import {
  BASE_LEVEL,
  type Feature,
  featuresOfShape,
  levelOf,
  runsVersion,
  valuesOf,
} from "../../shared/domain/feature-level.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import type { Shape } from "../../shared/util/document.ts";
import type { Filter } from "./filters.ts";

/** @param shape of a task's spec */
export function levelFilter(shape: Shape): Filter<Feature> {
  const newestFirst = featuresOfShape(shape)
    .filter(({ level }) => level > BASE_LEVEL)
    .toSorted((a, b) => b.level - a.level);
  return {
    name: "level",
    demand: (spec: TaskSpec) => newestFirst.find((feature) => valuesOf(spec, feature).length > 0),
    refuses: ({ level }, { node }) => levelOf(node) < level,
    detail: ({ name, level }, { node }) =>
      `${name} needs feature level ${level}, and it ${runsVersion(node.description?.skepVersion)}`,
  };
}
