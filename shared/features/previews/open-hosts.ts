/**
 * An open host is a way out of a preview: a name, `*.DOMAIN`, an address, a subnet, or `all`.
 * The nodes report the other names that previews have looked up.
 */
import { parseSubnet } from "../../domain/network/subnet.ts";
import { parseDnsName } from "../../domain/network/values.ts";
import type { Topic } from "../../domain/topic.ts";
import { conform, list, object, refuse, string } from "../../util/document.ts";
import { parseIpAddress } from "../../util/ip.ts";

export const ALL_HOSTS = "all";

/** Returns the spelling to store. */
export function parseOpenHost(text: string): string | undefined {
  const [, star = "", name = ""] = /^(\*\.)?(.*?)\.?$/s.exec(text) ?? [];
  const host = /(?:^|\.)\d+$/.test(name) ? undefined : parseDnsName(name);
  return parseIpAddress(text) ?? parseSubnet(text) ?? (host && star + host);
}

/** Returns the entry that opens the name. A host includes its records like `_sip._tcp.HOST`. */
export function entryOpening(openHosts: readonly string[], name: string): string | undefined {
  const host = hostOfRecord(name);
  return openHosts.find((one) =>
    one.startsWith("*.") ? host.endsWith(one.slice(1)) : one === host,
  );
}

export function hostOfRecord(name: string): string {
  return name.replace(/^(?:_[^.]*\.)+/, "");
}

/** A node has one report for each preview, with the preview's id as its key. */
export interface BlockedHosts {
  readonly names: readonly string[];
}

export const MAX_BLOCKED_HOSTS = 20;
const REPORT = object({ names: list(string) });

export const BLOCKED_HOSTS_TOPIC: Topic<object, BlockedHosts> = {
  name: "blocked-hosts",
  maxReports: 1_000,
  parseReport(document) {
    const { names = [] } = conform(document, REPORT, "");
    if (names.length > MAX_BLOCKED_HOSTS || !names.every((one) => parseDnsName(one) === one))
      refuse("names", `expected at most ${MAX_BLOCKED_HOSTS} host names`);
    return { names };
  },
};

/** The kind of the notice that names them. */
export const BLOCKED_HOSTS_NOTICE = "blocked-hosts";
