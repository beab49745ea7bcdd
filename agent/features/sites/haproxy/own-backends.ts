/** Writes the backends that serve no site. */
import { REDIRECT } from "../wanted.ts";
import { HANDOVER_SOCKET, HOST, NOT_FOUND, WILDCARD } from "./terms.ts";

export function ownBackends(): string {
  const target = (host: string): string =>
    `http-request set-var(txn.target) ${host},map_str(redirects.map)`;
  return `backend unknown
  # HAProxy knows only the maps that a rule names. skepd keeps each backend's owner in this one.
  http-request set-var(txn.owner) be_name,map_str(backends.map)
  http-request set-var(txn.routed) ${HOST},map_str(hosts.map)
  ${NOT_FOUND}

backend ${REDIRECT}
  ${target(WILDCARD)}
  ${target(HOST)}
  http-request redirect code 308 location https://%[var(txn.target)]%[pathq]

backend successor
  server next unix@/${HANDOVER_SOCKET} send-proxy-v2 proto h2 ws h1

backend responses
  stick-table type integer size 1m store conn_cnt
`;
}
