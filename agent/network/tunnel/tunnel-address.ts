/**
 * Derives a WireGuard key's address inside the tunnels: `fd` and 120 bits of the key. So addresses
 * need no allocation, and can't be forged with another key.
 */

import type { WireguardKey } from "../../../shared/domain/network/values.ts";
import { formatIp, type IpAddress, parseIpAddress } from "../../../shared/util/ip.ts";

const BYTES = 15;
const PREFIX = 0xfdn;

export function tunnelAddress(publicKey: WireguardKey): IpAddress {
  let bits = PREFIX;
  for (const byte of atob(publicKey).slice(0, BYTES)) {
    bits = (bits << 8n) | BigInt(byte.charCodeAt(0));
  }
  const address = parseIpAddress(formatIp({ bits, width: 128 }));
  if (address === undefined) throw new RangeError(`key ${publicKey}: has no address`);
  return address;
}
