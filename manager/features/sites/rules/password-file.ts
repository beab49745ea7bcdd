/** Reads the secret that `skep.http.auth` names. No problem quotes its text. */
import { createHash, createHmac } from "node:crypto";
import { type LoginCookies, MAX_USERS } from "../../../../shared/features/sites/sites-topic.ts";
import { isUserName, SHA_PREFIX } from "../../../../shared/features/sites/users.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import { decodeSavedText } from "../../../../shared/util/saved-text.ts";

/** Holds the SHA-1 digest of each user's password, in base64. */
export type Passwords = ReadonlyMap<string, string>;

export interface NoPasswords {
  readonly problem: string;
}

const MAKE_LINE = "`skep http password USER`";
const PLAIN_PREFIX = "{PLAIN}";
/** nginx allows a comment after the hash. */
const SHA_DIGEST = /^([A-Za-z0-9+/]{27}=)(?::|$)/;
/** `$2y$…`, `$apr1$…` and `{SSHA}…`, also with the doubled `$` of a Compose file. */
const OTHER_HASH = /^(?:\$\$?[\w-]+\$|\{[\w-]+\})/;

const files: WeakMap<Uint8Array, Passwords | NoPasswords> = new WeakMap();

/** A problem continues "the secret NAME …". One bad line makes the whole file invalid. */
export function passwordsOf(data: Uint8Array): Passwords | NoPasswords {
  return cached(files, data, () => readPasswords(decodeSavedText(data)));
}

function readPasswords(text: string): Passwords | NoPasswords {
  const passwords = new Map<string, string>();
  for (const [at, typed] of text.split(/\r\n|\r|\n/).entries()) {
    const line = typed.trim();
    if (line === "" || line.startsWith("#")) continue;
    const inLine = (what: string, expected: string): NoPasswords => ({
      problem: `has ${what} in line ${at + 1}: expected ${expected}`,
    });
    if (/[\p{Cc}\ufffd]/u.test(line)) return inLine("a byte that is no text", "UTF-8");
    const [, user = "", password = ""] = /^([^:]*?) *: *(.+)$/.exec(line) ?? [];
    if (!isUserName(user)) return inLine("no user and password", "USER:PASSWORD");
    if (passwords.has(user)) return inLine("a second password of a user", "one line for each user");
    const digest = digestOf(password);
    if (digest === undefined) {
      const expected = `a line from ${MAKE_LINE} or \`htpasswd -s\`, or USER:PASSWORD`;
      return inLine("a hash that the edges can't check", expected);
    }
    passwords.set(user, digest);
  }
  if (passwords.size > MAX_USERS) return { problem: `has more than ${MAX_USERS} users` };
  if (passwords.size > 0) return passwords;
  return { problem: `has no user: expected a line from ${MAKE_LINE}` };
}

function digestOf(password: string): string | undefined {
  if (password.startsWith(SHA_PREFIX))
    return SHA_DIGEST.exec(password.slice(SHA_PREFIX.length))?.[1];
  const isMarked = password.startsWith(PLAIN_PREFIX) && password !== PLAIN_PREFIX;
  if (!isMarked && OTHER_HASH.test(password)) return undefined;
  return createHash("sha1")
    .update(isMarked ? password.slice(PLAIN_PREFIX.length) : password)
    .digest("base64");
}

const sha256 = (text: string): string =>
  createHash("sha256").update(text).digest("hex").toUpperCase();

const digests: WeakMap<Passwords, Map<ServiceId, readonly string[]>> = new WeakMap();

/** Returns `EntryRules.users`. Each change of a task plans its site again, so the result is kept. */
export function userDigestsOf(passwords: Passwords, site: ServiceId): readonly string[] {
  const bySite = cached(digests, passwords, () => new Map<ServiceId, readonly string[]>());
  return cached(bySite, site, () =>
    [...passwords].map(([user, digest]) => sha256(`${digest}:${user}:${site}`)),
  );
}

const cookies: WeakMap<Passwords, Map<string, LoginCookies>> = new WeakMap();

/** @param rootKey is the key of the cluster's CA, from which each leader derives the same salt */
export function cookiesOf(passwords: Passwords, site: ServiceId, rootKey: string): LoginCookies {
  const salt = createHmac("sha256", rootKey).update(`login cookies of ${site}`).digest("hex");
  const bySalt = cached(cookies, passwords, () => new Map<string, LoginCookies>());
  const cookieOf = ([user, digest]: readonly [string, string]): string => {
    const hmac = createHmac("sha256", Buffer.from(salt, "base64"));
    const proof = hmac.update(`${digest}:${user}:${site}`).digest("hex").toUpperCase();
    return `${site}.${Buffer.from(user).toString("base64url")}.${proof}`;
  };
  return cached(bySalt, salt, () => ({ salt, digests: [...passwords].map(cookieOf).map(sha256) }));
}
