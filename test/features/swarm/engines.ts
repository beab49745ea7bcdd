/** Hosts as people have them: plugins, filters, the API's versions, and engines of other kinds. */
import { api } from "./engines/api.ts";
import { filters } from "./engines/filters.ts";
import { otherEngines } from "./engines/other-engines.ts";
import { plugins } from "./engines/plugins.ts";
import { requests } from "./engines/requests.ts";
import type { Site } from "./site.ts";

export function engines(site: Site): void {
  for (const declare of [plugins, requests, filters, api, otherEngines]) declare(site);
}
