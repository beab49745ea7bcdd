/**
 * Plans the chains of the host's table that the kernel calls, and those that lead on from them.
 *
 * Every packet passes each filter hook, a VXLAN packet too, and a hook costs more than its rules.
 * So all features share these few, and most packets leave them after a rule or two.
 */
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import {
  CHECK_STALE,
  renewalChains,
  STALE_PRIORITY,
  ZONE_RENEWED,
} from "../connections/plan-renewal.ts";
import { ANSWER_DATAGRAM } from "../container/plan-virtual.ts";
import { ANSWER_PROBES, REFUSE_LOST } from "../lost/plan-lost.ts";
import { MARK_FORWARDED, MARK_MASK, MARK_MASQUERADED, MARK_RETURN } from "../names.ts";
import { eachFamily, FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { DROP_QUERIES, UNTRACK_QUERIES, unansweredChains } from "../plan-name-path.ts";
import { checkAdmission } from "./plan-admission.ts";
import {
  CHECK_HANDSHAKE,
  CHECK_MIDSTREAM,
  ENTRY_ZONE_CHAINS,
  ZONE_ENTERING,
} from "./plan-entry-zones.ts";
import { keepClient, lookUpVirtual } from "./plan-ingress-virtual.ts";
import type { LocalUserRules } from "./plan-local-users.ts";
import type { LoopbackListener } from "./port-holders.ts";

/** Says which of the table's maps have elements. The rules skip the others. */
export interface UsedMaps {
  /** A published port takes datagrams. */
  readonly hasZones: boolean;
  /** A service has the label `skep.publish.address`. */
  readonly hasAddresses: boolean;
  readonly hasLost: boolean;
  /** The maps of ports do not apply to these. */
  readonly onLoopback: readonly LoopbackListener[];
}

export function planHooks(
  overlays: readonly OverlayPlan[],
  used: UsedMaps,
  users: LocalUserRules,
): ReadonlyMap<CommandText, NftChain> {
  const ingress = overlays.find((overlay) => overlay.ingress);
  return new Map([
    ...filterHooks(overlays, ingress, used, users),
    ...natHooks(overlays, ingress, used),
    ...(ingress ? [...ingressChains(ingress), ...ENTRY_ZONE_CHAINS] : []),
    ...renewalChains(() => cmd`ct mark and ${MARK_MASK} == ${MARK_FORWARDED}`),
    ...unansweredChains(overlays),
  ]);
}

function filterHooks(
  overlays: readonly OverlayPlan[],
  ingress: OverlayPlan | undefined,
  { hasZones, hasLost }: UsedMaps,
  users: LocalUserRules,
): ReadonlyMap<CommandText, NftChain> {
  const checks = [CHECK_STALE, ...(hasLost ? [REFUSE_LOST] : [])];
  const zoning = hasZones ? [cmd`meta l4proto udp ct state != untracked jump zoning`] : [];
  const fromIngress = (chain: CommandText): readonly CommandText[] =>
    ingress ? [cmd`iifname "${ingress.bridge}" goto ${chain}`] : [];
  // Only our networks may reach the bridges' addresses.
  const strangers = eachFamily(
    ({ nft, suffix }) => cmd`${nft} daddr @own_${suffix} iifname != "skb*" iifname != "lo" drop`,
  );
  const hooks = named({
    zoning: {
      rules: [
        ...lookUpVirtual(ingress, "zoned"),
        cmd`fib daddr type local udp dport vmap @zones`,
        cmd`goto zones_of_ranges`,
      ],
    },
    // These two chains run before the raw tables of others, which are at -300.
    early: baseChain(cmd`filter hook prerouting priority -305`, [
      ...ZONE_RENEWED,
      UNTRACK_QUERIES,
      ...zoning,
      ...fromIngress(cmd`entering`),
    ]),
    early_here: baseChain(cmd`filter hook output priority -305`, [...ZONE_RENEWED, ...zoning]),
    tracked: baseChain(cmd`filter hook prerouting priority ${STALE_PRIORITY}`, [
      ...checks,
      ...fromIngress(cmd`returning`),
    ]),
    tracked_here: baseChain(cmd`filter hook output priority ${STALE_PRIORITY}`, [
      ...checks,
      ...users.checks,
    ]),
    outsiders: { rules: [cmd`ct status dnat accept`, cmd`drop`] },
    here: baseChain(cmd`filter hook input priority -310`, [
      DROP_QUERIES,
      ...strangers,
      ANSWER_PROBES,
      cmd`iifname "skb*" ${ANSWER_DATAGRAM}`,
    ]),
    forward: baseChain(cmd`filter hook forward priority 0`, forwarding(overlays)),
  });
  return new Map([...hooks, ...users.chains]);
}

function natHooks(
  overlays: readonly OverlayPlan[],
  ingress: OverlayPlan | undefined,
  { hasAddresses, onLoopback }: UsedMaps,
): ReadonlyMap<CommandText, NftChain> {
  const byAddress = eachFamily(
    ({ nft, suffix }) => cmd`${nft} daddr . meta l4proto . th dport vmap @ports_${suffix}`,
  );
  const lookups = [
    ...(hasAddresses ? byAddress : []),
    // Replies can't return to ::1 from a bridge. Clients then try 127.0.0.1.
    cmd`ip6 daddr ::1 return`,
    cmd`fib daddr type local meta l4proto . th dport vmap @ports`,
    cmd`goto ranges`,
  ];
  // Only a forged packet arrives with a loopback address. NAT would hide that from the kernel.
  const forged = cmd`ip daddr 127.0.0.0/8 return`;
  const toListeners = onLoopback.map(
    ({ address, protocol, port }) =>
      cmd`${WORDS[familyOf(address)].nft} daddr ${address} ${protocol} dport ${port} return`,
  );
  const published = [
    cmd`ct mark ${MARK_MASQUERADED} masquerade`,
    cmd`ct mark ${MARK_FORWARDED} jump forwarded`,
  ];
  return named({
    // This chain runs before the engine's, which is at -100.
    asked: baseChain(cmd`nat hook prerouting priority -110`, [
      forged,
      ...lookUpVirtual(ingress, "virtual"),
      ...lookups,
    ]),
    asked_here: baseChain(cmd`nat hook output priority -110`, [...toListeners, ...lookups]),
    // This chain runs before the engine's masquerading, which is at 100.
    leaving: baseChain(cmd`nat hook postrouting priority 90`, [
      ...(ingress ? [...keepClient(ingress), ...published] : []),
      cmd`oifname "skb*" return`,
      ...overlays.flatMap(egress),
    ]),
  });
}

function ingressChains(ingress: OverlayPlan): ReadonlyMap<CommandText, NftChain> {
  const forSubnets = (rule: (nft: CommandText, own: CommandText) => CommandText): CommandText[] =>
    FAMILIES.flatMap((family) => {
      const own = subnetsOf(ingress, family);
      return own === undefined ? [] : rule(WORDS[family].nft, own);
    });
  return named({
    // Containers must not reach the host's loopback addresses.
    entering: { rules: [cmd`ip daddr 127.0.0.0/8 drop`, ...ZONE_ENTERING] },
    // These chains mark connections from peers, and the replies to them.
    returning: {
      rules: [
        cmd`ct direction reply ct mark and ${MARK_MASK} == ${MARK_RETURN} goto replying`,
        cmd`ct state new goto arriving`,
      ],
    },
    replying: { rules: [CHECK_HANDSHAKE, cmd`meta mark set ct mark`] },
    arriving: {
      rules: [
        CHECK_MIDSTREAM,
        ...forSubnets((nft, own) => cmd`${nft} saddr != ${own} ct mark set ether saddr map @peers`),
      ],
    },
    forwarded: {
      rules: [
        // Processes on other hosts can't reply through this node.
        cmd`oifname != "${ingress.bridge}" oifname != "lo" masquerade`,
        cmd`ip saddr 127.0.0.0/8 masquerade`,
        // Without masquerading, the backend would answer a client on the ingress network directly.
        ...forSubnets((nft, own) => cmd`${nft} saddr ${own} masquerade`),
      ],
    },
  });
}

function forwarding(overlays: readonly OverlayPlan[]): readonly CommandText[] {
  const forwarded = cmd`ct mark and ${MARK_MASK} != ${MARK_FORWARDED}`;
  const ownOf = ({ bridge, ways }: OverlayPlan): CommandText =>
    bridgesOf([bridge, ...ways.map((way) => way.bridge)]);
  const ingress = overlays.filter((overlay) => overlay.ingress).map(({ bridge }) => bridge);
  return [
    ...overlays
      .filter(({ internal }) => internal)
      .flatMap((overlay) => [
        cmd`iifname "${overlay.bridge}" oifname != ${ownOf(overlay)} drop`,
        cmd`oifname "${overlay.bridge}" iifname != ${ownOf(overlay)} drop`,
      ]),
    ...overlays.flatMap(checkAdmission),
    // The other rules, one for each network, concern only new and invalid packets.
    cmd`ct state established accept`,
    // Engines before Docker 28 lead forged packets to a host-mode port on a loopback address.
    cmd`ct state new ct original ip daddr 127.0.0.0/8 drop`,
    // The rules below leave these packets alone.
    ...ingress.map((bridge) => cmd`iifname "${bridge}" oifname "${bridge}" accept`),
    // This rule keeps out machines on the LAN that route to containers through this host.
    cmd`iifname != "skb*" oifname "skb*" ct state invalid,new goto outsiders`,
    // Podman, unlike Docker, lets other networks reach the containers on its default one.
    cmd`iifname "skb*" oifname "podman*" ct state new goto outsiders`,
    // NAT skips an invalid reply, and the client would answer the unchanged packet with a reset.
    ...ingress.map((bridge) => cmd`ct state invalid iifname "${bridge}" drop`),
    // These rules isolate overlays, whatever the engine does for IPv6.
    ...overlays
      .filter(({ internal }) => !internal)
      .map((overlay) => {
        const toOthers = cmd`oifname "skb*" oifname != ${ownOf(overlay)}`;
        return cmd`iifname "${overlay.bridge}" ${toOthers} ${forwarded} ct state new drop`;
      }),
  ];
}

function egress({ internal, subnets }: OverlayPlan): readonly CommandText[] {
  if (internal) return [];
  return subnets.map(({ subnet }) => {
    const { nft } = WORDS[familyOf(subnet)];
    return cmd`${nft} saddr ${subnet} fib saddr type != local masquerade`;
  });
}

function bridgesOf(bridges: readonly CommandText[]): CommandText {
  const quoted = bridges.toSorted().map((bridge) => cmd`"${bridge}"`);
  return quoted.length === 1 ? joined(quoted, ", ") : cmd`{ ${joined(quoted, ", ")} }`;
}

function subnetsOf(ingress: OverlayPlan, family: Family): CommandText | undefined {
  const subnets = ingress.subnets
    .map(({ subnet }) => subnet)
    .filter((subnet) => familyOf(subnet) === family);
  if (subnets.length === 0) return undefined;
  // A comparison is faster than a set.
  const all = joined(subnets, ", ");
  return subnets.length === 1 ? all : cmd`{ ${all} }`;
}
