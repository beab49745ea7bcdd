/** Turns a site's order into the settings that HAProxy keeps with each of its routes. */
import { type HttpRoute, ROOT_PATH } from "../../../shared/features/sites/route.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { RouteSettings } from "./haproxy/route-entry.ts";
import { tagOf } from "./plan-pins.ts";
import { exceptListOf } from "./rule-maps.ts";

export function routeSettingsOf(site: SiteOrder, route: HttpRoute): RouteSettings {
  const { allow, users, rate, except, origins, cookies } = site.rules ?? {};
  return {
    allow: allow && site.id,
    auth: users && site.id,
    rate: rate && `${site.id}/${rate.requests}/${rate.periodMs}`,
    sticky: site.sticky && tagOf(site.id),
    strip: site.strips && route.path !== ROOT_PATH ? route.path : undefined,
    except: except && exceptListOf(site.id),
    origins: origins && site.id,
    salt: cookies?.salt,
  };
}
