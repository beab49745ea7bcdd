/** Turns a site's order into the settings that HAProxy keeps with each of its routes. */
import type { HttpRoute } from "../../../shared/features/sites/route.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { RouteSettings } from "./haproxy/route-entry.ts";

export function routeSettingsOf(_site: SiteOrder, _route: HttpRoute): RouteSettings {
  return {};
}
