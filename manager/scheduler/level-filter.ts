/**
 * Keeps a task off agents that would ignore a field of its spec. Labels of services need no level
 * of a worker, because managers act on them.
 */
import type { Shape } from "../../shared/document.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import {
  type Feature,
  featuresOfShape,
  levelOf,
  runsVersion,
  valuesOf,
} from "../../shared/feature-level.ts";
import type { Filter } from "./filters.ts";

/** @param shape of a task's spec */
export function levelFilter(shape: Shape): Filter<Feature> {
  const newestFirst = featuresOfShape(shape).toSorted((a, b) => b.level - a.level);
  return {
    name: "level",
    demand: (spec: TaskSpec) => newestFirst.find((feature) => valuesOf(spec, feature).length > 0),
    refuses: ({ level }, { node }) => levelOf(node) < level,
    phrase: (nodes) => `Skep is too old for this task on ${nodes}`,
    detail: ({ name, level }, { node }) =>
      `${name} needs feature level ${level}, and it ${runsVersion(node.description?.skepVersion)}`,
  };
}
