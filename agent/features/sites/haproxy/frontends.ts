/** Writes the frontends of ports 443 and 80. Each concern's rules come from a file of their own. */
import { CHALLENGE } from "./challenge.ts";
import { CERTIFICATE_LIST } from "./commands.ts";
import type { Frame } from "./configuration.ts";
import { FIND_ROUTE, ROUTE_BACKEND } from "./route-entry.ts";
import { STICKY } from "./sticky.ts";
import { IS_STRIPPED, STRIP } from "./strip.ts";
import { HANDOVER_SOCKET, HOST, NOT_FOUND, quoted, SET_HOST, SETTING, setting } from "./terms.ts";
import { VISITOR } from "./visitor.ts";

export const BUCKETS_A_BACKEND = 16;

function bindOf({ addresses }: Frame, port: number): string {
  return `bind ${addresses.map((address) => `${address}:${port}`).join(",")} v6only`;
}

/** Every rule here runs for every request. */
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
  log ring@access local0
  option dontlognull
  log-format "%ci %b %s %ST %B %Ta %HM %[var(txn.host),url_enc] %[var(txn.path)]"
  http-request set-log-level silent unless { ${setting(SETTING.accessLog)} -m found }
  ${SET_HOST}
  http-request set-var(txn.path) path
  http-request set-var(txn.start) date(0,ms)
  ${VISITOR}
  ${CHALLENGE}
  ${FIND_ROUTE}
  ${STICKY}
  ${STRIP}
  http-response set-var(txn.bucket) date(0,ms),sub(txn.start),map_int_int(buckets.map)
  http-response track-sc0 be_id,mul(${BUCKETS_A_BACKEND}),add(txn.bucket) table responses
  # The servers of a process that is stopping can't be changed, so its last requests move on.
  use_backend successor if { stopping } !${IS_STRIPPED}
  use_backend %[${ROUTE_BACKEND}]
  default_backend unknown
`;
}

export function httpFrontend(frame: Frame): string {
  return `frontend http
  ${bindOf(frame, frame.ports.http)}
  ${SET_HOST}
  ${CHALLENGE}
  ${NOT_FOUND} unless routed
  http-request redirect code 308 location https://%[${HOST}]%[pathq]
`;
}
