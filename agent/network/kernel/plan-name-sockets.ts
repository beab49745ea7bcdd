/**
 * Plans the network namespace of the name server's sockets. It has one link to the host, and takes
 * every query that arrives there, whichever bridge's address the client asked. No client sees the
 * namespace's own addresses.
 */
import { type CommandText, cmd } from "./commands/command-text.ts";

/** These addresses are reserved (RFC 7600, RFC 6666), so no network of the cluster has them. */
const OWN_ADDRESSES = { v4: cmd`192.0.0.8`, v6: cmd`100::1` } as const;

/**
 * Returns the lines for `ip` in the new namespace. The link takes a query of any size. Answers are
 * cut into packets that fit every network, because nothing on their path cuts them again.
 *
 * @param host is the id of a process in the host's namespace
 */
export function linkLines(
  device: CommandText,
  host: number,
  hasIpv6: boolean,
): readonly CommandText[] {
  const ipv6 = [
    cmd`-6 addr add ${OWN_ADDRESSES.v6}/128 dev eth0 nodad`,
    cmd`-6 route add default dev eth0 mtu 1280`,
  ];
  return [
    cmd`link add eth0 mtu 65535 type veth peer name ${device} mtu 65535 netns ${host}`,
    cmd`link set eth0 arp off up`,
    cmd`addr add ${OWN_ADDRESSES.v4}/32 dev eth0`,
    cmd`route add default dev eth0 mtu 576`,
    ...(hasIpv6 ? ipv6 : []),
  ];
}

/**
 * These rules deliver each query to the local sockets, although it is still addressed to its
 * bridge's hardware address and IP address.
 */
export const TAKE_QUERIES: CommandText = cmd`
add table netdev skep
add chain netdev skep in { type filter hook ingress device "eth0" priority 0; }
add rule netdev skep in meta pkttype set host
add table inet skep
add chain inet skep in { type nat hook prerouting priority -100; }
add rule inet skep in meta l4proto { tcp, udp } redirect
`;
