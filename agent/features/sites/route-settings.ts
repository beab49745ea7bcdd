/** Turns a site's order into the settings that HAProxy keeps with each of its routes. */
import { type HttpRoute, ROOT_PATH } from "../../../shared/features/sites/route.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { RouteSettings } from "./haproxy/route-entry.ts";
import { tagOf } from "./plan-pins.ts";

export function routeSettingsOf(site: SiteOrder, route: HttpRoute): RouteSettings {
  return {
    sticky: site.sticky && tagOf(site.id),
    strip: site.strips && route.path !== ROOT_PATH ? route.path : undefined,
  };
}
