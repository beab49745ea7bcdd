/**
 * The addresses of one subnet, handed out in rotation, so that neighbour tables and clients' caches
 * have time to forget a released one.
 *
 * INVARIANT: besides the network's and the broadcast address, only addresses that objects hold are
 * taken. Several objects may hold the same one, as nodes of a network host do.
 */
import {
  contains,
  formatIp,
  type IpAddress,
  type IpNetwork,
  type IpNumber,
  lastOf,
  networkOf,
  parseIp,
} from "../../shared/util/ip.ts";
import { tally } from "../../shared/util/tally.ts";

export class AddressPool {
  readonly subnet: IpNetwork;
  readonly size: bigint;
  readonly #first: bigint;
  readonly #last: bigint;
  readonly #held: Map<bigint, number> = new Map();
  /** Free addresses that the rotation skips, the oldest first. */
  readonly #spared: Set<bigint> = new Set();
  #free: bigint;
  #next: bigint;

  constructor(subnet: IpNetwork, range: IpNetwork | undefined) {
    this.subnet = networkOf(subnet);
    const [low, high] = memberRange(this.subnet);
    const [first, last] = range === undefined ? [low, high] : [networkOf(range), lastOf(range)];
    this.#first = highest(first, low);
    this.#last = lowest(last, high);
    const size = this.#last - this.#first + 1n;
    this.size = size > 0n ? size : 0n;
    this.#free = this.size;
    this.#next = this.#first;
  }

  get free(): bigint {
    return this.#free;
  }

  contains(address: IpNumber): boolean {
    return contains(this.subnet, address);
  }

  isHeld(address: IpNumber): boolean {
    return this.#held.has(address.bits);
  }

  /** Keeps a free address for its last holder, until that would take half of the free ones. */
  spare({ bits }: IpNumber): void {
    if (!this.#held.has(bits)) this.#spared.add(bits);
  }

  hold({ bits }: IpNumber): void {
    this.#spared.delete(bits);
    if (tally(this.#held, bits, 1) === 1 && this.#inRange(bits)) this.#free -= 1n;
  }

  /** Returns whether the address is free now. */
  release({ bits }: IpNumber): boolean {
    if (!this.#held.has(bits) || tally(this.#held, bits, -1) > 0) return false;
    if (this.#inRange(bits)) this.#free += 1n;
    return true;
  }

  next(): IpNumber | undefined {
    if (this.#free <= 0n) return undefined;
    for (const oldest of this.#spared) {
      if (2n * BigInt(this.#spared.size) <= this.#free) break;
      this.#spared.delete(oldest);
    }
    let bits = this.#next;
    while (this.#held.has(bits) || this.#spared.has(bits)) bits = this.#after(bits);
    this.#next = this.#after(bits);
    return { bits, width: this.subnet.width };
  }

  /** Continues the rotation where the previous leader stopped. */
  goOnAfter({ bits }: IpNumber): void {
    if (this.#inRange(bits)) this.#next = this.#after(bits);
  }

  /** Moves the rotation to the middle of the pool, unless it has passed that. */
  skipLowerHalf(): void {
    const middle = this.#first + this.size / 2n;
    if (this.#next < middle) this.#next = middle;
  }

  cidr(address: IpNumber): string {
    return `${formatIp(address)}/${this.subnet.prefix}`;
  }

  #after(bits: bigint): bigint {
    return bits >= this.#last ? this.#first : bits + 1n;
  }

  #inRange(bits: bigint): boolean {
    return bits >= this.#first && bits <= this.#last;
  }
}

function highest(a: IpNumber, b: IpNumber): bigint {
  if (a.bits > b.bits) return a.bits;
  return b.bits;
}

function lowest(a: IpNumber, b: IpNumber): bigint {
  if (a.bits < b.bits) return a.bits;
  return b.bits;
}

export function memberRange(subnet: IpNetwork): readonly [IpNumber, IpNumber] {
  const { width, prefix } = subnet;
  const low = networkOf(subnet).bits;
  const high = lastOf(subnet).bits;
  // Point-to-point subnets have no network address.
  if (width - prefix < 2)
    return [
      { bits: low, width },
      { bits: high, width },
    ];
  // IPv6 has no broadcast, but a subnet-router anycast address.
  return [
    { bits: low + 1n, width },
    { bits: width === 32 ? high - 1n : high, width },
  ];
}

/** Accepts CIDR form or a bare address. */
export function bareAddress(text: string): IpNumber | undefined {
  const slash = text.indexOf("/");
  return parseIp(slash < 0 ? text : text.slice(0, slash));
}

/** @param cidrs as the allocator writes them */
export function isAmong(address: IpAddress, cidrs: readonly string[]): boolean {
  return cidrs.some((cidr) => cidr.startsWith(`${address}/`));
}
