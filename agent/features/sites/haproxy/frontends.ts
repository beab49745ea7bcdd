/** Writes the frontends of ports 443 and 80. Each concern's rules come from a file of their own. */

import { UNKNOWN } from "../wanted.ts";
import { CHALLENGE } from "./challenge.ts";
import { CERTIFICATE_LIST } from "./commands.ts";
import type { Frame } from "./configuration.ts";
import { ENTRY_RULES, PATH_RULES } from "./entry-rules.ts";
import { COUNT_FAILURES } from "./failures.ts";
import { HEALTH } from "./health.ts";
import { FIND_ROUTE, HAS_OWN_ROUTE, HAS_SETTINGS, ROUTE_BACKEND } from "./route-entry.ts";
import { SET_STICKY_COOKIE } from "./sticky.ts";
import {
  divert,
  HANDOVER_SOCKET,
  HOST,
  HOSTED,
  NOT_FOUND,
  quoted,
  SET_HOST,
  SETTING,
  setting,
} from "./terms.ts";
import { CAME_BY_HTTP, CAME_BY_HTTPS, EXPECT_PROXY, FIND_PROXY, FIND_VISITOR } from "./visitor.ts";

export const BUCKETS_A_BACKEND = 16;

function bindOf({ addresses }: Frame, port: number): string {
  return `bind ${addresses.map((address) => `${address}:${port}`).join(",")} v6only`;
}

const TO_HTTPS = `http-request redirect code 308 location https://%[${HOST}]%[pathq]`;

const FIRST_RULES = `log ring@access local0
  option dontlognull
  log-format "%ci %b %s %ST %B %Ta %HM %[var(txn.host),url_enc] %[var(txn.path)]"
  ${EXPECT_PROXY}
  http-request set-log-level silent
  ${SET_HOST}
  http-request set-var(txn.path) path
  http-request set-var(txn.start) date(0,ms)`;

/**
 * Even a rule that does not apply costs time, so a request that needs none skips them all. The host
 * is looked up after the route, because it stops being plain before it gets a protected route. The
 * edge's own paths begin with a dot.
 */
const SKIP_IF_PLAIN = `http-request allow if ${HAS_OWN_ROUTE} !${HAS_SETTINGS} { ${HOST},map_str(hosts.map) -m str ${HOSTED.plain} } !{ var(txn.path) -m beg /. } !{ fc_rcvd_proxy } !{ stopping }
  http-request unset-var(txn.route)`;

const EDGE_RULES = `${HEALTH}
  http-request set-log-level info if { ${setting(SETTING.accessLog)} -m found }
  ${FIND_PROXY}
  ${CHALLENGE}`;

const SITE_RULES = `# The maps and servers of a process that is stopping can't be changed, so its last requests move on as they came.
  ${divert("successor", "{ stopping }")}
  ${FIND_VISITOR}
  ${FIND_ROUTE}
  ${TO_HTTPS} if ${CAME_BY_HTTP} { var(txn.route) -m found }
  http-response set-var(txn.bucket) date(0,ms),sub(txn.start),map_int_int(buckets.map)
  http-response track-sc0 be_id,mul(${BUCKETS_A_BACKEND}),add(txn.bucket) table responses
  ${COUNT_FAILURES}
  http-response allow unless ${HAS_SETTINGS}
  ${ENTRY_RULES}
  ${PATH_RULES}
  ${SET_STICKY_COOKIE}
  use_backend %[${ROUTE_BACKEND}]
  default_backend ${UNKNOWN}`;

export function httpsFrontend(frame: Frame): string {
  const { user, jail, ports, openPorts } = frame;
  const tls = `ssl crt-list ${CERTIFICATE_LIST} alpn h2,http/1.1`;
  // Without the port, an unused socket keeps the list of certificates known to HAProxy.
  const listener = openPorts.includes(ports.https)
    ? bindOf(frame, ports.https)
    : `bind ${quoted(`${jail}/unused.sock`)} mode 600`;
  return `frontend https
  ${listener} ${tls}
  bind ${quoted(`${jail}/${HANDOVER_SOCKET}`)} mode 600 uid ${user.uid} accept-proxy
  ${FIRST_RULES}
  ${SKIP_IF_PLAIN}
  ${EDGE_RULES}
  ${SITE_RULES}
`;
}

/** Serves a site only to a visitor who has come to a trusted proxy by HTTPS. */
export function httpFrontend(frame: Frame): string {
  return `frontend http
  ${bindOf(frame, frame.ports.http)}
  ${FIRST_RULES}
  ${EDGE_RULES}
  http-request set-var(txn.secure) bool(1) if ${CAME_BY_HTTPS}
  http-request set-log-level silent unless { var(txn.secure) -m found }
  ${NOT_FOUND} unless routed
  ${TO_HTTPS} unless { var(txn.secure) -m found }
  ${SITE_RULES}
`;
}
