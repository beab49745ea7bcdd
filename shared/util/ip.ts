/**
 * IP addresses: `IpNumber` and `IpNetwork` for arithmetic, `IpAddress` for storage and other
 * programs.
 */

export interface IpNumber {
  readonly bits: bigint;
  readonly width: 32 | 128;
}

export interface IpNetwork extends IpNumber {
  readonly prefix: number;
}

declare const brand: unique symbol;
/**
 * Equal addresses are equal strings. Only `parseIpAddress` creates one, so text from other machines
 * is safe in scripts, rules and command lines.
 */
export type IpAddress = string & { readonly [brand]: "IpAddress" };

/**
 * The platform's URL parser reads and writes IPv6, as strictly as Go does. The page loads this file
 * first, which rules out node:net, and ipaddr.js with its 4 KB.
 */
declare class URL {
  constructor(url: string);
  readonly hostname: string;
}

const DECIMAL_BYTE = /^(?:0|[1-9]\d{0,2})$/;
/** An IPv4 address written as IPv6 equals the IPv4 address. */
const MAPPED_HIGH_BITS = 0xffffn;

/** Like Go, and unlike a URL, refuses the short, octal and hexadecimal forms. */
function parseIpv4(text: string): IpNumber | undefined {
  const parts = text.split(".");
  if (parts.length !== 4) return undefined;
  let bits = 0;
  for (const part of parts) {
    if (!DECIMAL_BYTE.test(part) || Number(part) > 255) return undefined;
    bits = bits * 256 + Number(part);
  }
  return { bits: BigInt(bits), width: 32 };
}

/** Returns the form of RFC 5952, in hexadecimal only. Throws unless the text is an address. */
function canonicalIpv6(text: string): string {
  return new URL(`http://[${text}]`).hostname.slice(1, -1);
}

function parseIpv6(text: string): IpNumber | undefined {
  // A URL may have line breaks anywhere, and more after its host.
  if (!/^[\da-f:.]+$/i.test(text)) return undefined;
  let halves: readonly string[];
  try {
    halves = canonicalIpv6(text).split("::");
  } catch {
    return undefined;
  }
  const [head = "", tail = ""] = halves.map((half) =>
    half.split(":").reduce((digits, group) => digits + group.padStart(4, "0"), ""),
  );
  const bits = BigInt(`0x${head.padEnd(32 - tail.length, "0")}${tail}`);
  return bits >> 32n === MAPPED_HIGH_BITS
    ? { bits: bits & 0xffff_ffffn, width: 32 }
    : { bits, width: 128 };
}

export function parseIp(text: string): IpNumber | undefined {
  return text.includes(":") ? parseIpv6(text) : parseIpv4(text);
}

/** Ignores host bits. */
export function parseCidr(text: string): IpNetwork | undefined {
  const slash = text.indexOf("/");
  if (slash < 0) return undefined;
  const address = parseIp(text.slice(0, slash));
  const length = text.slice(slash + 1);
  if (address === undefined || !DECIMAL_BYTE.test(length)) return undefined;
  const prefix = Number(length);
  return prefix <= address.width ? { ...address, prefix } : undefined;
}

export function sameIp(a: IpNumber, b: IpNumber): boolean {
  return a.width === b.width && a.bits === b.bits;
}

export function contains(network: IpNetwork, address: IpNumber): boolean {
  if (network.width !== address.width) return false;
  const shift = BigInt(network.width - network.prefix);
  return network.bits >> shift === address.bits >> shift;
}

export function networkOf(network: IpNetwork): IpNetwork {
  const shift = BigInt(network.width - network.prefix);
  return { ...network, bits: (network.bits >> shift) << shift };
}

export function lastOf(network: IpNetwork): IpNumber {
  const size = 1n << BigInt(network.width - network.prefix);
  return { bits: networkOf(network).bits + size - 1n, width: network.width };
}

/** One must contain the other. */
export function overlap(a: IpNetwork, b: IpNetwork): boolean {
  return contains(a.prefix <= b.prefix ? a : b, a.prefix <= b.prefix ? b : a);
}

/** IPv6 as in RFC 5952. */
export function formatIp({ bits, width }: IpNumber): string {
  if (width === 32) {
    const value = Number(bits);
    return `${value >>> 24}.${(value >>> 16) & 255}.${(value >>> 8) & 255}.${value & 255}`;
  }
  const digits = bits.toString(16).padStart(32, "0");
  return canonicalIpv6(digits.replace(/.{4}(?!$)/g, "$&:"));
}

export function formatCidr(network: IpNetwork): string {
  return `${formatIp(network)}/${network.prefix}`;
}

const networks = (...cidrs: readonly string[]): readonly IpNetwork[] =>
  cidrs.flatMap((cidr) => parseCidr(cidr) ?? []);
const within = (ranges: readonly IpNetwork[], address: IpNumber): boolean =>
  ranges.some((range) => contains(range, address));

/** "This network", multicast, reserved and broadcast; `::` and IPv6 multicast. */
const NOT_UNICAST = networks("0.0.0.0/8", "224.0.0.0/3", "::/128", "ff00::/8");
const LOOPBACK = networks("127.0.0.0/8", "::1/128");

/** Accepts only addresses that one machine can have. */
export function parseIpAddress(text: string): IpAddress | undefined {
  const address = parseIp(text);
  if (address === undefined || within(NOT_UNICAST, address)) return undefined;
  return formatIp(address) as IpAddress;
}

export function isLoopback(address: IpAddress): boolean {
  const parsed = parseIp(address);
  return parsed !== undefined && within(LOOPBACK, parsed);
}
