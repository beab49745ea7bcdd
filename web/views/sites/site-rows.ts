/** Decides what the page says about a route and its certificate. */

import type { CertificateStatus } from "../../../shared/features/sites/certificate-report.ts";
import type { RouteReport } from "../../../shared/features/sites/http-report.ts";
import type { TrustReport } from "../../../shared/features/sites/trust.ts";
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

const MAX_SHOWN_NETWORKS = 3;

function networksText(networks: readonly string[]): string {
  const more = networks.length - MAX_SHOWN_NETWORKS;
  return networks.slice(0, MAX_SHOWN_NETWORKS).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

const RULE_TEXTS: Readonly<Record<string, (value: string) => string>> = {
  allow: (value) => `Only from ${networksText(value.split(","))}`,
  auth: (value) => `Password from the ${value.replace(":", " ")}`,
  except: (value) => `No password from ${networksText(value.split(","))}`,
  cookie: () => "A cookie proves the password",
  origins: (value) => `No password for preflights of ${value.replaceAll(",", ", ")}`,
  rate: (value) => `At most ${value.replace("/", " requests in ")} for each visitor`,
  sticky: () => "A visitor stays with one task",
  strip: () => "The task gets the path without this prefix",
  wait: (value) => `A request waits up to ${value} for a task`,
};

export function ruleTexts({ Rules = {} }: RouteReport): readonly string[] {
  return Object.entries(Rules).map(
    ([name, value]) => RULE_TEXTS[name]?.(value) ?? `${name}=${value}`,
  );
}

export function edgesText(trust: TrustReport | undefined): string {
  const text = "The nodes that take requests on ports 80 and 443";
  return trust === undefined ? text : `${text}, behind proxies at ${networksText(trust.Networks)}`;
}
