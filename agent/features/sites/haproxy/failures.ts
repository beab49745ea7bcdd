/**
 * Counts each task's own errors. HAProxy's count of a server's 5xx includes the answers of an
 * application in maintenance, and a backend's includes those that HAProxy has made itself.
 */

export const COUNT_FAILURES =
  "http-response track-sc2 srv_name table failures if { status ge 500 } !{ status 503 } || { status 503 } !{ res.hdr(retry-after) -m found }";

export const FAILURES_TABLE = `backend failures
  stick-table type string len 128 size 100k expire 1h store conn_cnt`;

/** Reads `show table failures`, by server. For 0.7.0: its process has no such table until a reload. */
export function readFailures(answer: string): ReadonlyMap<string, number> {
  const rows = [...answer.matchAll(/ key=(\S+) .* conn_cnt=(\d+)/g)];
  return new Map(rows.map(([, server = "", count]) => [server, Number(count)]));
}
