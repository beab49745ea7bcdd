/** Chooses the engine's networks to prune, where no filter can make the engine spare ours. */

import type { Filters } from "../../shared/node/docker-query.ts";
import { labelsAllowPrune, untilOf } from "../../shared/node/prune-filter.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { PREDEFINED } from "./attachable.ts";

export interface ListedNetwork {
  readonly Id: string;
  readonly Name: string;
  readonly Created?: string;
  readonly Scope?: string;
  readonly ConfigOnly?: boolean;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

/** The engine's own prune spares the same kinds. It refuses to delete a network that is in use. */
export function networksToPrune(
  networks: readonly ListedNetwork[],
  filters: Filters,
  now: Instant,
): readonly ListedNetwork[] {
  const until = untilOf(filters, now);
  return networks.filter(
    ({ Name, Created = "", Scope, ConfigOnly, Labels }) =>
      !PREDEFINED.has(Name) &&
      Scope !== "swarm" &&
      ConfigOnly !== true &&
      (!filters.has("until") || Date.parse(Created) <= until) &&
      labelsAllowPrune(filters, Labels),
  );
}
