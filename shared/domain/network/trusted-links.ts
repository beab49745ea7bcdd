/**
 * The setting `trusted-links`: the public addresses to which containers' traffic may go unencrypted.
 * It is a label of the cluster's spec, because every release stores those.
 */
import { refuse, show } from "../../util/document.ts";
import { contains, type IpNetwork, parseCidr, parseIp } from "../../util/ip.ts";
import type { SwarmSpec } from "../spec.ts";
import { isPublicAddress } from "./public-address.ts";

export const TRUSTED_LINKS_LABEL = "skep.trusted-links";
export const TRUSTED_LINKS_RULE =
  "none, all, or addresses and ranges with commas between them, like 203.0.113.0/24";

/** Undefined for a value that breaks the rule. */
export function parseTrustedLinks(text: string): readonly IpNetwork[] | undefined {
  if (text === "none") return [];
  const parts = text === "all" ? ["0.0.0.0/0", "::/0"] : text.split(",");
  const ranges = parts.flatMap((part) => parseRange(part.trim()) ?? []);
  return ranges.length === parts.length ? ranges : undefined;
}

function parseRange(text: string): IpNetwork | undefined {
  const address = parseIp(text);
  return address === undefined ? parseCidr(text) : { ...address, prefix: address.width };
}

/** An invalid label, which an earlier release may have stored, counts as "none". */
export function trustedLinksOf(spec: SwarmSpec): string {
  const value = spec.Labels?.[TRUSTED_LINKS_LABEL] ?? "none";
  return parseTrustedLinks(value) === undefined ? "none" : value;
}

/** Refuses a new value of the label that breaks the rule. */
export function checkTrustedLinks(spec: SwarmSpec, stored: SwarmSpec = {}): void {
  const value = spec.Labels?.[TRUSTED_LINKS_LABEL];
  if (value === undefined || value === stored.Labels?.[TRUSTED_LINKS_LABEL]) return;
  if (parseTrustedLinks(value) !== undefined) return;
  refuse(`Labels.${TRUSTED_LINKS_LABEL}`, `${show(value)}: expected ${TRUSTED_LINKS_RULE}`);
}

/** Returns the addresses that are public and not trusted, each once. */
export function untrustedAmong(addresses: readonly string[], spec: SwarmSpec): readonly string[] {
  const trusted = parseTrustedLinks(trustedLinksOf(spec)) ?? [];
  return [...new Set(addresses)].filter((text) => {
    const address = isPublicAddress(text) ? parseIp(text) : undefined;
    return address !== undefined && !trusted.some((range) => contains(range, address));
  });
}
