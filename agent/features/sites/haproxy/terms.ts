/** Holds the names and expressions that several parts of the configuration use. */

/** This socket lies in the jail. Through it, an old process passes requests to the new one. */
export const HANDOVER_SOCKET = "handover.sock";

/** The keys of the map `settings`. */
export const SETTING = {
  thumbprint: "thumbprint",
  accessLog: "access-log",
  header: "header",
  leaving: "leaving",
} as const;

/** The values of the map `hosts`. */
export const HOSTED = {
  /** A protected site shares the host with another site. */
  shared: "shared",
  /** The host is not shared, and the edge has no trusted proxies and no access log. */
  plain: "plain",
  other: "on",
} as const;

export const SET_HOST = "http-request set-var(txn.host) req.fhdr(host),field(1,:/),rtrim(.),lower";
export const HOST = "var(txn.host)";
export const WILDCARD: string = `${HOST},regsub(^[^.]+,*)`;

/** Joins the lines of a frontend or a backend. */
export const rules = (...lines: readonly string[]): string => lines.join("\n  ");

/** Returns the rule for a page of the edge's own. More headers and a condition may follow it. */
export function answer(status: number, reason: string, sentence: string): string {
  const page = JSON.stringify(`${status} ${reason}\n${sentence}\n`);
  return `http-request return status ${status} content-type text/plain string ${page} hdr cache-control no-store`;
}

/** Returns the rule that sends a request to one of the edge's own backends, past all further rules. */
export const divert = (backend: string, condition: string): string =>
  `http-request allow if ${condition} { str(${backend}),set-var(txn.route) -m found }`;

export const NOT_FOUND: string = answer(404, "Not Found", "No site has this address.");

export const setting = (key: string): string => `str(${key}),map_str(settings.map)`;

/**
 * No rule can compute a cookie's name. So this condition goes through all values, stops at the one
 * that has the variable's text before its first dot, and leaves that value in `txn.seen`.
 */
export const hasCookieOf = (variable: string): string =>
  `{ req.cook(),set-var(txn.seen),field(1,.),strcmp(txn.${variable}) -m int eq 0 }`;

/** Quotes a path of the operator's choice. Nothing is special between single quotes. */
export function quoted(path: string): string {
  return `'${path.replaceAll("'", "'\\''")}'`;
}
