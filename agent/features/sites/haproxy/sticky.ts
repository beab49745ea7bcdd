/**
 * Writes the rules that keep a visitor with one task. The cookie `skep-SITE` has the value
 * `SITE.VERSION.TASK`, and ../plan-pins.ts says what each backend's entries in the map `pins` are.
 * A cookie only chooses among those entries, so a forged one reaches no other task.
 */
import { readSetting } from "./route-entry.ts";
import { hasCookieOf } from "./terms.ts";

const OF_BACKEND = "concat(/,txn.pinned)";
const PIN = "map_str(pins.map)";
const has = (name: string): string => `{ var(txn.${name}) -m found }`;

const OTHER_VERSION = `!{ var(txn.answer),field(2,.),${OF_BACKEND},strcmp(txn.version) -m int eq 0 }`;

const cookieField = (field: number): string => `var(txn.cookie),field(${field},.),${OF_BACKEND}`;

export const FIND_PINNED: string = `${readSetting("sticky", "site")}
  http-request set-var(txn.pinned) be_name if ${has("site")}
  http-request set-var(txn.cookie) var(txn.seen) if ${has("site")} ${hasCookieOf("site")}
  http-request set-var(txn.count) ${cookieField(2)},set-var(txn.version),${PIN}
  http-request set-var(txn.server) rand,mod(txn.count),concat(/,txn.version),${PIN} if ${has("count")}
  http-request set-var(txn.server) ${cookieField(3)},${PIN}`;

/** These come last of the rules for responses. */
export const SET_STICKY_COOKIE: string = `http-response set-var(txn.answer) srv_name,${OF_BACKEND},${PIN} if ${has("site")}
  http-response allow if !${has("answer")} || { var(txn.answer),strcmp(txn.cookie) -m int eq 0 }
  # A failed connect may have sent this one request to the other version.
  http-response allow if ${has("count")} ${OTHER_VERSION}
  http-response add-header set-cookie "skep-%[var(txn.site)]=%[var(txn.answer)]; Path=/; Secure; HttpOnly; SameSite=None"
  # A shared cache would give all its visitors this cookie.
  http-response add-header cache-control private`;

/** Each site's backend has this rule. HAProxy balances as usual if the server is down. */
export const USE_PINNED: string = `use-server %[var(txn.server)] if ${has("server")}`;
