/** Writes the rules that find out who the visitor is, also behind proxies, and tell the task. */
import { LOCAL_CHECK_ADDRESS } from "../../../../shared/features/sites/route.ts";
import { ADDRESS_HEADERS, FORWARDED_FOR } from "../../../../shared/features/sites/trust.ts";
import { rules, SETTING, setting } from "./terms.ts";

/** The values of the map `trust`, whose keys are networks. */
export const SPEAKS = { headers: "headers", proxyProtocol: "proxy-protocol" } as const;

/** A longer chain of trusted proxies makes the farthest of these the visitor. */
const MAX_PROXIES = 4;

export const IS_PROXIED = "{ var(txn.proxied) -m found }";
/** The first value is the one that the visitor's own connection had. */
const SCHEME = "req.hdr(x-forwarded-proto,1)";

/** After a PROXY header, `src` is the address that the header names. */
export const EXPECT_PROXY: string = `tcp-request connection expect-proxy layer4 if { src,map_ip(trust.map) -m str ${SPEAKS.proxyProtocol} } !{ dst ${LOCAL_CHECK_ADDRESS} }`;
export const FIND_PROXY =
  "http-request set-var(txn.proxied) bool(1) if { src,map_ip(trust.map) -m found }";

/** A balancer that ends TLS and sends no header names the visitor's port in its PROXY header. */
export const CAME_BY_HTTPS: string = `${IS_PROXIED} { ${SCHEME} -m str -i https wss } || { fc_rcvd_proxy } { dst_port 443 }`;
export const CAME_BY_HTTP: string = `${IS_PROXIED} { ${SCHEME} -m str -i http ws }`;

const OTHER_HEADERS = ADDRESS_HEADERS.filter((name) => name !== FORWARDED_FOR);
export const HAS_OTHER_HEADER = "{ var(txn.header) -m found }";

/** The operator's header stands in for X-Forwarded-For. The ACL leaves its value in `txn.named`. */
const READ_OTHER_HEADER = rules(
  ...OTHER_HEADERS.map(
    (name) =>
      `acl named req.fhdr(${name},-1),set-var(txn.named),regsub(^.*,${name}),strcmp(txn.header) eq 0`,
  ),
  `http-request del-header x-forwarded-for if { ${setting(SETTING.header)},set-var(txn.header) -m found }`,
  `http-request add-header x-forwarded-for %[var(txn.named)] if ${HAS_OTHER_HEADER} named`,
);

/** Nobody but a trusted proxy may send the operator's header to a task. */
export const DROP_OTHER_HEADER: string = rules(
  ...OTHER_HEADERS.map(
    (name) =>
      `http-request del-header ${name} if { var(txn.header) -m str ${name} } !${IS_PROXIED}`,
  ),
);

const hop = (fromEnd: number): string => `req.hdr_ip(x-forwarded-for,-${fromEnd})`;
const PASSES = Array.from(
  { length: MAX_PROXIES - 1 },
  (_, at) => `{ ${hop(at + 1)},set-var(txn.farthest),map_ip(trust.map) -m found }`,
);

/**
 * Each proxy appends its peer, so the walk starts at the end. It stops at the first address that is
 * not trusted or not valid, because the visitor may have written all before that.
 */
const WALK = rules(
  `http-request set-var(txn.farthest) ${hop(MAX_PROXIES)} if ${IS_PROXIED} ${PASSES.join(" ")}`,
  "http-request set-src var(txn.farthest)",
);

/** After these rules, `src` is the visitor's address for this request alone. */
export const FIND_VISITOR: string = rules(
  READ_OTHER_HEADER,
  WALK,
  "# A proxy that listens on IPv6 may write an IPv4 address in that form.",
  "http-request set-src src,field(-1,:) if { src,hex -m beg 00000000000000000000FFFF }",
);

export const NAME_VISITOR: string = rules(
  "http-request del-header x-forwarded -m beg",
  "# Some servers read an underscore as a dash.",
  "http-request del-header x_forwarded -m beg",
  "http-request del-header x-real-ip",
  "# This option adds its header after all rules.",
  "option forwardfor",
  "http-request add-header x-forwarded-proto https",
  "http-request set-header forwarded for=%[src];proto=https",
  `http-request set-header forwarded 'for="[%[src]]";proto=https' if { src,hex -m len 32 }`,
);
