/** Decides which claims a write of services adds, and which it ends. */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { limitedPortsOf, numberOf, targetOf } from "../../shared/domain/network/limited-ports.ts";
import { mappingOf } from "../../shared/domain/network/port-bindings.ts";
import type { Claims, PortClaim, RouteClaim, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { routesOf } from "../../shared/features/sites/labels.ts";
import { placeOf, waysTo } from "../../shared/features/sites/route-text.ts";
import { isPrivateSite, RULE_LABELS } from "../../shared/features/sites/rule-labels.ts";
import type { Change, ReadTx, WriteTx } from "../store/types.ts";
import { claimsIn, storeClaims } from "./claims.ts";

export interface ServiceChange {
  readonly before: Service | undefined;
  readonly after: Service | undefined;
}

/** Of each kind. Previews come and go under ever new names. */
const MAX_CLAIMS = 1_000;
/** A long range must not push out the claims of all other services. */
const MAX_PORTS_A_SERVICE = 100;

export const routedPlacesOf = (spec: ServiceSpec): readonly string[] => routesOf(spec).map(placeOf);

export const stackOf = ({ Labels }: ServiceSpec): string => Labels?.[STACK_LABEL] ?? "";

/** A service that only waits for a step to end counts as removed. */
export function serviceChangesOf(written: readonly Change[]): readonly ServiceChange[] {
  const present = (service: Service | undefined): Service | undefined =>
    service?.hold?.isLeaving ? undefined : service;
  return written.flatMap((change) => {
    if (change.table !== "service") return [];
    const [before, after] = [present(change.before), present(change.after)];
    return before?.spec === after?.spec ? [] : { before, after };
  });
}

/** Runs around every write of a client, so that no way to remove or change a service misses it. */
export function recordClaims<R>(tx: WriteTx, write: (tx: WriteTx) => R): R {
  const result = write(tx);
  storeClaims(tx, claimsAfter(tx, serviceChangesOf(tx.changes())));
  return result;
}

export function claimsAfter(tx: ReadTx, changes: readonly ServiceChange[]): Claims {
  const claims = claimsIn(tx);
  if (changes.length === 0) return claims;
  return {
    routes: withinLimit(tx, routesAfter(claims.routes, changes)),
    ports: portsAfter(claims.ports, changes).slice(-MAX_CLAIMS),
  };
}

export function claimOf({ spec, owner = "" }: Service, place: string): RouteClaim {
  const rules = RULE_LABELS.flatMap((label) => (labelOf(spec, label) ? label.name : []));
  return { place, rules, service: spec.Name ?? "", owner };
}

/** The claim of a protected successor stays, because a failed update gives the place up again. */
function routesAfter(
  stored: readonly RouteClaim[],
  changes: readonly ServiceChange[],
): readonly RouteClaim[] {
  const claims = new Map(stored.map((claim) => [claim.place, claim]));
  for (const { before, after } of changes) {
    if (before === undefined || !isPrivateSite(before.spec)) continue;
    const kept = routedPlacesOf(after?.spec ?? {});
    for (const place of routedPlacesOf(before.spec)) {
      claims.delete(place);
      if (!waysTo(place).some((one) => kept.includes(one)))
        claims.set(place, claimOf(before, place));
    }
  }
  for (const after of changes.flatMap((change) => change.after ?? [])) {
    for (const place of routedPlacesOf(after.spec).filter((one) => claims.has(one))) {
      if (isPrivateSite(after.spec)) claims.set(place, claimOf(after, place));
      else claims.delete(place);
    }
  }
  return [...claims.values()];
}

/** Drops the oldest claims, but none whose requests another route would get. */
function withinLimit(tx: ReadTx, claims: readonly RouteClaim[]): readonly RouteClaim[] {
  const isNeeded = ({ place }: RouteClaim): boolean =>
    waysTo(place).some((one) => tx.by("service", "httpPlace", one).length > 0);
  return claims.filter((claim, at) => at >= claims.length - MAX_CLAIMS || isNeeded(claim));
}

function portsAfter(
  stored: readonly PortClaim[],
  changes: readonly ServiceChange[],
): readonly PortClaim[] {
  const left = changes.flatMap(({ before }) =>
    portClaimsOf(before?.spec ?? {}).slice(0, MAX_PORTS_A_SERVICE),
  );
  if (stored.length + left.length === 0) return stored;
  const published = new Set(
    changes.flatMap(({ after }) => {
      const spec = after?.spec ?? {};
      const of = { service: spec.Name ?? "", stack: stackOf(spec) };
      const mappings = (spec.EndpointSpec?.Ports ?? []).map(mappingOf);
      return mappings.flatMap((mapping) => successorKeys({ ...of, mapping }));
    }),
  );
  return [...stored, ...left].filter(
    (one) => !successorKeys(one).some((key) => published.has(key)),
  );
}

export function portClaimsOf(spec: ServiceSpec): readonly PortClaim[] {
  const of = { service: spec.Name ?? "", stack: stackOf(spec) };
  return [...limitedPortsOf(spec)].map(([mapping, addresses]) => ({ mapping, addresses, ...of }));
}

/**
 * Two ports with a common key are one port at two times: the same target of one service, or the
 * same number in one stack, whose service may have a new name.
 */
export function successorKeys({
  mapping,
  service,
  stack,
}: Omit<PortClaim, "addresses">): readonly string[] {
  const number = numberOf(mapping);
  const ofNumber = number === undefined ? [] : [`number ${number} ${stack || `/${service}`}`];
  return [...ofNumber, `target ${targetOf(mapping)} ${service}`];
}
