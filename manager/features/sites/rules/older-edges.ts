/** Closes the protected sites on an edge whose Skep knows no rules. */
import { ROOT_PATH } from "../../../../shared/features/sites/route.ts";
import { sharedHostsOf } from "../../../../shared/features/sites/shared-hosts.ts";
import type { SiteOrder } from "../../../../shared/features/sites/sites-topic.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";

/**
 * Such an edge skips a protected site's row, and would give its requests to a wildcard or a shorter
 * path. So it gets the site's hosts, and all that the site shares, as a service without tasks.
 */
export function forOlderEdge(sites: readonly SiteOrder[]): readonly SiteOrder[] {
  const open = sites.filter(({ rules }) => rules === undefined);
  if (open.length === sites.length) return sites;
  const guarded = sites.flatMap(({ rules, routes }) =>
    rules ? routes.map(({ host }) => host) : [],
  );
  const closed = new Set([...guarded, ...sharedHostsOf(sites)]);
  const isOpen = ({ host }: Pick<SiteOrder["routes"][number], "host">): boolean =>
    !closed.has(host);
  const rest = open.map((site) => {
    if ([...site.routes, ...site.redirects].every(isOpen)) return site;
    return {
      ...site,
      routes: site.routes.filter(isOpen),
      redirects: site.redirects.filter(isOpen),
    };
  });
  const standIn: SiteOrder = {
    kind: "site",
    id: "protected-sites" as ServiceId,
    name: "protected-sites",
    routes: [...closed].map((host) => ({ host, path: ROOT_PATH, port: 80, protocol: "http" })),
    redirects: [],
    wakes: false,
    holds: false,
  };
  return [...rest, standIn];
}
