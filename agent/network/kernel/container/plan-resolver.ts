/**
 * Redirects containers' DNS queries from the engine's name server to ours. The engine's server
 * forwards neither single labels with `ndots` nor any query from an internal network. The
 * containers' resolv.conf still lists the engine's address.
 */
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6 } from "../topology.ts";

/** Docker's name server has this address in each container. */
export const ENGINE_RESOLVER: CommandText = cmd`127.0.0.11`;

export const ASK: CommandText = cmd`ask`;

/**
 * Returns the address at which a container reaches our name server. It is empty if the container's
 * networks have no IPv4, because only an IPv4 address can replace the engine's.
 */
export function resolverOf(
  overlays: readonly OverlayPlan[],
  overlayIds: ReadonlySet<string>,
): IpAddress | "" {
  const named = overlays.filter(({ id, ingress }) => !ingress && overlayIds.has(id));
  const gateways = named.flatMap(({ subnets }) => subnets.map(({ gateway }) => gateway));
  return gateways.find((gateway) => !isIpv6(gateway)) ?? "";
}

export function askedServers(
  inFile: readonly string[],
  overlays: readonly OverlayPlan[],
): readonly IpAddress[] {
  if (inFile.length === 0) return [];
  const ours = new Set(overlays.flatMap(({ subnets }) => subnets.map(({ gateway }) => gateway)));
  const known = inFile.flatMap((text) => parseIpAddress(text) ?? []);
  return known.filter((one) => !isIpv6(one) && !ours.has(one) && !one.startsWith("127."));
}

export function resolverChains(
  server: IpAddress | "",
  asked: readonly IpAddress[] = [],
): ReadonlyMap<CommandText, NftChain> {
  if (server === "") return new Map();
  const all = [ENGINE_RESOLVER, ...asked.map((one) => cmd`${one}`)];
  const rules = all.flatMap((one) =>
    (["udp", "tcp"] as const).map(
      (transport) => cmd`ip daddr ${one} ${transport} dport 53 dnat ip to ${server}:53`,
    ),
  );
  return named({
    // This chain runs before the engine's rules, which are at -100.
    [ASK]: baseChain(cmd`nat hook output priority -110`, rules),
    ask_as_itself: baseChain(cmd`nat hook postrouting priority 90`, [
      cmd`ip daddr ${server} ct status dnat masquerade`,
    ]),
    // Outside packets must not reach loopback addresses.
    keep_out: baseChain(cmd`filter hook prerouting priority -300`, [
      cmd`iifname != "lo" ip daddr 127.0.0.0/8 drop`,
    ]),
  });
}

/** This setting lets packets with a loopback source address leave the container. */
export const ROUTE_LOOPBACK = "/proc/sys/net/ipv4/conf/all/route_localnet";
