/** Links to the sites that the edges serve. */
import type { JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { parseRoutes, placeOf } from "../../../shared/features/sites/route-text.ts";

/** Returns the hosts and paths in the service's label, except those for gRPC's clients. */
export function placesOf({ labels }: LiveService): readonly string[] {
  const routes = parseRoutes(labels["skep.http"] ?? "") ?? [];
  return routes.filter(({ protocol }) => protocol === "http").map(placeOf);
}

/** A wildcard is no address, so it gets no link. */
export function SiteLink({ place }: { readonly place: string }): JSX.Element {
  if (place.startsWith("*")) return <span>{place}</span>;
  return (
    <a href={`https://${place}`} target="_blank" rel="noreferrer">
      {place}
    </a>
  );
}
