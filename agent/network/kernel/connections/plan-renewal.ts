/**
 * Lets a client use its source port again while the old conntrack entry still leads to a task that
 * has gone. No rule can remove an entry, so the SYN is dropped, and its repetition begins in a
 * second zone. The sets `again_v4` and `again_v6` remember the connections in that zone.
 */

import { parseDurationWithDays } from "../../../../shared/util/duration.ts";
import { parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import { TABLE } from "../names.ts";
import { eachFamily, FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
import { learningSet, type NftChain, type NftSet, named, nftSet } from "../nft/nft-table.ts";
import type { TopologyMember } from "../topology.ts";
import { IDLE_SECONDS } from "./plan-connections.ts";

const SECOND_ZONE = 65_535;
const MAX_PORT = 65_535;
const AGAIN = cmd`again`;

/** Returns a rule for each family, from a TCP packet's key and the `flowSets` of that name. */
export function forFlows(
  rule: (flow: CommandText, set: CommandText) => CommandText,
  name: CommandText = AGAIN,
): readonly CommandText[] {
  return eachFamily(({ nft, suffix }) =>
    rule(cmd`${nft} saddr . tcp sport . ${nft} daddr . tcp dport`, cmd`@${name}_${suffix}`),
  );
}

/** Declares a set of TCP connections for each family. The rules fill these sets. */
export function flowSets(name: CommandText): readonly (readonly [CommandText, NftSet])[] {
  return FAMILIES.map((family) => {
    const { type, suffix } = WORDS[family];
    const flow = cmd`${type} . inet_service . ${type} . inet_service`;
    return [cmd`${name}_${suffix}`, learningSet(flow, IDLE_SECONDS)];
  });
}

/** These rules must run before all others that set a zone, because a packet keeps its first. */
export const ZONE_RENEWED: readonly CommandText[] = forFlows(
  (flow, set) => cmd`${flow} ${set} update ${set} { ${flow} } ct original zone set ${SECOND_ZONE}`,
);

/** Belongs between conntrack and NAT, where only an old entry has a rewritten destination. */
export const CHECK_STALE: CommandText = cmd`tcp flags & (syn | ack) == syn ct status dnat jump reused`;

/** The chain with `CHECK_STALE` has this priority. */
export const STALE_PRIORITY: CommandText = cmd`-150`;

/** @param ours matches the connections that the table balances */
export function renewalChains(
  ours: (family: Family) => CommandText,
): ReadonlyMap<CommandText, NftChain> {
  const stale = FAMILIES.map((family) => {
    const { nft, protocol, suffix } = WORDS[family];
    const gone = cmd`ct reply ${nft} saddr != @ready_${suffix}`;
    return cmd`meta nfproto ${protocol} ${ours(family)} ${gone} goto renew`;
  });
  const changeZone = [
    ...forFlows((flow, set) => cmd`${flow} ${set} delete ${set} { ${flow} } drop`),
    ...forFlows((flow, set) => cmd`add ${set} { ${flow} } drop`),
  ];
  return named({ reused: { rules: stale }, renew: { rules: changeZone } });
}

export function renewalSets(ready: readonly TopologyMember[]): ReadonlyMap<CommandText, NftSet> {
  const all = ready.flatMap(({ hostAddr, addresses }) => (hostAddr === "" ? addresses : hostAddr));
  const sets = FAMILIES.map((family) => {
    const { type, suffix } = WORDS[family];
    const tasks = all.filter((address) => familyOf(address) === family);
    return [cmd`ready_${suffix}`, nftSet(cmd`type ${type}`, tasks)] as const;
  });
  return new Map([...sets, ...flowSets(AGAIN)]);
}

const LISTS = FAMILIES.map((family) => `nft list set ${TABLE} again_${family}`).join(" && ");
/** A shell's command. It always succeeds, and prints a failure after what it could list. */
export const LIST_RENEWED: string = `{ ${LISTS}; } 2>&1 || echo "status=$?"`;

/** Undefined if `LIST_RENEWED` listed both sets, or if the table or the sets do not exist yet. */
export function whyUnlisted(listing: string): string | undefined {
  const status = /^status=(\d+)$/m.exec(listing)?.[1];
  if (status === undefined || listing.includes("Error: No such file")) return undefined;
  return /^.*Error: .*$/m.exec(listing)?.[0] ?? `nft ended with status ${status}`;
}

const ELEMENT = /(\S+) \. (\d+) \. (\S+) \. (\d+)(?: timeout \w+)? expires (\w+)/g;

/**
 * Returns the commands that put the listed connections into a table that has just been replaced.
 * They would otherwise fall back to their old entries.
 *
 * @param listing what `LIST_RENEWED` has printed; a privileged container may have changed its sets
 */
export function restoreRenewed(listing: string): CommandText {
  const lines = [...listing.matchAll(ELEMENT)].flatMap(
    ([, client = "", clientPort, server = "", serverPort, expires = ""]) => {
      const [from, to] = [parseIpAddress(client), parseIpAddress(server)];
      const [fromPort, toPort] = [Number(clientPort), Number(serverPort)];
      const leftMs = parseDurationWithDays(expires) ?? 0;
      const seconds = Math.min(Math.floor(leftMs / 1_000), IDLE_SECONDS);
      if (from === undefined || to === undefined || familyOf(from) !== familyOf(to)) return [];
      if (Math.max(fromPort, toPort) > MAX_PORT || seconds === 0) return [];
      const flow = joined([from, fromPort, to, toPort], " . ");
      const { suffix } = WORDS[familyOf(from)];
      return cmd`add element ${TABLE} again_${suffix} { ${flow} timeout ${seconds}s }`;
    },
  );
  return joined(lines, "\n");
}
