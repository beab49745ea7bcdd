import { contains, parseCidr, parseIp } from "../../util/ip.ts";

/** The ranges for documentation are missing on purpose: they stand for public addresses. */
export const PRIVATE_RANGES: readonly string[] = [
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "fc00::/7",
  // Carriers' NAT, and VPNs such as Tailscale.
  "100.64.0.0/10",
  // Reserved for benchmarks, and used by some VPNs and virtual machines.
  "198.18.0.0/15",
  // Link-local, and IPv6's former site-local range.
  "169.254.0.0/16",
  "fe80::/9",
  // Loopback, and what no machine can have.
  "127.0.0.0/8",
  "0.0.0.0/8",
  "224.0.0.0/3",
  "::/127",
  "ff00::/8",
];
const NOT_PUBLIC = PRIVATE_RANGES.flatMap((cidr) => parseCidr(cidr) ?? []);

/** True if the internet routes packets to this IP address. False for text that is no address. */
export function isPublicAddress(text: string): boolean {
  const address = parseIp(text);
  return address !== undefined && !NOT_PUBLIC.some((range) => contains(range, address));
}
