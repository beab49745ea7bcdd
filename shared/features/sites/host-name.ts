/** The host names of sites. Only these parsed values reach HAProxy and a certificate. */
import type { Branded } from "../../util/ids.ts";

declare class URL {
  constructor(url: string);
  readonly hostname: string;
}

/**
 * INVARIANT: lower-case letters, digits, `-` and `.` only, and no dot at the end. It may start with
 * `*.`, which stands for exactly one more part, as in a certificate.
 */
export type HostName = Branded<string, "HostName">;

const MAX_LENGTH = 253;
const PART = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const WILDCARD = "*.";

/** No public CA certifies these names (RFC 6761, RFC 8375, and ICANN's reserved `.internal`). */
export const LOCAL_DOMAINS: readonly string[] = ["localhost", "internal", "test", "home.arpa"];

/** Returns undefined for an IP address, and for a name of one part other than `localhost`. */
export function parseHostName(text: string): HostName | undefined {
  const name = text.startsWith(WILDCARD) ? text.slice(WILDCARD.length) : text;
  const parts = name.split(".");
  if (text.length > MAX_LENGTH || !parts.every((part) => PART.test(part))) return undefined;
  if (parts.length < 2 && name !== "localhost") return undefined;
  return /^\d+$/.test(parts.at(-1) ?? "") ? undefined : (text as HostName);
}

/** Rewrites `Bücher.Example.` to `xn--bcher-kva.example`. The result may still be invalid. */
export function respellHostName(typed: string): string {
  const name = typed.toLowerCase().replace(/\.$/, "");
  // URL would also decode escapes and cut off a user's name, so it gets no ASCII punctuation.
  const isInternational = /\P{ASCII}/u.test(name) && /^[\P{ASCII}a-z0-9.*-]+$/u.test(name);
  if (!isInternational) return name;
  try {
    return new URL(`http://${name}`).hostname.replace(/\.$/, "");
  } catch {
    return name;
  }
}

export function isWildcard(host: HostName): boolean {
  return host.startsWith(WILDCARD);
}

export function isLocalName(host: HostName): boolean {
  return LOCAL_DOMAINS.some((domain) => host === domain || host.endsWith(`.${domain}`));
}
