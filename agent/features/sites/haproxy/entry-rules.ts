/**
 * Writes the rules that refuse visitors. They run in the frontend, so a refused request reaches no
 * backend: it wakes no service, and counts for no scaling. A lookup that fails refuses the request.
 */
import { MAX_PERIOD_MS } from "../../../../shared/features/sites/rule-labels.ts";
import { HAS_EXCEPTIONS, HAS_SETTINGS, ROUTE_BACKEND, readSetting } from "./route-entry.ts";
import { answer, HOST, HOSTED, hasCookieOf, rules, WILDCARD } from "./terms.ts";
import { IS_PROXIED } from "./visitor.ts";

/** In the map `places`, this value stands for a site without rules. */
export const OPEN = "-";

const IS_SHARED = `{ var(txn.hosted) -m str ${HOSTED.shared} }`;
const PLACE = "concat(,txn.plain,/),map_beg(places.map)";
const UNCLEAR = answer(400, "Bad Request", "This path can be read in several ways.");

const SKIP_IF_OPEN = rules(
  `http-request set-var(txn.hosted) ${HOST},map_str(hosts.map)`,
  `http-request set-var(txn.hosted) ${WILDCARD},map_str(hosts.map) unless { var(txn.hosted) -m found }`,
  `http-request allow unless ${HAS_SETTINGS} || ${IS_SHARED}`,
);

/**
 * An application may read `//admin`, `/%61dmin`, `/ADMIN`, `/admin;x` and `/x/../admin` as `/admin`.
 * So the path is made as plain as any server would make it, and must then still belong to the same
 * site or to an open one. The task gets the path as it came. These rules come last, because a host
 * that is not shared skips all that follows the first.
 */
export const PATH_RULES: string = rules(
  `http-request allow unless ${IS_SHARED}`,
  "http-request set-var(txn.plain) var(txn.path),url_dec",
  `${UNCLEAR} if !{ var(txn.plain) -m found } || { var(txn.path) -m sub %00 %2500 }`,
  "http-request set-var(txn.plain) var(txn.plain),url_dec",
  String.raw`http-request set-var(txn.plain) 'var(txn.plain),lower,regsub("\x5c",/,g),regsub("[;?#][^/]*","",g)'`,
  String.raw`${UNCLEAR} if { var(txn.plain) -m reg '/\s*[.][.][.\s]*(/|$)' }`,
  String.raw`http-request set-var(txn.plain) 'var(txn.plain),concat(/),regsub("([.\s]*/)+\s*",/,g)'`,
  `http-request set-var(txn.guard) ${HOST},${PLACE}`,
  `http-request set-var(txn.guard) ${WILDCARD},${PLACE} if !{ var(txn.guard) -m found }`,
  `acl same-site ${ROUTE_BACKEND},map_str(backends.map),field(1,:),strcmp(txn.guard) eq 0`,
  `${UNCLEAR} if { var(txn.guard) -m found } !{ var(txn.guard) -m str -- ${OPEN} } !same-site`,
);

/** The keys of the map `allow` are `DIGITS:LIST:` and the first hex digits of an address. */
const isListedIn = (list: string): string =>
  `src,hex,set-var(txn.digits),length,concat(:,txn.${list},:),concat(,txn.digits),map_beg(allow.map) -m found`;

const ALLOW = rules(
  readSetting("allow", "allow"),
  "acl has-list var(txn.allow) -m found",
  `acl listed ${isListedIn("allow")}`,
  `${answer(403, "Forbidden", "Your address may not enter this site.")} if has-list !listed`,
);

/** A table's value has 32 bits, so times count modulo this mask. */
const MASK = 2 ** 32 - 1;
const LEFT_MS = `sc1_get_gpt0,add(txn.period),sub(txn.start),and(${MASK})`;

/**
 * HAProxy's own rates have one period for a whole table. So `gpt0` holds the time of a visitor's
 * first request, and `gpc0` counts until the period is over. Another thread's clock may be a little
 * ahead, which must not look like the end. An IPv6 visitor has a whole /64.
 */
const RATE = rules(
  readSetting("rate", "rate"),
  "acl has-rate var(txn.rate) -m found",
  "http-request set-var(txn.limit) var(txn.rate),field(2,/)",
  "http-request set-var(txn.period) var(txn.rate),field(3,/)",
  "http-request track-sc1 src,ipmask(32,64),concat(/,txn.rate),sha1,bytes(0,12) table visitors if has-rate",
  `http-request sc-set-gpt0(1) var(txn.start),and(${MASK}) if has-rate { ${LEFT_MS},sub(txn.period) gt 1000 } { sc1_clr_gpc0 ge 0 }`,
  `${answer(429, "Too Many Requests", "Try again later.")} hdr retry-after %[${LEFT_MS},div(1000),add(1)] if has-rate !{ sc1_inc_gpc0,sub(txn.limit) le 0 }`,
);

/** A full table forgets the visitors who have been silent for the longest. */
export const VISITORS_TABLE: string = `backend visitors
  stick-table type binary len 12 size 200k expire ${MAX_PERIOD_MS} store gpt0,gpc0
`;

