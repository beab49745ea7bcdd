/** Finds the hosts on which a path decides whether a request meets a site's rules. */
import type { HostName } from "./host-name.ts";
import { ROOT_PATH } from "./route.ts";
import type { SiteOrder } from "./sites-topic.ts";

/**
 * Returns the hosts that a protected site shares with another site. A host without a route for `/`
 * also has the sites of the wildcard over it.
 */
export function sharedHostsOf(sites: readonly SiteOrder[]): ReadonlySet<HostName> {
  const shared = new Set<HostName>();
  if (sites.every(({ rules }) => rules === undefined)) return shared;
  const routes = sites.flatMap((site) =>
    site.routes.map(({ host, path }) => ({ host, path, site })),
  );
  const byHost = Map.groupBy(routes, ({ host }) => host);
  for (const [host, own] of byHost) {
    const wildcard = host.replace(/^[^.]+/, "*") as HostName;
    const hasRoot = own.some(({ path }) => path === ROOT_PATH);
    const all = hasRoot ? own : [...own, ...(byHost.get(wildcard) ?? [])];
    const isProtected = all.some(({ site }) => site.rules !== undefined);
    if (isProtected && all.some(({ site }) => site !== all[0]?.site)) shared.add(host);
  }
  return shared;
}
