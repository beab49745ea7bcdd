/** Decides which pool has which backend and where the routes lead, and plans the maps' changes. */
import { addEntry, type Command, type MapName, removeEntry, setEntry } from "./haproxy/commands.ts";
import { backendName, type Content } from "./haproxy/configuration.ts";
import { routeEntry } from "./haproxy/route-entry.ts";
import { SETTING } from "./haproxy/terms.ts";
import { type PoolKey, REDIRECT, type Wanted } from "./wanted.ts";

export type Maps = Content["maps"];
/** Holds the pool of each backend that is in use. */
export type Owners = ReadonlyMap<string, PoolKey>;

const LEAST_BACKENDS = 512;
const SPARE_BACKENDS = 256;

/**
 * Each backend costs about 8 kB. The number doubles when it is outgrown, so that a cluster's growth
 * costs only a few reloads.
 */
export function backendCountFor(pools: number, outgrown = 0): number {
  return Math.max(LEAST_BACKENDS, pools + SPARE_BACKENDS, 2 * outgrown);
}

/** Gives each new pool a spare backend, while there is one. The other pools keep theirs. */
export function withNewPools(owners: Owners, pools: ReadonlySet<PoolKey>, count: number): Owners {
  const placed = new Set(owners.values());
  const after = new Map(owners);
  let index = 0;
  for (const pool of pools) {
    if (placed.has(pool)) continue;
    while (after.has(backendName(index))) index++;
    if (index >= count) break;
    after.set(backendName(index), pool);
  }
  return after;
}

/** @param observedSettings has the thumbprint that stays while the certificates are unknown */
export function mapsOf(
  wanted: Wanted,
  owners: Owners,
  observedSettings: ReadonlyMap<string, string>,
): Maps {
  const { redirects, accessLog, tls } = wanted;
  const backends = new Map([...owners].map(([backend, pool]) => [pool, backend]));
  const routes = new Map<string, string>();
  for (const [prefix, { key, settings }] of wanted.routes) {
    const backend = key === REDIRECT ? REDIRECT : backends.get(key);
    if (backend !== undefined) routes.set(prefix, routeEntry(backend, settings));
  }
  const thumbprint = tls === undefined ? observedSettings.get(SETTING.thumbprint) : tls.thumbprint;
  const settings = new Map<string, string>();
  if (thumbprint !== undefined) settings.set(SETTING.thumbprint, thumbprint);
  if (accessLog) settings.set(SETTING.accessLog, "on");
  const hosts = new Map([...wanted.hosts].map((host) => [host, "on"]));
  return { backends: owners, routes, redirects, hosts, settings };
}

export interface MapsPlan {
  /** Records the new pools' backends, before these get servers. */
  readonly claim: readonly Command[];
  /** Changes the routes, after the servers have joined. */
  readonly route: readonly Command[];
}

/** Entries come before others go, and a redirect's target exists while a route leads to it. */
export function planMaps(wanted: Maps, observed: Maps): MapsPlan {
  const put = (map: MapName): readonly Command[] =>
    [...wanted[map]].flatMap(([key, value]) => {
      const before = observed[map].get(key);
      if (before === value) return [];
      return [before === undefined ? addEntry(map, key, value) : setEntry(map, key, value)];
    });
  const remove = (map: MapName): readonly Command[] =>
    [...observed[map].keys()].flatMap((key) => (wanted[map].has(key) ? [] : removeEntry(map, key)));
  const maps = ["settings", "redirects", "hosts", "routes"] as const;
  return {
    claim: put("backends"),
    route: [...maps.flatMap(put), ...maps.toReversed().flatMap(remove)],
  };
}
