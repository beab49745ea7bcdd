/** Finds what protected a route or a port before a request, whichever service had it. */

import { type LimitedPorts, numberOf } from "../../shared/domain/network/limited-ports.ts";
import { mappingOf } from "../../shared/domain/network/port-bindings.ts";
import type { PortClaim, RouteClaim, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ClientChange } from "../judge/change.ts";
import type { Change, ReadTx } from "../store/types.ts";
import {
  claimOf,
  claimsAfter,
  portClaimsOf,
  routedPlacesOf,
  serviceChangesOf,
  stackOf,
  successorKeys,
} from "./next-claims.ts";

export interface Earlier {
  readonly tx: ReadTx;
  /** The services that this request has removed. */
  readonly removed: readonly Service[];
  /** By place. */
  readonly routes: ReadonlyMap<string, RouteClaim>;
  /** By each of their `successorKeys`. */
  readonly ports: ReadonlyMap<string, PortClaim>;
}

const earlierByChange: WeakMap<ClientChange, Earlier> = new WeakMap();

export function earlierOf(change: ClientChange): Earlier {
  return cached(earlierByChange, change, () => earlierIn(change.before, change.written));
}

/** @param tx has none of the request's specs yet */
export function earlierIn(tx: ReadTx, written: readonly Change[]): Earlier {
  const removals = serviceChangesOf(written).filter(({ after }) => after === undefined);
  const removed = removals.flatMap(({ before }) => before ?? []);
  const claims = claimsAfter(tx, removals);
  const routes = [
    ...claims.routes,
    ...removed.flatMap((one) => routedPlacesOf(one.spec).map((place) => claimOf(one, place))),
  ];
  return {
    tx,
    removed,
    routes: new Map(routes.map((claim) => [claim.place, claim])),
    ports: byKey(claims.ports),
  };
}

function byKey(claims: readonly PortClaim[]): ReadonlyMap<string, PortClaim> {
  return new Map(claims.flatMap((claim) => successorKeys(claim).map((key) => [key, claim])));
}

/** Lists the rules of the service that has the place, or else of the last one that had it. */
export function earlierRules({ tx, routes }: Earlier, place: string): readonly string[] {
  const owner = tx
    .by("service", "httpPlace", place)
    .find(({ spec }) => routedPlacesOf(spec).includes(place));
  return (owner ? claimOf(owner, place) : routes.get(place))?.rules ?? [];
}

const portsBySpec: WeakMap<ServiceSpec, ReadonlyMap<string, PortClaim>> = new WeakMap();

/** Gives the ports that `before` lacks the addresses of a claim, or of another service of the stack. */
export function claimedPorts(
  { tx, ports }: Earlier,
  spec: ServiceSpec,
  before: ServiceSpec,
): LimitedPorts {
  const known = new Set((before.EndpointSpec?.Ports ?? []).map(mappingOf));
  const added = (spec.EndpointSpec?.Ports ?? []).map(mappingOf).filter((one) => !known.has(one));
  const of = { service: spec.Name ?? "", stack: stackOf(spec) };
  return new Map(
    added.flatMap((mapping) => {
      const others = tx
        .by("service", "port", numberOf(mapping) ?? "")
        .map((one) => cached(portsBySpec, one.spec, () => byKey(portClaimsOf(one.spec))));
      const keys = successorKeys({ ...of, mapping });
      const [claim] = [...others, ports].flatMap((some) =>
        keys.flatMap((key) => some.get(key) ?? []),
      );
      return claim === undefined ? [] : [[mapping, claim.addresses]];
    }),
  );
}
