/**
 * Plans the path between containers and the name server, whose sockets are in a network namespace
 * of their own (plan-name-sockets.ts). Packets move from device to device, so the server needs
 * no port of the host and no rule in the host's firewall.
 */
import { type CommandText, cmd, joined } from "./commands/command-text.ts";
import { NAMES_TABLE } from "./names.ts";
import { familyOf, WORDS } from "./nft/families.ts";
import { baseChain, emptyTable, type NftChain, type NftTable, named } from "./nft/nft-table.ts";
import type { OverlayPlan } from "./overlay/plan-overlay.ts";

type NamedOverlay = Pick<OverlayPlan, "bridge" | "ingress" | "subnets" | "ways">;

export const ANSWERS: CommandText = cmd`answers`;

const DNS = cmd`meta l4proto { tcp, udp } th dport 53`;
/** The flags of the doctor's probe (../doctor/main.ts). The ingress network has no names. */
export const PROBE: CommandText = cmd`udp dport 53 @th,80,16 0x1000`;

const servedOn = ({ ingress }: NamedOverlay): CommandText => (ingress ? PROBE : DNS);

/** @param device the host's end of the server's link */
export function planNamePath(overlays: readonly NamedOverlay[], device: CommandText): NftTable {
  if (overlays.length === 0 || device === "") return emptyTable(NAMES_TABLE);
  const queries = overlays.map(
    (overlay) =>
      [
        cmd`from_${overlay.bridge}`,
        arrivingAt(overlay.bridge, queryRules(overlay, device)),
      ] as const,
  );
  const answers = overlays.flatMap(({ bridge, subnets }) =>
    subnets.map(({ subnet }) => {
      const { nft } = WORDS[familyOf(subnet)];
      return cmd`${nft} daddr ${subnet} fwd ${nft} to ${nft} daddr device "${bridge}"`;
    }),
  );
  const chains = new Map([...queries, [ANSWERS, arrivingAt(device, [...answers, cmd`drop`])]]);
  return { name: NAMES_TABLE, sets: new Map(), chains };
}

function arrivingAt(device: CommandText, rules: readonly CommandText[]): NftChain {
  return baseChain(cmd`filter hook ingress device "${device}" priority 0`, rules);
}

/**
 * The server knows a client by its address, so that address must belong to the bridge's network.
 * The rule copies the query and leaves the original to `unansweredChains`.
 */
function queryRules(overlay: NamedOverlay, device: CommandText): readonly CommandText[] {
  const { subnets, ways } = overlay;
  const all = [...subnets, ...ways.flatMap((way) => way.subnets)].map(({ subnet }) => subnet);
  return subnets.map(({ gateway }) => {
    const family = familyOf(gateway);
    const { nft } = WORDS[family];
    const clients = joined(
      all.filter((subnet) => familyOf(subnet) === family),
      ", ",
    );
    const query = cmd`${nft} daddr ${gateway} ${servedOn(overlay)}`;
    return cmd`${query} ${nft} saddr { ${clients} } dup to "${device}"`;
  });
}

/**
 * Chains for the host's table that keep everything else on the host from answering a query: a
 * published port 53, a program that listens on it, or a firewall that rejects it. The table's own
 * hooks lead to them, with `UNTRACK_QUERIES` and `DROP_QUERIES`.
 */
export function unansweredChains(
  overlays: readonly NamedOverlay[],
): ReadonlyMap<CommandText, NftChain> {
  const queries = overlays.flatMap((overlay) =>
    overlay.subnets.map(({ gateway }) => {
      const { nft } = WORDS[familyOf(gateway)];
      return cmd`iifname "${overlay.bridge}" ${nft} daddr ${gateway} ${servedOn(overlay)}`;
    }),
  );
  return named<NftChain>({
    untrack_query: { rules: queries.map((query) => cmd`${query} notrack`) },
    drop_query: { rules: queries.map((query) => cmd`${query} drop`) },
  });
}

/** For prerouting, which br_netfilter runs before the bridge's own hook. NAT skips untracked packets. */
export const UNTRACK_QUERIES: CommandText = cmd`th dport 53 jump untrack_query`;
/** For input, before any firewall. */
export const DROP_QUERIES: CommandText = cmd`th dport 53 jump drop_query`;
