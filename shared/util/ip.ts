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

const DECIMAL_BYTE = /^(?:0|[1-9]\d{0,2})$/;
const HEX_GROUP = /^[0-9a-fA-F]{1,4}$/;
/** An IPv4 address written as IPv6 equals the IPv4 address. */
const MAPPED_HIGH_BITS = 0xffffn;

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

function parseGroups(text: string): bigint[] | undefined {
  if (text === "") return [];
  const groups: bigint[] = [];
  const parts = text.split(":");
  for (const [at, part] of parts.entries()) {
    if (part.includes(".") && at === parts.length - 1) {
      const tail = parseIpv4(part);
      if (tail === undefined) return undefined;
      groups.push(tail.bits >> 16n, tail.bits & 0xffffn);
    } else if (HEX_GROUP.test(part)) {
      groups.push(BigInt(`0x${part}`));
    } else {
      return undefined;
    }
  }
  return groups;
}

function parseIpv6(text: string): IpNumber | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const head = parseGroups(halves[0] ?? "");
  const tail = halves.length === 2 ? parseGroups(halves[1] ?? "") : [];
  if (head === undefined || tail === undefined) return undefined;
  const missing = 8 - head.length - tail.length;
  if (halves.length === 2 ? missing < 1 : missing !== 0) return undefined;
  const groups = [...head, ...new Array<bigint>(missing).fill(0n), ...tail];
  const bits = groups.reduce((sum, group) => (sum << 16n) | group, 0n);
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
  const groups = Array.from({ length: 8 }, (_, at) =>
    ((bits >> BigInt(112 - 16 * at)) & 0xffffn).toString(16),
  );
  const { start, length } = longestZeros(groups);
  if (length < 2) return groups.join(":");
  return `${groups.slice(0, start).join(":")}::${groups.slice(start + length).join(":")}`;
}

function longestZeros(groups: readonly string[]): { start: number; length: number } {
  let best = { start: 0, length: 0 };
  let length = 0;
  for (const [at, group] of groups.entries()) {
    length = group === "0" ? length + 1 : 0;
    if (length > best.length) best = { start: at + 1 - length, length };
  }
  return best;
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
