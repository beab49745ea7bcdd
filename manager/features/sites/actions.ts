/** The leader's actions behind the routes below /skep/v1/http. */

import type { HttpReport } from "../../../shared/features/sites/http-report.ts";
import { parseRoutes, placeOf, respellRoutes } from "../../../shared/features/sites/route-text.ts";
import { parseTrust } from "../../../shared/features/sites/trust.ts";
import {
  boolean,
  conform,
  list,
  object,
  refuse,
  type Shape,
  show,
  string,
} from "../../../shared/util/document.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { claimsIn, storeClaims } from "../../protections/claims.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import { idleClaims } from "./closed-places.ts";
import { reportHttp } from "./report.ts";
import { trustedNodeWarnings } from "./rules/report.ts";

/** Only the leader has the edges' reports. This action writes nothing. */
export const listRoutes: AnsweringAction<HttpReport> =
  () =>
  (tx, now, { views }) => ({ answer: reportHttp(tx, views, now) });

export const CLAIMED_PLACES: Shape<{ readonly Places?: readonly string[] }> = object({
  Places: list(string),
});

/** Takes a place as a browser shows it, too. */
export function parseClaimedPlace(typed: string): string {
  const clean = respellRoutes(typed);
  const [entry, ...more] = (typeof clean === "string" && parseRoutes(clean)) || [];
  return entry === undefined || more.length > 0 ? typed : placeOf(entry);
}

export const dropClaims: ClusterAction = (document) => {
  const { Places = [] } = conform(document, CLAIMED_PLACES, "");
  if (Places.length === 0) refuse("Places", "nothing: expected a host, or a host and a path");
  const places = Places.map(parseClaimedPlace);
  return (tx) => {
    const idle = idleClaims(tx);
    const unknown = places.find((place) => !idle.some((claim) => claim.place === place));
    if (unknown !== undefined) refuseUnclaimed(unknown);
    const claims = claimsIn(tx);
    storeClaims(tx, {
      ...claims,
      routes: claims.routes.filter(({ place }) => !places.includes(place)),
    });
    return [];
  };
};

export function refuseUnclaimed(place: string): never {
  const expected = "expected a host or path that `skep http claim ls` lists";
  refuse("Places", `${show(place)}: ${expected}`, "NOT_FOUND");
}

const ACCESS_LOG = object({ Enabled: boolean });

export const setAccessLog: ClusterAction = (document) => {
  const { Enabled = refuse("Enabled", "expected true or false") } = conform(
    document,
    ACCESS_LOG,
    "",
  );
  return (tx) => {
    const { httpAccessLog = false, ...cluster } = onlyCluster(tx);
    if (Enabled !== httpAccessLog) {
      tx.update("cluster", Enabled ? { ...cluster, httpAccessLog: true } : cluster);
    }
    return [];
  };
};

const TRUST = object({ Networks: list(string), Header: string, ProxyProtocol: boolean });

/** Replaces the whole setting. */
export const setTrust: ClusterAction = (document) => {
  const { Networks, Header: header, ProxyProtocol: proxyProtocol } = conform(document, TRUST, "");
  const networks = Networks ?? refuse("Networks", "expected a list, which may be empty");
  const trust = parseTrust({ networks, header, proxyProtocol });
  return (tx) => {
    const { httpTrust, ...cluster } = onlyCluster(tx);
    const wanted = trust.networks.length === 0 ? undefined : trust;
    if (!isSame(wanted, httpTrust)) {
      tx.update("cluster", wanted ? { ...cluster, httpTrust: wanted } : cluster);
    }
    const dropped = (httpTrust?.networks ?? []).filter(
      (old) => !trust.networks.some((one) => one === old),
    );
    const lost =
      wanted && dropped.length > 0 ? [`the edges no longer trust ${dropped.join(", ")}`] : [];
    return [...lost, ...trustedNodeWarnings(tx)];
  };
};
