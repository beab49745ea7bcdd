/**
 * Makes TCP connections that this namespace rewrites behave as direct ones do. They depend on their
 * conntrack entries, which the kernel by default forgets after a minute in a half-closed state, and
 * after five minutes with a full window.
 *
 * INVARIANT: the table is never replaced, only its rules are. Deleting the timeout object would
 * take connections' timeouts away, and deleting the sets would take their zones away.
 */
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import { CONNECTIONS_TABLE, MARK_FORWARDED, MARK_MASK } from "../names.ts";
import { eachFamily, FAMILIES, type Family, WORDS } from "../nft/families.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";

/** An idle connection keeps its conntrack entry for five days and an hour. */
export const IDLE_SECONDS = 435_600;
/**
 * A sender repeats what is not acknowledged at least every two minutes, and gives up after about
 * fifteen. More time would only keep an entry for each peer that vanished.
 */
export const UNACKNOWLEDGED_SECONDS = 1_200;

/**
 * Sets the timeout of each TCP state. The kernel also uses `retrans` for a full window. Because
 * `retrans` is no shorter than the states' own timeouts, the kernel uses `unack` for retransmitted
 * data. Long timeouts are safe for closing connections, which a full conntrack table evicts.
 */
const POLICY = joined(
  [
    ...[cmd`established`, cmd`fin_wait`, cmd`close_wait`, cmd`retrans`].map(
      (state) => cmd`${state}: ${IDLE_SECONDS}`,
    ),
    ...[cmd`unack`, cmd`last_ack`].map((state) => cmd`${state}: ${UNACKNOWLEDGED_SECONDS}`),
  ],
  ", ",
);
const LAST = cmd`meta l4proto tcp ct timeout set "lasting"`;

/** The packet mark of a SYN whose old entry leads to a task that is not ready. */
const MARK_STALE = 0x5d000000;
const SECOND_ZONE = 65_535;

/**
 * Returns the chain `mark_stale`, for a table with the sets `ready_v4` and `ready_v6`.
 * @param ours matches the connections that the table balances
 */
export function markStale(ours: (family: Family) => CommandText): NftChain {
  const rules = FAMILIES.map((family) => {
    const { nft, protocol, suffix } = WORDS[family];
    const gone = cmd`ct reply ${nft} saddr != @ready_${suffix}`;
    return cmd`meta nfproto ${protocol} ${ours(family)} ${gone} meta mark set ${MARK_STALE}`;
  });
  return { rules };
}

/** It must run after conntrack and before NAT, where only an old entry has a rewritten destination. */
export const CHECK_STALE: CommandText = cmd`tcp flags & (syn | ack) == syn ct status dnat jump mark_stale`;

/** The chain with `CHECK_STALE` has this priority. */
export const STALE_PRIORITY: CommandText = cmd`-150`;

function forFlows(
  rule: (flow: CommandText, set: CommandText) => CommandText,
): readonly CommandText[] {
  return eachFamily(({ nft, suffix }) =>
    rule(cmd`${nft} saddr . tcp sport . ${nft} daddr . tcp dport`, cmd`@again_${suffix}`),
  );
}

/**
 * A client may use its port again while the old entry still leads to a task that has gone. No rule
 * can remove an entry, so the SYN is dropped, and its repetition begins in another zone.
 */
function renewal(hook: CommandText): Readonly<Record<string, NftChain>> {
  const zone = cmd`ct original zone set ${SECOND_ZONE}`;
  return {
    // This chain runs before all others that set a zone, because a packet keeps its first zone.
    [`zone_${hook}`]: baseChain(
      cmd`filter hook ${hook} priority -310`,
      forFlows((flow, set) => cmd`${flow} ${set} update ${set} { ${flow} } ${zone}`),
    ),
    [`stale_${hook}`]: baseChain(cmd`filter hook ${hook} priority -140`, [
      cmd`meta mark ${MARK_STALE} goto renew`,
    ]),
  };
}

