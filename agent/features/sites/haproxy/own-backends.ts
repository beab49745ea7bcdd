/** Writes the backends that serve no site. */

import { REDIRECT, UNKNOWN } from "../wanted.ts";
import type { Frame } from "./configuration.ts";
import { VISITORS_TABLE } from "./entry-rules.ts";
import { FAILURES_TABLE } from "./failures.ts";
import { healthBackend } from "./health.ts";
import { HANDOVER_SOCKET, HOST, NOT_FOUND, WILDCARD } from "./terms.ts";

export function ownBackends(frame: Frame): string {
  const target = (host: string): string =>
    `http-request set-var(txn.target) ${host},map_str(redirects.map)`;
  return `backend ${UNKNOWN}
  ${NOT_FOUND}

backend ${REDIRECT}
  ${target(WILDCARD)}
  ${target(HOST)}
  http-request redirect code 308 location https://%[var(txn.target)]%[pathq]

backend successor
  server next unix@/${HANDOVER_SOCKET} send-proxy-v2 proto h2 ws h1

backend responses
  stick-table type integer size 1m store conn_cnt

${FAILURES_TABLE}

${VISITORS_TABLE}
${healthBackend(frame)}
`;
}
