/** Tracks taken addresses of the cluster's networks, and finds free ones. */

import { segmentsOf } from "../../shared/domain/network/segments.ts";
import type { Network } from "../../shared/domain/objects.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { type IpAddress, type IpNumber, parseCidr } from "../../shared/util/ip.ts";
import { tally } from "../../shared/util/tally.ts";
import { AddressPool, bareAddress, isAmong } from "./address-pool.ts";

export type WantedAddress = "free" | "taken" | "outside";

/** One pool per address family. */
type Segment = readonly AddressPool[];

export class AddressBook {
  readonly #networks: Map<NetworkId, readonly Segment[]> = new Map();
  /** Subnets never overlap, so a fixed address needs no network here, and may come before it. */
  readonly #reserved: Map<IpAddress, number> = new Map();

  putNetwork(network: Network): void {
    if (network.ipam === undefined || this.#networks.has(network.id)) return;
    const segments = segmentsOf(network.ipam.pools).map((pools) =>
      pools.flatMap(({ subnet, ipRange }): AddressPool[] => {
        const parsed = parseCidr(subnet);
        return parsed === undefined
          ? []
          : [new AddressPool(parsed, ipRange === undefined ? undefined : parseCidr(ipRange))];
      }),
    );
    this.#networks.set(network.id, segments);
    for (const { gateway } of network.ipam.pools) this.hold(network.id, gateway);
    for (const { AuxiliaryAddresses } of network.spec.IPAM?.Config ?? []) {
      for (const address of Object.values(AuxiliaryAddresses ?? {})) this.hold(network.id, address);
    }
    for (const address of this.#reserved.keys()) this.#reserveOn(network.id, address);
  }

  /** Keeps a service's fixed address out of the rotation, also while no task has it. */
  reserve(address: IpAddress): void {
    if (tally(this.#reserved, address, 1) > 1) return;
    for (const id of this.#networks.keys()) this.#reserveOn(id, address);
  }

  /** People who fix one address soon fix the next low one, which should still be free then. */
  #reserveOn(id: NetworkId, address: IpAddress): void {
    this.hold(id, address);
    this.#find(id, address)?.pool.skipLowerHalf();
  }

  /** Returns the networks on which the address is free now. */
  unreserve(address: IpAddress): readonly NetworkId[] {
    if (tally(this.#reserved, address, -1) > 0) return [];
    return [...this.#networks.keys()].filter((id) => this.release(id, address));
  }

  isReserved(address: IpAddress): boolean {
    return this.#reserved.has(address);
  }

  /**
   * Returns the fixed addresses (CIDR), and the next address of each other family of their segment.
   * Returns undefined if such a family has no room.
   */
  completed(id: NetworkId, fixed: readonly IpAddress[]): readonly string[] | undefined {
    const segment = (this.#networks.get(id) ?? []).find((pools) =>
      pools.some((pool) => ownIn(pool, fixed) !== undefined),
    );
    const found = (segment ?? []).flatMap((pool) => {
      const own = ownIn(pool, fixed);
      return own === undefined ? nextIn(pool) : [this.judge(id, own).cidr];
    });
    return found.length === segment?.length ? found : undefined;
  }

  removeNetwork(id: NetworkId): void {
    this.#networks.delete(id);
  }

  hold(id: NetworkId, text: string): void {
    const found = this.#find(id, text);
    found?.pool.hold(found.address);
  }

  spare(id: NetworkId, text: string): void {
    const found = this.#find(id, text);
    found?.pool.spare(found.address);
  }

  /** Returns whether the address is free now. */
  release(id: NetworkId, text: string): boolean {
    const found = this.#find(id, text);
    return found?.pool.release(found.address) ?? false;
  }

  /**
   * The next address of each family (CIDR), all from the first segment with room. Call `hold`
   * before the next call, which would return the same ones.
   * @param spare how many addresses to leave for others, by the subnet's size
   */
  next(id: NetworkId, spare: (size: bigint) => bigint): readonly string[] | undefined {
    for (const segment of this.#networks.get(id) ?? []) {
      if (segment.length === 0 || segment.some(({ free, size }) => free <= spare(size))) continue;
      const found = segment.flatMap((pool) => {
        const address = pool.next();
        return address === undefined ? [] : [pool.cidr(address)];
      });
      if (found.length === segment.length) return found;
    }
    return undefined;
  }

  /**
   * An address in every subnet for a node's bridges. Keeps those in `kept`, because a new address
   * means a new bridge.
   *
   * Among several segments, full ones are skipped (the pool's gateway stands in). A bridge has
   * addresses in all families or in none, since peers derive its MAC address from them.
   */
  nextEach(
    id: NetworkId,
    kept: readonly string[],
  ): { readonly addresses: readonly string[]; readonly short: boolean } {
    const segments = this.#networks.get(id) ?? [];
    if (segments.length > 1) {
      const own = segments.flat().flatMap((pool) => ownIn(pool, kept) ?? []);
      if (own.length > 0) return { addresses: own, short: false };
      const roomy = segments.filter((segment) => segment.every(({ free }) => free > 0n));
      return { addresses: roomy.flat().flatMap(nextIn), short: roomy.length === 0 };
    }
    const addresses: string[] = [];
    let short = false;
    for (const pool of segments.flat()) {
      const known = ownIn(pool, kept);
      const found = known === undefined ? nextIn(pool) : [known];
      if (found.length === 0) short = true;
      addresses.push(...found);
    }
    return { addresses, short };
  }

  /** Whether one container can have all of these addresses. */
  areOfOneSegment(id: NetworkId, texts: readonly string[]): boolean {
    const addresses = texts.flatMap((text) => bareAddress(text) ?? []);
    return (this.#networks.get(id) ?? []).some((segment) =>
      addresses.every((address) => segment.some((pool) => pool.contains(address))),
    );
  }

  judge(id: NetworkId, text: string): { readonly kind: WantedAddress; readonly cidr: string } {
    const found = this.#find(id, text);
    if (found === undefined) return { kind: "outside", cidr: text };
    const { pool, address } = found;
    return { kind: pool.isHeld(address) ? "taken" : "free", cidr: pool.cidr(address) };
  }

  goOnAfter(id: NetworkId, text: string): void {
    const found = this.#find(id, text);
    const isFixed = [...this.#reserved.keys()].some((address) => isAmong(address, [text]));
    if (!isFixed) found?.pool.goOnAfter(found.address);
  }

  #find(id: NetworkId, text: string): { pool: AddressPool; address: IpNumber } | undefined {
    const address = bareAddress(text);
    if (address === undefined) return undefined;
    const pool = (this.#networks.get(id) ?? [])
      .flat()
      .find((candidate) => candidate.contains(address));
    return pool === undefined ? undefined : { pool, address };
  }
}

function ownIn(pool: AddressPool, kept: readonly string[]): string | undefined {
  return kept.find((text) => {
    const address = bareAddress(text);
    return address !== undefined && pool.contains(address);
  });
}

function nextIn(pool: AddressPool): readonly string[] {
  const address = pool.next();
  return address === undefined ? [] : [pool.cidr(address)];
}
