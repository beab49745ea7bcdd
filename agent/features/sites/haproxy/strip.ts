/** Writes the rules that take a route's path off a request. */
import { readSetting } from "./route-entry.ts";

const IS_STRIPPED = "{ var(txn.prefix) -m found }";

/**
 * A pattern can't hold a variable, so the prefix goes in front of the path, and a back reference
 * finds it there again.
 */
export const STRIP: string = `${readSetting("strip", "prefix")}
  http-request set-header x-forwarded-prefix %[var(txn.prefix)] if ${IS_STRIPPED}
  http-request set-path '%[var(txn.prefix),concat(=,txn.path),regsub("^([^=]*)=\\1/?",/)]' if ${IS_STRIPPED}`;
