/** Guards a site against losing its password, its allow list or its rate limit. */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { type Label, OFF } from "../../shared/domain/labels/service-labels.ts";
import { statedAddresses } from "../../shared/domain/network/limited-ports.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { turnsOff } from "../../shared/domain/specs/protections.ts";
import { portOf } from "../../shared/domain/specs/published-ports.ts";
import { taskPortsOf } from "../../shared/features/sites/labels.ts";
import { ALLOW_LABEL, AUTH_LABEL, RATE_LABEL } from "../../shared/features/sites/rule-labels.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { ALL_SPECS, type ChangeRule, eachService } from "../judge/change.ts";
import { type Earlier, earlierOf, earlierRules } from "./earlier.ts";
import { routedPlacesOf } from "./next-claims.ts";

const NOUNS: ReadonlyMap<Label, string> = new Map<Label, string>([
  [AUTH_LABEL, "password"],
  [ALLOW_LABEL, "allow list"],
  [RATE_LABEL, "rate limit"],
]);
/** An allow list may have hundreds of networks. */
const MAX_QUOTED_LENGTH = 120;

export const SITE_PROTECTION: ChangeRule = {
  id: "site-protection",
  verdict: "asks",
  protects: "a site's password, allow list and rate limit",
  finds: "serve the site without one of these protections that it has or had",
  instead: "give the service that label again, or set it to `off`",
  check: eachService(ALL_SPECS, ({ asked, stored }, change) =>
    lostRules(earlierOf(change), asked, stored),
  ),
};

function lostRules(
  earlier: Earlier,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly Omit<Harm, "name">[] {
  const before = stored?.spec ?? {};
  const places = routedPlacesOf(spec);
  const served = routedPlacesOf(before);
  const taken = places
    .filter((place) => !served.includes(place))
    .map((place) => ({ place, rules: earlierRules(earlier, place) }));
  const ownSites = places.length === 0 && publishesSite(spec, before) ? served : places;
  return [...NOUNS].flatMap(([label, noun]) => {
    if (labelOf(spec, label) !== undefined || turnsOff(spec, label)) return [];
    const { name } = label;
    const own = labelOf(before, label) === undefined ? undefined : before.Labels?.[name];
    const claimed = taken.flatMap(({ place, rules }) => (rules.includes(name) ? place : []));
    const sites = own ? ownSites : claimed;
    if (sites.length === 0) return [];
    const text = `${spec.Name} would serve ${sites.join(", ")} without its ${noun}`;
    const kept = own && own.length <= MAX_QUOTED_LENGTH ? `${name}=${own}` : name;
    const keep = `To keep it, give the service the label ${kept} (in a file, under deploy.labels)`;
    return { text, ahead: `${keep}. To remove that protection, set ${name}=${OFF}` };
  });
}

/** True if a port takes the place of the site's routes, and so shows the same pages to everybody. */
function publishesSite(spec: ServiceSpec, before: ServiceSpec): boolean {
  const routed = taskPortsOf(before);
  return (spec.EndpointSpec?.Ports ?? []).some((port) => {
    const { protocol, targetPort } = portOf(port);
    return protocol === "tcp" && routed.includes(targetPort) && !statedAddresses(spec, port);
  });
}
