/** Decides what the page says about a route and its certificate. */

import type { CertificateStatus } from "../../../shared/features/sites/certificate-report.ts";
import type { RouteReport } from "../../../shared/features/sites/http-report.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import type { Tone } from "../../service-state.ts";
import { byTrouble } from "../trouble-first.ts";

export interface SiteRow {
  readonly route: RouteReport;
  /** The host, with the path unless that is `/`. */
  readonly place: string;
  readonly state: { readonly word: string; readonly tone: Tone };
  readonly problems: readonly string[];
}

/** Returns the routes that match the search. Those with a problem come first. */
export function siteRows(routes: readonly RouteReport[], search: string): readonly SiteRow[] {
  const text = search.trim().toLowerCase();
  return routes
    .map(rowOf)
    .filter(({ place, route }) =>
      [place, route.Service].some((x) => x.toLowerCase().includes(text)),
    )
    .sort((a, b) => byTrouble(a.state, b.state));
}

function rowOf(route: RouteReport): SiteRow {
  const { Host, Path, Problem, Certificate } = route;
  const problems = [Problem, Certificate?.Problem ?? ""].filter((problem) => problem !== "");
  return { route, place: Path === "/" ? Host : Host + Path, state: stateOf(route), problems };
}

function stateOf({ Problem, Certificate, RedirectTo }: RouteReport): SiteRow["state"] {
  if (Problem !== "") return { word: "Not answering", tone: "critical" };
  if (Certificate?.State === "failed") return { word: "No certificate", tone: "critical" };
  if (Certificate?.State === "expired") return { word: "Expired", tone: "critical" };
  if (Certificate?.State === "waiting") return { word: "No certificate yet", tone: "warning" };
  const word = RedirectTo === undefined ? "Serving" : "Redirecting";
  return { word, tone: Certificate?.Problem ? "warning" : "good" };
}

export function certificateText(status: CertificateStatus, now: Instant): string {
  if (status.NotAfter === undefined) return status.State === "failed" ? "None" : "On its way";
  const leftMs = Date.parse(status.NotAfter) - now;
  return leftMs > 0
    ? `Expires in ${formatDuration(leftMs)}`
    : `Expired ${formatDuration(-leftMs)} ago`;
}

export function issuerText({ Source, Secret, Issuer }: CertificateStatus): string {
  if (Source === "secret") return `secret ${Secret}`;
  return Source === "local" ? "the cluster's local CA" : (Issuer ?? "");
}
