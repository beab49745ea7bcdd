/**
 * Keeps a limited caller's new routes off the hosts of other stacks. A browser sends a host's
 * password and cookies to each of its paths, whichever service gets them.
 */

import type { Service } from "../../../../shared/domain/objects.ts";
import {
  HTTP_LABEL,
  placesOf,
  REDIRECT_LABEL,
  redirectsOf,
} from "../../../../shared/features/sites/labels.ts";
import { waysTo, withWildcard } from "../../../../shared/features/sites/route-text.ts";
import { show } from "../../../../shared/util/document.ts";
import { specsInEffect } from "../needs/entry.ts";
import { labelField } from "../needs/labels.ts";
import { owns, refuseLacking } from "../needs/lacking.ts";
import { grantsFor } from "../rights.ts";
import type { Guard } from "./guard.ts";

const hostOf = (place: string): string => place.replace(/\/.*/, "");

export function checkHosts(
  { tx, rights, originals }: Guard,
  { spec, owner }: Pick<Service, "spec" | "owner">,
): void {
  if (placesOf(spec).length === 0) return;
  const stack = rights.owners.get(owner ?? "");
  const services = [...originals.values()];
  // The feature `sites` decides about a place that a service has already.
  const served = new Set(services.flatMap((service) => placesOf(service.spec)));
  const foreign = services
    .filter((service) => !owns(rights, service.owner))
    .flatMap((service) => specsInEffect(tx, service).flatMap(placesOf));
  for (const place of placesOf(spec).filter((one) => !served.has(one))) {
    const present = waysTo(place).find((one) => served.has(one) || foreign.includes(one));
    if (present !== undefined && !foreign.includes(present)) continue;
    const host = hostOf(place);
    const isGranted = (one: string): boolean =>
      !one.startsWith("*") && grantsFor(rights, owner).includes(`host=${one}`);
    // A wildcard gets the paths that a host without a route for `/` leaves.
    const isShared = foreign
      .map(hostOf)
      .some((its) =>
        [host, withWildcard(host)].includes(its)
          ? !isGranted(host)
          : withWildcard(its) === host && !served.has(its) && !isGranted(its),
      );
    const grant = host.startsWith("*") ? undefined : `host=${host}`;
    const label = redirectsOf(spec).some((one) => one.host === place) ? REDIRECT_LABEL : HTTP_LABEL;
    const need = { field: labelField(label.name), value: show(place), grant, stack };
    if (isShared)
      refuseLacking(rights, [need], "another stack serves that host, whose visitors would reach ");
  }
}
