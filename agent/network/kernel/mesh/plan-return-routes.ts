/**
 * Returns replies to the node whose mesh forwarded the connection, which must rewrite them. Each
 * peer has a connection mark; marked replies get its hardware address when they enter the ingress
 * bridge.
 *
 * Routing rules would be slower, send tasks redirects past the entry node, and deliver replies to
 * this host's own address here.
 */
import { parseIp } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { MARK_RETURN, RETURNS_TABLE } from "../names.ts";
import { baseChain, emptyTable, type NftTable, named, nftMap, nftSet } from "../nft/nft-table.ts";
import { macOf, type OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6, type Topology } from "../topology.ts";
import { checkFrames } from "./plan-admission.ts";

const NUMBERS = 0x00ffffff;

export interface ReturnRoutes {
  /** Maps each peer's hardware address to its number. */
  readonly numbers: ReadonlyMap<CommandText, number>;
  /** Maps each peer's hardware address to its connection mark. */
  readonly marks: ReadonlyMap<CommandText, CommandText>;
  readonly table: NftTable;
}

export const NO_RETURNS: ReturnRoutes = {
  numbers: new Map(),
  marks: new Map(),
  table: emptyTable(RETURNS_TABLE),
};

/**
 * Maps each peer's hardware address to a number. The number is the low bits of the peer's ingress
 * address, so it stays the same across restarts.
 */
function peerNumbers(
  ingress: OverlayPlan,
  { peers }: Topology,
  networkHost: string,
): ReadonlyMap<CommandText, number> {
  const numbers = new Map<CommandText, number>();
  for (const peer of peers) {
    const addresses = peer.gateways.find((one) => one.overlayId === ingress.id)?.addresses ?? [];
    const address = addresses.find((one) => !isIpv6(one)) ?? addresses[0];
    if (address === undefined || peer.networkHost === networkHost) continue;
    numbers.set(cmd`${macOf(addresses)}`, Number((parseIp(address)?.bits ?? 0n) & BigInt(NUMBERS)));
  }
  return numbers;
}

export function planReturnRoutes(
  ingress: OverlayPlan | undefined,
  topology: Topology,
  networkHost: string,
): ReturnRoutes {
  if (ingress === undefined) return NO_RETURNS;
  const numbers = peerNumbers(ingress, topology, networkHost);
  const marks = new Map([...numbers].map(([mac, number]) => [mac, cmd`${MARK_RETURN + number}`]));
  const ways = [...marks].map(([mac, mark]) => [mark, mac] as const);
  return {
    numbers,
    marks,
    table: {
      name: RETURNS_TABLE,
      sets: named({
        ways: nftMap(cmd`type mark : ether_addr`, ways),
        others: nftSet(cmd`type ether_addr`, [...marks.keys()]),
      }),
      chains: named({
        // A container that forges a node's hardware address could divert replies to that node.
        posing: baseChain(cmd`filter hook prerouting priority -10`, [
          cmd`iifname != "${ingress.vxlan}" ether saddr @others drop`,
          ...checkFrames(ingress),
        ]),
        // This chain runs after br_netfilter (priority 0), in which the inet table marks the
        // packet. Only packets of the ingress bridge have such a mark.
        returning: baseChain(cmd`filter hook prerouting priority 10`, [
          cmd`meta mark != 0 ether daddr set meta mark map @ways meta mark set 0`,
        ]),
      }),
    },
  };
}
