/** Decides which pool has which backend and where the routes lead, and plans the maps' changes. */
import { FORWARDED_FOR } from "../../../shared/features/sites/trust.ts";
import { addEntry, type Command, type MapName, removeEntry, setEntry } from "./haproxy/commands.ts";
import { backendName, type Content } from "./haproxy/configuration.ts";
import { isProtected, routeEntry } from "./haproxy/route-entry.ts";
import { HOSTED, SETTING } from "./haproxy/terms.ts";
import { ruleMapsOf } from "./rule-maps.ts";
import { type PoolKey, REDIRECT, UNKNOWN, type Wanted } from "./wanted.ts";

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

/**
 * @param observedSettings has the thumbprint that stays while the certificates are unknown
 * @param canStick is false for a process that would take the setting for a part of a backend's name
 */
export function mapsOf(
  wanted: Wanted,
  owners: Owners,
  observedSettings: ReadonlyMap<string, string>,
  canStick = true,
): Maps {
  const { redirects, sharedHosts, accessLog, trust, isLeaving, tls } = wanted;
  const backends = new Map([...owners].map(([backend, pool]) => [pool, backend]));
  const routes = new Map<string, string>();
  for (const [prefix, { key, settings }] of wanted.routes) {
    const backend = key === REDIRECT ? REDIRECT : backends.get(key);
    const entry = routeEntry(
      backend ?? UNKNOWN,
      canStick ? settings : { ...settings, sticky: undefined },
    );
    // A protected path must not fall to a shorter one while its pool has no backend.
    if (backend !== undefined || isProtected(entry)) routes.set(prefix, entry);
  }
  const thumbprint = tls === undefined ? observedSettings.get(SETTING.thumbprint) : tls.thumbprint;
  const settings = new Map<string, string>();
  if (thumbprint !== undefined) settings.set(SETTING.thumbprint, thumbprint);
  if (accessLog) settings.set(SETTING.accessLog, "on");
  if (isLeaving) settings.set(SETTING.leaving, "on");
  if (trust && trust.header !== FORWARDED_FOR) settings.set(SETTING.header, trust.header);
  const unshared = trust || accessLog ? HOSTED.other : HOSTED.plain;
  const hosts = new Map(
    [...wanted.hosts].map((host) => [host, sharedHosts.has(host) ? HOSTED.shared : unshared]),
  );
  const ofRules = ruleMapsOf([...wanted.sites.values()], sharedHosts, trust);
  return { backends: owners, routes, redirects, hosts, settings, ...ofRules };
}

export interface MapsPlan {
  /** Records the new pools' backends, before these get servers. */
  readonly claim: readonly Command[];
  /** Changes the routes, after the servers have joined. */
  readonly route: readonly Command[];
}

/** Each of these is complete before a route needs it, and until no route does. */
const BEFORE_ROUTES = [
  "settings",
  "trust",
  "allow",
  "users",
  "origins",
  "places",
  "redirects",
] as const;

/**
 * Entries come before others go. Protected routes come first and go last, so that their paths never
 * fall to an open route in between. A plain host skips the other maps, so a host stops being plain
 * before they change, and becomes plain only when the routes are final.
 */
export function planMaps(wanted: Maps, observed: Maps): MapsPlan {
  const put = (map: MapName, chosen = (_value: string) => true): readonly Command[] =>
    [...wanted[map]].flatMap(([key, value]) => {
      const before = observed[map].get(key);
      if (before === value || !chosen(value)) return [];
      return [before === undefined ? addEntry(map, key, value) : setEntry(map, key, value)];
    });
  const remove = (map: MapName, chosen = (_value: string) => true): readonly Command[] =>
    [...observed[map]].flatMap(([key, value]) =>
      wanted[map].has(key) || !chosen(value) ? [] : removeEntry(map, key),
    );
  const isOpen = (entry: string): boolean => !isProtected(entry);
  const isShared = (value: string): boolean => value === HOSTED.shared;
  const unplain = [...observed.hosts].flatMap(([host, value]) =>
    value === HOSTED.plain && wanted.hosts.get(host) !== value
      ? setEntry("hosts", host, HOSTED.other)
      : [],
  );
  return {
    claim: put("backends"),
    route: [
      ...unplain,
      ...BEFORE_ROUTES.flatMap((map) => put(map)),
      ...put("hosts", isShared),
      ...put("routes", isProtected),
      ...put("routes", isOpen),
      ...remove("routes", isOpen),
      ...remove("routes", isProtected),
      ...put("hosts", (value) => !isShared(value)),
      ...remove("hosts"),
      ...BEFORE_ROUTES.toReversed().flatMap((map) => remove(map)),
    ],
  };
}