const RENEW: NftChain = {
  rules: [
    ...forFlows((flow, set) => cmd`${flow} ${set} delete ${set} { ${flow} } drop`),
    ...forFlows((flow, set) => cmd`add ${set} { ${flow} } drop`),
  ],
};

const AGAIN = eachFamily(({ type, suffix }) => {
  const key = cmd`${type} . inet_service . ${type} . inet_service`;
  const limits = cmd`flags dynamic, timeout; timeout ${IDLE_SECONDS}s; size 65535`;
  return cmd`again_${suffix} { type ${key}; ${limits}; }`;
});

/** Returns a script that creates or updates the table, and is safe to run repeatedly. */
function scriptOf(
  sets: readonly CommandText[],
  chains: ReadonlyMap<CommandText, NftChain>,
): CommandText {
  const table = CONNECTIONS_TABLE;
  const lines = [
    cmd`add table ${table}`,
    cmd`add ct timeout ${table} lasting { protocol tcp; policy = { ${POLICY} }; }`,
    ...sets.map((set) => cmd`add set ${table} ${set}`),
    ...[...chains].flatMap(([name, { hook, rules }]) => [
      cmd`add chain ${table} ${name}${hook === undefined ? cmd`` : cmd` { ${hook} }`}`,
      cmd`flush chain ${table} ${name}`,
      ...rules.map((rule) => cmd`add rule ${table} ${name} ${rule}`),
    ]),
  ];
  return cmd`${joined(lines, "\n")}\n`;
}

/**
 * This hook sees only a connection's first packet, as all of the type nat do. Its priority puts it
 * before all masquerading.
 */
const NEW_LEAVING = cmd`nat hook postrouting priority 80`;

export const CONTAINER_CONNECTIONS: CommandText = scriptOf(
  AGAIN,
  named({
    renew: RENEW,
    ...renewal(cmd`output`),
    begun: baseChain(NEW_LEAVING, [cmd`ct status dnat ${LAST}`]),
  }),
);

/**
 * This setting makes a container's conntrack accept packets outside the window, such as late
 * duplicates. Otherwise it would not rewrite them, and the receiver would answer with a reset. Each
 * namespace has its own value.
 */
export const BE_LIBERAL = "/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal";

const FORWARDED = cmd`ct mark and ${MARK_MASK} == ${MARK_FORWARDED}`;
const PUBLISHED = cmd`meta l4proto tcp ct status dnat add @published { ct original proto-dst }`;

/**
 * Skep leaves the host's conntrack settings alone, so this table drops our invalid packets before
 * they cause a reset. Its rules learn the published ports from the traffic, because the engine sets
 * up those in host mode.
 */
export const HOST_CONNECTIONS: CommandText = scriptOf(
  [...AGAIN, cmd`published { type inet_service; flags dynamic; size 65536; }`],
  named({
    renew: RENEW,
    ...renewal(cmd`prerouting`),
    ...renewal(cmd`output`),
    ours: { rules: [PUBLISHED, LAST] },
    begun: baseChain(NEW_LEAVING, [
      cmd`oifname "skb*" goto ours`,
      cmd`${FORWARDED} goto ours`,
      cmd`ct status dnat meta oifkind "bridge" goto ours`,
      cmd`iifname "skb*" ${LAST}`,
    ]),
    begun_here: baseChain(cmd`nat hook input priority 80`, [
      cmd`${FORWARDED} goto ours`,
      cmd`iifname "skb*" ${LAST}`,
      cmd`tcp dport @published ${LAST}`,
    ]),
    invalid_tcp: { rules: [cmd`iifname "skb*" drop`, cmd`tcp dport @published drop`] },
    // This chain runs before a firewall, which may answer with a reset too.
    invalid_here: baseChain(cmd`filter hook input priority -10`, [
      cmd`meta l4proto tcp ct state invalid goto invalid_tcp`,
    ]),
  }),
);
