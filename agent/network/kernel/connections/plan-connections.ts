/**
 * Makes TCP connections that this namespace rewrites behave as direct ones do. They depend on their
 * conntrack entries, which the kernel by default forgets after a minute in a half-closed state, and
 * after five minutes with a full window.
 *
 * The VXLAN packets around them stay tracked too. `notrack` would save a little time, but a firewall
 * that accepts them only as new connections would then drop them.
 *
 * INVARIANT: the table is never replaced, only its rules are. Deleting a timeout object would
 * take connections' timeouts away.
 */
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import { CONNECTIONS_TABLE, MARK_FORWARDED, MARK_MASK } from "../names.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";

/** An idle connection keeps its conntrack entry for five days and an hour. */
export const IDLE_SECONDS = 435_600;
/**
 * A sender repeats what is not acknowledged at least every two minutes, and gives up after about
 * fifteen. More time would only keep an entry for each peer that vanished.
 */
export const UNACKNOWLEDGED_SECONDS = 1_200;
/**
 * The mesh forgets a SYN that no task answers, so that the client's next SYN meets the current
 * rules. Otherwise each repetition would follow the first one, also to a port that the task's node
 * has closed meanwhile. The time must cover a round trip between two nodes, but not to the client.
 */
const UNANSWERED_SECONDS = 2;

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

function addTimeouts(name: CommandText, policy: CommandText): CommandText {
  return cmd`add ct timeout ${CONNECTIONS_TABLE} ${name} { protocol tcp; policy = { ${policy} }; }`;
}

/** Returns a script that creates or updates the table, and is safe to run repeatedly. */
function scriptOf(
  declarations: readonly CommandText[],
  chains: ReadonlyMap<CommandText, NftChain>,
): CommandText {
  const table = CONNECTIONS_TABLE;
  const lines = [
    cmd`add table ${table}`,
    addTimeouts(cmd`lasting`, POLICY),
    ...declarations,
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
  [],
  named({ begun: baseChain(NEW_LEAVING, [cmd`ct status dnat ${LAST}`]) }),
);

/**
 * This setting makes a container's conntrack accept packets outside the window, such as late
 * duplicates. Otherwise it would not rewrite them, and the receiver would answer with a reset. Each
 * namespace has its own value.
 */
export const BE_LIBERAL = "/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal";

const FORWARDED = cmd`ct mark and ${MARK_MASK} == ${MARK_FORWARDED}`;
const PUBLISHED = cmd`ct status dnat meta l4proto tcp add @published { ct original proto-dst }`;
const BALANCED = cmd`${FORWARDED} meta l4proto tcp ct timeout set "balanced" accept`;

/**
 * Skep leaves the host's conntrack settings alone, so this table drops our invalid packets before
 * they cause a reset. Its rules learn the published ports from the traffic, because the engine sets
 * up those in host mode.
 */
export const HOST_CONNECTIONS: CommandText = scriptOf(
  [
    cmd`add set ${CONNECTIONS_TABLE} published { type inet_service; flags dynamic; }`,
    addTimeouts(cmd`balanced`, cmd`${POLICY}, syn_sent: ${UNANSWERED_SECONDS}`),
  ],
  named({
    ours: { rules: [PUBLISHED, BALANCED, LAST] },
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
      cmd`ct state invalid meta l4proto tcp goto invalid_tcp`,
    ]),
  }),
);
