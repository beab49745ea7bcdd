/** Writes keepalived's configuration, from parsed values only. It runs no script. */
import type { IpAddress } from "../../../../shared/util/ip.ts";
import {
  type CommandText,
  cmd,
  filePath,
  identifier,
  joined,
} from "../../../network/kernel/commands/command-text.ts";
import { isIpv6 } from "../../../network/kernel/topology.ts";
import type { Placed } from "./plan-holding.ts";

export interface Vrrp {
  readonly addresses: readonly Placed[];
  readonly own: IpAddress;
  readonly peers: readonly IpAddress[];
}

/** Names the address's instance, in keepalived's log too, and the file with its priority. */
export function instanceOf({ address }: Pick<Placed, "address">): CommandText {
  return identifier(`at_${address.replace(/\W/g, "_")}`);
}

/** keepalived adds the file's number to the priority 1, and gives up the address below -253. */
export function priorityText(priority: number | undefined): string {
  return `${priority === undefined ? -254 : priority - 1}\n`;
}

/** Returns an nft script that drops the SYNs to these addresses for a time. Clients repeat them. */
export function pauseOf(addresses: readonly Placed[], forMs: number): CommandText {
  const table = cmd`inet skep_floating`;
  const lines = addresses.map(({ address }, at) => {
    const [family, type] = isIpv6(address) ? [cmd`ip6`, cmd`ipv6_addr`] : [cmd`ip`, cmd`ipv4_addr`];
    return cmd`add table ${table}
add chain ${table} pause { type filter hook prerouting priority raw; }
add set ${table} at${at} { type ${type}; timeout ${forMs}ms; elements = { ${address} }; }
add rule ${table} pause ${family} daddr @at${at} tcp flags & (syn | ack) == syn drop`;
  });
  return joined([cmd`add table ${table}`, cmd`delete table ${table}`, ...lines], "\n");
}

/**
 * When two holders meet after a cut, the loser sends a last advertisement. That makes the winner
 * announce the address at once, or the router would send to the loser for up to 10 s.
 */
export function configurationOf(vrrp: Vrrp, folder: string): CommandText {
  const instances = vrrp.addresses.map((one) => instanceText(one, vrrp, filePath(folder)));
  return cmd`global_defs {
  router_id skep
  vrrp_version 3
  vrrp_garp_master_refresh 10
  vrrp_higher_prio_send_advert true
  max_auto_priority -1
  dynamic_interfaces
}
${joined(instances, "\n")}`;
}

/** Unicast works in clouds too. Another edge takes over after three missed advertisements. */
function instanceText(placed: Placed, { own, peers }: Vrrp, folder: CommandText): CommandText {
  const name = instanceOf(placed);
  // keepalived needs a peer, so an only edge sends to a group that is reserved for experiments.
  const nobody = isIpv6(own) ? cmd`ff02::114` : cmd`224.0.0.254`;
  return cmd`track_file ${name} {
  file ${folder}/${name}
}
vrrp_instance ${name} {
  state BACKUP
  interface ${identifier(placed.peerDevice)}
  virtual_router_id ${placed.routerId}
  priority 1
  advert_int 0.5
  unicast_src_ip ${own}
  check_unicast_src
  unicast_peer {
    ${peers.length === 0 ? nobody : joined(peers, "\n")}
  }
  track_file {
    ${name} weight 1
  }
${addressText(placed, own)}
}
`;
}

/** For an address that a script moves, keepalived only elects: see routed-addresses-driver.ts. */
function addressText(placed: Placed, own: IpAddress): CommandText {
  const { address, prefix, device, routerId, byScript = false } = placed;
  // The node must not take the address for its own: as a source, or as its interface's address.
  const apart = isIpv6(address) ? cmd`preferred_lft 0` : cmd`label skep`;
  const line = cmd`${address}/${prefix} dev ${identifier(device)} ${apart}`;
  const block = (keyword: CommandText, content: CommandText): CommandText =>
    cmd`  ${keyword} {\n    ${content}\n  }`;
  if (!byScript && isIpv6(address) === isIpv6(own)) return block(cmd`virtual_ipaddress`, line);
  // An advertisement must list an address of its own family. These lead nowhere.
  const standIn = isIpv6(own)
    ? cmd`fe80::5b:${routerId}/128 dev lo`
    : cmd`127.0.112.${routerId}/32 dev lo scope host`;
  if (byScript) return block(cmd`virtual_ipaddress`, standIn);
  return joined(
    [block(cmd`virtual_ipaddress`, standIn), block(cmd`virtual_ipaddress_excluded`, line)],
    "\n",
  );
}