/** The keys of the map `users` are the digests that `EntryRules` and `LoginCookies` describe. */
const IS_KNOWN = "sha2,hex,map_str(users.map) -m found";
const LOGIN = "http_auth_pass,sha1,base64,concat(:,txn.claimed,:),concat(,txn.realm)";

/** After these rules, `txn.user` is set only for a visitor who has proved the password. */
const PASSWORD = rules(
  readSetting("auth", "realm"),
  "acl has-users var(txn.realm) -m found",
  "acl entered var(txn.user) -m found",
  "http-request set-var(txn.claimed) http_auth_user if has-users",
  `http-request set-var(txn.user) var(txn.claimed) if has-users { ${LOGIN},${IS_KNOWN} }`,
);

/** With this prefix, browsers let no other host set the cookie. */
const COOKIE_PREFIX = "__Host-skep-";

/**
 * The right password earns the cookie, and the cookie stands in for it unless the request has
 * another. No task gets such a cookie, because all services of the host would get each other's.
 */
const COOKIE = rules(
  readSetting("salt", "salt"),
  "acl has-salt var(txn.salt) -m found",
  `http-request set-var(txn.shown) var(txn.seen) if has-salt ${hasCookieOf("realm")}`,
  `http-request set-var-fmt(txn.earned) %[var(txn.realm)].%[var(txn.user),ub64enc].%[${LOGIN},hmac(sha256,txn.salt),hex] if has-salt entered`,
  `http-request set-var(txn.user) var(txn.shown),field(2,.),ub64dec if has-salt !{ var(txn.claimed) -m found } { var(txn.shown),${IS_KNOWN} }`,
  `acl has-ours req.fhdr(cookie) -m sub ${COOKIE_PREFIX}`,
  `http-request set-var(txn.others) 'req.fhdr(cookie),regsub("(^|;) *${COOKIE_PREFIX}[^;]*","",g),ltrim("; ")' if has-salt has-ours || ${IS_SHARED} has-ours`,
  "http-request del-header cookie if { var(txn.others) -m found }",
  "http-request add-header cookie %[var(txn.others)] if { var(txn.others) -m len gt 0 }",
  `http-response add-header set-cookie "${COOKIE_PREFIX}%[var(txn.realm)]=%[var(txn.earned)]; Path=/; Secure; HttpOnly; SameSite=None" if { var(txn.earned) -m found } !{ var(txn.earned),strcmp(txn.shown) -m int eq 0 }`,
);

/** HAProxy leaves out a header without a value, so only a listed origin gets these. */
const CORS =
  "hdr access-control-allow-origin %[var(txn.origin)] hdr access-control-allow-credentials %[var(txn.origin),regsub(.+,true)]";

/** No task gets a preflight: anybody can send one, and many applications answer it like a GET. */
const PREFLIGHT = rules(
  readSetting("origins", "origins"),
  "http-request set-var(txn.origin) var(txn.from) if { var(txn.origins) -m found } { req.fhdr(origin),set-var(txn.from) -m found } { var(txn.origins),concat(:,txn.from),map_str(origins.map) -m found }",
  `http-request return status 204 ${CORS} hdr access-control-allow-methods %[req.fhdr(access-control-request-method)] hdr access-control-allow-headers %[req.fhdr(access-control-request-headers)] hdr access-control-max-age 600 if { var(txn.origin) -m found } METH_OPTIONS { req.hdr(access-control-request-method) -m found }`,
);

const challenge = (scheme: string, sentence: string): string =>
  `${answer(401, "Unauthorized", sentence)} hdr www-authenticate '${scheme} realm="%[var(txn.realm)]", charset="UTF-8"' ${CORS}`;

const AUTH = rules(
  PASSWORD,
  `http-request allow unless has-users !entered || ${HAS_EXCEPTIONS} || ${IS_SHARED}`,
  COOKIE,
  PREFLIGHT,
  readSetting("except", "except"),
  `acl excepted ${isListedIn("except")}`,
  "# A browser would ask for the password again and again, and send the page's own header instead.",
  `${challenge("Cookie", "Open this address in the browser, and give the password.")} if has-salt !entered !{ var(txn.claimed) -m found } { req.hdr(authorization) -m found } !excepted`,
  `${challenge("Basic", "This site needs a password.")} if has-users !entered !excepted`,
);

/** These rules run in the backend. A visitor who has entered by the cookie has claimed no name. */
export const NAME_USER: string = rules(
  "http-request del-header authorization if { var(txn.user) -m found } { var(txn.claimed) -m found }",
  "http-request add-header x-forwarded-user %[var(txn.user)] if { var(txn.user) -m found }",
);

/** The rate comes before the password, so that it also limits guesses. */
export const ENTRY_RULES: string = rules(
  SKIP_IF_OPEN,
  ALLOW,
  RATE,
  AUTH,
  "# A CDN would give what it has cached to anybody.",
  `http-response add-header cache-control private if ${IS_PROXIED} has-list || ${IS_PROXIED} has-users || has-salt`,
);
