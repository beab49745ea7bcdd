/** Identifies where a connection comes from. */
import { formatIp, networkOf, parseIp } from "../../util/ip.ts";

export interface PeerAddress {
  /** IPv4 in dotted form, also for `::ffff:10.0.0.1`. */
  readonly host: string;
  readonly port: number;
}

/** A site has at least a /64. */
const IPV6_SITE_BITS = 64;

export function peerAddress(host: string, port: number): PeerAddress {
  const ip = parseIp(host);
  return { host: ip === undefined ? host : formatIp(ip), port };
}

/** Connections of one origin share their places and turns. */
export function originOf({ host }: Pick<PeerAddress, "host">): string {
  const ip = parseIp(host);
  if (ip === undefined || ip.width === 32) return host;
  return formatIp(networkOf({ ...ip, prefix: IPV6_SITE_BITS }));
}
