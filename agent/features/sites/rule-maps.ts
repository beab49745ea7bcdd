/** Derives the maps that haproxy/entry-rules.ts and haproxy/visitor.ts read. */
import type { HostName } from "../../../shared/features/sites/host-name.ts";
import type { Network } from "../../../shared/features/sites/network-list.ts";
import { prefixOf } from "../../../shared/features/sites/route.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { Trust } from "../../../shared/features/sites/trust.ts";
import { cached } from "../../../shared/util/cached.ts";
import { invariant } from "../../../shared/util/errors.ts";
import { parseCidr } from "../../../shared/util/ip.ts";
import { OPEN } from "./haproxy/entry-rules.ts";
import { SPEAKS } from "./haproxy/visitor.ts";

export type RuleMaps = Record<
  "trust" | "allow" | "users" | "origins" | "places",
  ReadonlyMap<string, string>
>;

const allowKeys: WeakMap<SiteOrder, readonly string[]> = new WeakMap();

export function ruleMapsOf(
  sites: readonly SiteOrder[],
  sharedHosts: ReadonlySet<HostName>,
  trust: Trust | undefined,
): RuleMaps {
  const setOf = (keys: readonly string[], value = "on"): ReadonlyMap<string, string> =>
    new Map(keys.map((key) => [key, value]));
  const listed = sites.filter(({ rules }) => rules?.allow ?? rules?.except);
  return {
    trust: setOf(trust?.networks ?? [], SPEAKS[trust?.proxyProtocol ? "proxyProtocol" : "headers"]),
    allow: setOf(listed.flatMap((site) => cached(allowKeys, site, () => allowKeysOf(site)))),
    users: setOf(
      sites.flatMap(({ rules }) => [rules?.users ?? [], rules?.cookies?.digests ?? []].flat()),
    ),
    origins: setOf(
      sites.flatMap(({ id, rules }) => rules?.origins?.map((one) => `${id}:${one}`) ?? []),
    ),
    places: placesOf(sites, sharedHosts),
  };
}

/** Names the second list that a site may have in the map `allow`. */
export const exceptListOf = (id: SiteOrder["id"]): string => `${id}/except`;

function allowKeysOf({ id, rules }: SiteOrder): readonly string[] {
  return [...keysOf(id, rules?.allow), ...keysOf(exceptListOf(id), rules?.except)];
}

/** A map of addresses can't tell lists apart, so a network becomes up to 8 prefixes of hex digits. */
function keysOf(list: string, networks: readonly Network[] = []): readonly string[] {
  return networks.flatMap((text) => {
    const network = parseCidr(text);
    invariant(network !== undefined, "an order's networks are parsed");
    const { bits, width, prefix } = network;
    const digits = Math.ceil(prefix / 4);
    const first = bits >> BigInt(width - 4 * digits);
    return Array.from({ length: 2 ** (4 * digits - prefix) }, (_, step) => {
      const hex = (first + BigInt(step)).toString(16).toUpperCase().padStart(digits, "0");
      return `${width / 4}:${list}:${hex.slice(0, digits)}`;
    });
  });
}

/** Leads from each plain path of a shared host, or of a wildcard, to its protected site. */
function placesOf(
  sites: readonly SiteOrder[],
  sharedHosts: ReadonlySet<HostName>,
): ReadonlyMap<string, string> {
  const places = new Map<string, string>();
  if (sharedHosts.size === 0) return places;
  for (const { id, routes, rules } of sites) {
    for (const { host, path } of routes) {
      if (!sharedHosts.has(host) && !host.startsWith("*")) continue;
      const key = prefixOf(host, path).toLowerCase().replace(/\.+\//g, "/");
      if (rules !== undefined) places.set(key, id);
      else if (!places.has(key)) places.set(key, OPEN);
    }
  }
  return places;
}
