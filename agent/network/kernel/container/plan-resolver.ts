/**
 * Leads containers' queries to our name server, past the engine's. That one doesn't forward single
 * labels with `ndots`, nor anything from internal networks. Its address stays in containers' files.
 */
import { type IpAddress, parseIpAddress } from "../../../../shared/ip.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6 } from "../topology.ts";

/** Docker's name server in each container. */
export const ENGINE_RESOLVER: CommandText = cmd`127.0.0.11`;

export const ASK: CommandText = cmd`ask`;

/** The result is empty without IPv4, since the engine's address is IPv4. */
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

/** Lets packets from loopback addresses leave. */
export const ROUTE_LOOPBACK = "/proc/sys/net/ipv4/conf/all/route_localnet";
