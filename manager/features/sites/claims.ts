/**
 * Gives each place, which is a host and a path, one owner.
 *
 * A request that claims another service's place is refused. Two specs can still name one place,
 * because a failed update goes back by itself, and because a stored label may be unchecked. The
 * service whose claim was accepted (`Service.httpPlaces`) keeps the place then.
 */

import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  HTTP_LABEL,
  placesOf,
  REDIRECT_LABEL,
  redirectsOf,
} from "../../../shared/features/sites/labels.ts";
import { refuse } from "../../../shared/util/document.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ServiceWrite } from "../../api/feature.ts";
import { fieldOf } from "../../control/respell-labels.ts";
import { shown, type Viewer } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";

type Lookup = Pick<ReadTx, "by">;

/** A held update has given up its old places, so it serves them only until another claims them. */
function rankOf(service: Service, place: string): number {
  if (!placesOf(service.spec).includes(place)) return 2;
  return service.httpPlaces?.includes(place) === true ? 0 : 1;
}

export function ownerOf(tx: Lookup, place: string): Service | undefined {
  const claimants = tx.by("service", "httpPlace", place);
  if (claimants.length < 2) return claimants[0];
  return claimants.toSorted(
    (a, b) => rankOf(a, place) - rankOf(b, place) || a.meta.createdMs - b.meta.createdMs,
  )[0];
}

function rivalOf(tx: Lookup, place: string, self: Service | undefined): Service | undefined {
  return tx
    .by("service", "httpPlace", place)
    .find((other) => other.id !== self?.id && placesOf(other.spec).includes(place));
}

/** Refuses a new claim of another service's place, and returns warnings about the old ones. */
export function checkClaims(
  tx: Lookup & Viewer,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  const before = new Set(placesOf(stored?.spec ?? {}));
  const warnings: string[] = [];
  for (const place of placesOf(spec)) {
    const other = before.has(place) ? ownerOf(tx, place) : rivalOf(tx, place, stored);
    if (other === undefined || other.id === stored?.id) continue;
    const taken = `${place} belongs to the service ${shown(tx, "service", other.spec.Name)}`;
    if (before.has(place)) warnings.push(`${taken}, so this service gets none of its requests`);
    else {
      const isRedirect = redirectsOf(spec).some(({ host }) => host === place);
      const field = fieldOf((isRedirect ? REDIRECT_LABEL : HTTP_LABEL).name);
      const expected = "expected another host or path, or remove it from that service first";
      refuse(field, `${taken}: ${expected}`, "ALREADY_EXISTS");
    }
  }
  checkRedirectLoops(tx, spec, stored);
  return warnings;
}

/** A browser gives up after about this many redirects anyway. */
const MAX_HOPS = 20;

function checkRedirectLoops(tx: Lookup, spec: ServiceSpec, stored: Service | undefined): void {
  const own = redirectsOf(spec);
  if (isSame(own, redirectsOf(stored?.spec ?? {}))) return;
  const targetOf = (host: string): string | undefined =>
    [...own, ...redirectsOf(rivalOf(tx, host, stored)?.spec ?? {})].find((one) => one.host === host)
      ?.to;
  for (const { host, to } of own) {
    let next: string | undefined = to;
    for (let hops = 0; next !== undefined && next !== host && hops < MAX_HOPS; hops++) {
      next = targetOf(next);
    }
    if (next !== host) continue;
    const expected = "expected a target that answers";
    refuse(fieldOf(REDIRECT_LABEL.name), `${to} redirects back to ${host}: ${expected}`);
  }
}

/** Records the places that `checkClaims` has accepted. */
export function grantPlaces(tx: ReadTx, { service, stored }: ServiceWrite): Service {
  const { httpPlaces, ...rest } = service;
  const before = new Set(placesOf(stored?.spec ?? {}));
  const granted = placesOf(service.spec).filter(
    (place) => !before.has(place) || ownerOf(tx, place)?.id === service.id,
  );
  if (granted.length === 0) return httpPlaces === undefined ? service : rest;
  return { ...rest, httpPlaces: granted };
}
