/**
 * Implements `docker ps --filter is-task=…` by our tasks' label. Engines can't filter by a label's
 * absence, so that is done here.
 */

import { givenFiltersOf } from "../../shared/node/docker-query.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { isObject } from "../../shared/util/json.ts";
import { adding, withFilters, without } from "./engine-filters.ts";

export const TASK_LABEL = "com.docker.swarm.task.id";

export interface TaskFilter {
  readonly query: URLSearchParams;
  /** Undefined where the engine does all of the filtering. */
  readonly choose: ((containers: readonly unknown[]) => readonly unknown[]) | undefined;
}

/** Undefined without such a filter. */
export function taskFilterOf(query: URLSearchParams): TaskFilter | undefined {
  // The engine explains what is wrong with other filters.
  if (!query.get("filters")?.includes('"is-task"')) return undefined;
  const filters = givenFiltersOf(query, undefined);
  const asked = filters.get("is-task");
  if (asked === undefined) return undefined;
  const rest = without(filters, "is-task");
  if (parseBoolean(asked)) {
    return { query: withFilters(query, adding(rest, "label", [TASK_LABEL])), choose: undefined };
  }
  const forEngine = withFilters(query, rest);
  const limit = Number(query.get("limit") ?? 0);
  // The limit applies after our filter.
  forEngine.delete("limit");
  if (limit > 0) forEngine.set("all", "1");
  const choose = (containers: readonly unknown[]): readonly unknown[] => {
    const others = containers.filter((container) => !hasTaskLabel(container));
    return limit > 0 ? others.slice(0, limit) : others;
  };
  return { query: forEngine, choose };
}

function parseBoolean(values: readonly string[]): boolean {
  const isTrue = values.some((value) => value === "1" || value === "true");
  const isFalse = values.some((value) => value === "0" || value === "false");
  if (isTrue !== isFalse) return isTrue;
  throw new ClusterError("INVALID_ARGUMENT", `invalid filter 'is-task=[${values.join(" ")}]'`);
}

function hasTaskLabel(container: unknown): boolean {
  const labels = isObject(container) ? container["Labels"] : undefined;
  return isObject(labels) && Object.hasOwn(labels, TASK_LABEL);
}
