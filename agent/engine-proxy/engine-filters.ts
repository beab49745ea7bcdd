/** Writes the filters that skepd passes on to the engine after it changed them. */
import type { Filters } from "../../shared/node/docker-query.ts";

/** All values become lists, because the engine refuses a mix of `["a"]` and `{"a":true}`. */
export function withFilters(query: URLSearchParams, filters: Filters): URLSearchParams {
  const changed = new URLSearchParams(query);
  changed.set("filters", JSON.stringify(Object.fromEntries(filters)));
  return changed;
}

export function without(filters: Filters, name: string): Filters {
  return new Map([...filters].filter(([other]) => other !== name));
}

/** What an added value means depends on the filter: see `shared/node/prune-filter.ts`. */
export function adding(filters: Filters, name: string, values: readonly string[]): Filters {
  return new Map([...filters, [name, [...(filters.get(name) ?? []), ...values]]]);
}
