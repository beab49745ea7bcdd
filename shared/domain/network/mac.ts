/**
 * Derives MAC addresses from IP addresses, so that agents can add forwarding entries as soon as
 * they know a task.
 */

import { fnv1a } from "../../util/fnv.ts";
import type { Branded } from "../../util/ids.ts";

/** Six bytes in lower-case hex, with colons. */
export type MacAddress = Branded<string, "MacAddress">;

export function parseMac(text: string): MacAddress | undefined {
  return /^[0-9a-f]{2}(?::[0-9a-f]{2}){5}$/.test(text) ? (text as MacAddress) : undefined;
}

/** Docker's scheme: 02:42 and the four bytes. */
export function macOfIpv4(address: string): MacAddress {
  const bytes = address.split(".").map(Number);
  if (
    bytes.length !== 4 ||
    bytes.some((byte) => !(Number.isInteger(byte) && byte >= 0 && byte <= 255))
  ) {
    throw new RangeError(`address: ${address}: expected an IPv4 address`);
  }
  return ["02", "42", ...bytes.map(hex)].join(":") as MacAddress;
}

/** 02:43 and the FNV-1a hash of the text. */
export function macOfIpv6(address: string): MacAddress {
  const hash = fnv1a(address);
  const bytes = [24, 16, 8, 0].map((shift) => hex((hash >>> shift) & 255));
  return ["02", "43", ...bytes].join(":") as MacAddress;
}

const hex = (byte: number): string => byte.toString(16).padStart(2, "0");
