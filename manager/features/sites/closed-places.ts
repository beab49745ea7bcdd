/** Keeps a protected path from falling to another route of its host while its own service is away. */

import type { RouteClaim } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { parseHostName } from "../../../shared/features/sites/host-name.ts";
import type { HttpReport } from "../../../shared/features/sites/http-report.ts";
import { type HttpRoute, parseRoutePath } from "../../../shared/features/sites/route.ts";
import { placeOf, waysTo } from "../../../shared/features/sites/route-text.ts";
import { isPrivateSite } from "../../../shared/features/sites/rule-labels.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { claimsIn } from "../../protections/claims.ts";
import { routedPlacesOf } from "../../protections/next-claims.ts";
import { sitesIn } from "../../store/sites.ts";
import type { ReadTx } from "../../store/types.ts";
import { ownerOf } from "./claims.ts";

/** As many as a service may have. */
const ROUTES_A_ROW = 100;

/**
 * Returns rows of sites that nobody may enter, which every edge understands. They have the claimed
 * places, and those that wait for a held update, if one of `sites` would get their requests.
 */
export function closedRows(tx: ReadTx, sites: readonly SiteOrder[]): readonly SiteOrder[] {
  const awaited = sitesIn(tx).filter((one) => isHeld(one) && isPrivateSite(one.spec));
  const places = new Set([
    ...claimsIn(tx).routes.map(({ place }) => place),
    ...awaited.flatMap(({ spec }) => routedPlacesOf(spec)),
  ]);
  if (places.size === 0) return [];
  const routed = new Set(sites.flatMap(({ routes }) => routes.map(placeOf)));
  const redirected = new Set(sites.flatMap(({ redirects }) => redirects.map(placeOf)));
  const routes = [...places]
    .filter((place) => !routed.has(place) && !redirected.has(place))
    .filter((place) => waysTo(place).some((one) => routed.has(one)))
    .flatMap(routeTo);
  return Array.from({ length: Math.ceil(routes.length / ROUTES_A_ROW) }, (_, row) => ({
    kind: "protected",
    rules: { allow: [] },
    id: `closed-${row}` as ServiceId,
    name: "closed",
    routes: routes.slice(row * ROUTES_A_ROW, (row + 1) * ROUTES_A_ROW),
    redirects: [],
    rests: true,
    wakes: false,
    holds: false,
  }));
}

function routeTo(place: string): readonly HttpRoute[] {
  const [name = "", ...segments] = place.split("/");
  const [host, path] = [parseHostName(name), parseRoutePath(`/${segments.join("/")}`)];
  return host && path ? [{ host, path, port: 1, protocol: "http" }] : [];
}

/** Leaves out the places that a service has again. */
export function idleClaims(tx: ReadTx): readonly RouteClaim[] {
  return claimsIn(tx).routes.filter(({ place }) => ownerOf(tx, place) === undefined);
}

export function reportClaims(claims: readonly RouteClaim[]): Pick<HttpReport, "Claims"> {
  const Claims = claims
    .map(({ place, service, rules }) => ({ Place: place, Service: service, Rules: rules }))
    .sort((a, b) => compareNames(a.Place, b.Place));
  return Claims.length === 0 ? {} : { Claims };
}

/** Names the claimed places whose requests a route of `spec` would get. */
export function closedWarnings(
  tx: ReadTx,
  claims: readonly RouteClaim[],
  spec?: ServiceSpec,
): readonly string[] {
  const own = spec && routedPlacesOf(spec);
  const isRouted = (place: string): boolean =>
    own ? own.includes(place) : ownerOf(tx, place) !== undefined;
  return claims
    .filter(({ place }) => !own?.includes(place) && waysTo(place).some(isRouted))
    .map(({ place }) => {
      const drop = sh`skep http claim rm ${place}`;
      return `${place} stays closed, because a protected service had it. To open it: \`${drop}\``;
    });
}
