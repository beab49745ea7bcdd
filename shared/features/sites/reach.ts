/** The causes in an edge's evidence about a site. A result's `about` has the tasks concerned. */

/** The application itself fails, and the edge's own request has confirmed it. */
const APPLICATION_FAILURES = ["all-errors", "all-waiting"] as const;
/** Nearly all requests must have failed for this long. */
export const OUTAGE_MS = 60_000;
/** Visitors get no answer from the application, or only errors. The worst comes first. */
export const SITE_FAILURES = [
  "no-task",
  "no-connection",
  "frozen",
  "broken",
  "unanswered",
  ...APPLICATION_FAILURES,
] as const;
/** The site works, or the edge cannot tell that it does not. */
export const SITE_NOTICES = [
  "maintenance",
  "busy",
  "bypassed",
  "bad-gateway",
  "errors",
  "abandoned",
] as const;

export type SiteCause = (typeof SITE_FAILURES)[number] | (typeof SITE_NOTICES)[number];

export function isOfApplication(cause: string | undefined): boolean {
  return APPLICATION_FAILURES.some((one) => one === cause);
}

export const SITE_CAUSE_TEXTS: Readonly<Record<SiteCause, string>> = {
  "no-task": "the edge has no task to send requests to, and answers with 503",
  "no-connection": "connections to the tasks are refused or time out",
  frozen: "a task accepts connections, but never reads from them",
  broken: "a task gives no valid answer to any request, so visitors get 502 or 504",
  unanswered: "one task answers no request before its visitors give up, while other tasks do",
  "all-errors": "the application answers nearly all requests with a status of 500 or above",
  "all-waiting": "the application takes requests, and answers nearly none of them",
  maintenance: "the application is in maintenance: it answers with 503 and Retry-After",
  busy: "a task is busy or hangs, so its visitors wait",
  bypassed: "a task accepts no connections, so it gets no requests",
  "bad-gateway": "some requests get no valid answer from their task, so visitors get 502 or 504",
  errors: "the application answers requests with a status of 500 or above",
  abandoned: "visitors give up before the application answers",
};

/** This cause is about the edge itself, which gives it for all of its sites. It makes a notice. */
export const CLOSED_FIREWALL = {
  cause: "firewall",
  detail: "the firewall seems to block port 443, and no request arrives",
} as const;
