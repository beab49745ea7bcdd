/** Only parsers create these types, so unchecked input never reaches a network rule. */
import type { Branded } from "../../util/ids.ts";

export const PROTOCOLS = ["tcp", "udp", "sctp"] as const;
export type Protocol = (typeof PROTOCOLS)[number];

export function parseProtocol(text: unknown): Protocol | undefined {
  return PROTOCOLS.find((protocol) => protocol === text);
}

/** 1 to 65535. */
export type PortNumber = Branded<number, "PortNumber">;

export function parsePort(value: unknown): PortNumber | undefined {
  const valid = Number.isInteger(value) && Number(value) >= 1 && Number(value) <= 65_535;
  return valid ? (value as PortNumber) : undefined;
}

/** 32 bytes in base64. */
export type WireguardKey = Branded<string, "WireguardKey">;

const WIREGUARD_KEY_BYTES = 32;

export function parseWireguardKey(bytes: Uint8Array): WireguardKey | undefined {
  if (bytes.length !== WIREGUARD_KEY_BYTES) return undefined;
  return bytes.toBase64() as WireguardKey;
}

/** Lower case; labels of at most 63 characters, 253 in all. */
export type DnsName = Branded<string, "DnsName">;

const LABEL = /^[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?$/;
const MAX_NAME = 253;

export function parseDnsName(text: string): DnsName | undefined {
  if (text.length > MAX_NAME) return undefined;
  const name = text.toLowerCase();
  return name.split(".").every((label) => LABEL.test(label)) ? (name as DnsName) : undefined;
}
