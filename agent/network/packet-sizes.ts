/**
 * Works out the sizes of an overlay's packets from the MTU of the link between the nodes.
 *
 * A device below 1280 bytes has no IPv6, so an overlay keeps that MTU on a narrower link too. Its
 * largest packets then cross the link in two fragments: see kernel/overlay/plan-narrow-link.ts. So
 * do those of a network that was encrypted in place.
 */
import { mtuOptionOf } from "../../shared/domain/network/mtu-option.ts";
import type { OverlayNetwork } from "./model.ts";

type SizedNetwork = Pick<OverlayNetwork, "encrypted" | "keepsPlainMtu" | "options">;

export interface Link {
  readonly mtu: number;
  /** The node's address. Its family decides the size of the outer headers. */
  readonly address: string;
}

export interface PacketSizes {
  /** The overlay's MTU, unless the user has set one. */
  readonly mtu: number;
  /** The largest packet that crosses the link in one piece. */
  readonly whole: number;
  /** The largest packet that crosses it at all. */
  readonly largest: number;
}

export const IPV6_MIN_MTU = 1280;
/** Outer IP, UDP and VXLAN headers, and the inner Ethernet header. Inside a tunnel, IP is IPv6. */
const VXLAN_BYTES = { v4: 50, v6: 70 };
/** Outer IP, UDP and WireGuard headers. */
const WIREGUARD_BYTES = { v4: 60, v6: 80 };
/** WireGuard pads a packet to a multiple of this size, but not beyond its device's MTU. */
const WIREGUARD_BLOCK = 16;
/** With WireGuard's headers and padding, a larger packet would not fit into a datagram. */
const MAX_TUNNEL_MTU = 65_440;

const familyOf = ({ address }: Link): "v4" | "v6" => (address.includes(":") ? "v6" : "v4");

/** @param widest the largest MTU of the networks that share the tunnel */
export function packetSizes(link: Link, isEncrypted: boolean, widest = 0): PacketSizes {
  return isEncrypted ? encryptedSizes(link, widest) : plainSizes(link);
}

export function overlayMtu(link: Link, network: SizedNetwork): number {
  const hasTunnelSize = network.encrypted && network.keepsPlainMtu !== true;
  return mtuOptionOf(network.options) ?? packetSizes(link, hasTunnelSize).mtu;
}

/** Returns the largest MTU of the encrypted networks, or 0 if there is none. */
export function widestEncrypted(link: Link, networks: readonly SizedNetwork[]): number {
  const encrypted = networks.filter((network) => network.encrypted);
  return Math.max(0, ...encrypted.map((network) => overlayMtu(link, network)));
}

/** Returns the MTU of the WireGuard devices, which carry the packets of every encrypted network. */
export function tunnelMtu(link: Link, widest = 0): number {
  const carried = Math.max(encryptedSizes(link, widest).mtu, widest);
  return Math.min(carried + VXLAN_BYTES.v6, MAX_TUNNEL_MTU);
}

function plainSizes(link: Link): PacketSizes {
  const whole = link.mtu - VXLAN_BYTES[familyOf(link)];
  // Linux fragments VXLAN packets only over IPv4.
  const largest = familyOf(link) === "v4" ? Number.POSITIVE_INFINITY : whole;
  return { mtu: Math.max(IPV6_MIN_MTU, whole), whole, largest };
}

function encryptedSizes(link: Link, widest: number): PacketSizes {
  const payload = link.mtu - WIREGUARD_BYTES[familyOf(link)];
  const fitting = payload - VXLAN_BYTES.v6;
  const mtu = Math.max(IPV6_MIN_MTU, fitting);
  const padding = fitting < Math.max(mtu, widest) ? payload % WIREGUARD_BLOCK : 0;
  return { mtu, whole: fitting - padding, largest: MAX_TUNNEL_MTU - VXLAN_BYTES.v6 };
}

/** Returns why the network's full-size packets can't cross the link, if they can't. */
export function misfitOf(
  { mtu, encrypted }: { readonly mtu: number; readonly encrypted: boolean },
  link: Link,
): string | undefined {
  const { largest } = packetSizes(link, encrypted);
  if (mtu <= largest) return undefined;
  const advice = largest < IPV6_MIN_MTU ? "with encryption" : "without its MTU option";
  return `datagrams above ${largest} bytes do not fit the ${link.mtu} of this node's network. Create the network again ${advice}`;
}
