/** Names of devices, tables and chains in the kernel. */
import { type CommandText, cmd, identifier } from "./commands/command-text.ts";

/** The kernel allows 15 characters. */
const ID_PART = 12;

export const bridgeName = (id: string): CommandText => identifier(`skb${deviceId(id)}`);
export const vxlanName = (id: string): CommandText => identifier(`skx${deviceId(id)}`);

/** No dots, which separate parts of settings: `net.ipv4.conf.DEVICE.rp_filter`. */
function deviceId(id: string): string {
  const [networkId = "", segment = ""] = id.split(".");
  if (segment === "") return networkId.slice(0, ID_PART);
  return `${networkId.slice(0, ID_PART - 1 - segment.length)}-${segment}`;
}

/** The host's end of the link to the name server with that process id. */
export const namesDevice = (pid: number): CommandText => cmd`skn${pid}`;

export const isVxlan = (device: string): boolean => device.startsWith("skx");
export const isOverlayDevice = (device: string): boolean =>
  isVxlan(device) || device.startsWith("skb");

/** On the host and in containers. */
export const TABLE: CommandText = cmd`inet skep`;
/** On the host, for replies into the ingress bridge, and for narrow links. */
export const RETURNS_TABLE: CommandText = cmd`bridge skep`;
/** On the host and in containers, for what must outlast the other tables. */
export const CONNECTIONS_TABLE: CommandText = cmd`inet skep_tcp`;
/** For incoming VXLAN packets, also in the tunnels' namespace. */
export const GUARD_TABLE: CommandText = cmd`inet skep_vxlan`;
/** On the host, for private ports and confined tasks. */
export const LIMITS_TABLE: CommandText = cmd`inet skep_limits`;
/** On the host, between the bridges and the name server. */
export const NAMES_TABLE: CommandText = cmd`netdev skep_names`;
export const NETWORK_LABEL = "skep.network.id";

/**
 * Connection marks. MASQUERADED: forwarded with this node's source address. RETURN: received from
 * another node's mesh; the low bits are its number.
 */
export const MARK_MASK = 0xff000000;
export const MARK_FORWARDED = 0x5b000000;
export const MARK_MASQUERADED = 0x5b010000;
export const MARK_RETURN = 0x5c000000;
/** The packet mark of a frame that does not cross the nodes' link in one piece. */
export const MARK_LARGE = 0x5d000000;

/** iptables' filter chains, before and after the engine's. */
export const FILTER_CHAIN: CommandText = cmd`SKEP-FORWARD`;
export const EGRESS_CHAIN: CommandText = cmd`SKEP-EGRESS`;
/** iptables' raw chain for packets between segments. */
export const SEGMENTS_CHAIN: CommandText = cmd`SKEP-SEGMENTS`;
