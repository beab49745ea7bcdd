/** An address at which a port listens: one address of a host, or all of one family. */
import { type IpAddress, parseIp, parseIpAddress } from "../../util/ip.ts";

export type BindAddress = IpAddress | "0.0.0.0" | "::";

export function parseBindAddress(text: string): BindAddress | undefined {
  const address = parseIp(text);
  if (address?.bits !== 0n) return parseIpAddress(text);
  return address.width === 32 ? "0.0.0.0" : "::";
}

export function isWildcard(address: BindAddress): address is "0.0.0.0" | "::" {
  return address === "0.0.0.0" || address === "::";
}

function covers(wide: BindAddress, narrow: BindAddress): boolean {
  return wide === narrow || wide === (narrow.includes(":") ? "::" : "0.0.0.0");
}

/** True if two listeners at these addresses could not have the same port. */
export function collide(a: BindAddress, b: BindAddress): boolean {
  return covers(a, b) || covers(b, a);
}

/** Sorts the addresses, and leaves out each that another one includes. */
export function withoutCovered(addresses: readonly BindAddress[]): readonly BindAddress[] {
  const unique = [...new Set(addresses)].sort();
  return unique.filter((one) => !unique.some((other) => other !== one && covers(other, one)));
}
