/**
 * Spreads connections over a service's backends: the slots of an nftables map, and the expression
 * that picks a slot.
 */

import { fnv1a } from "../../../../shared/util/fnv.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { type NftSet, nftMap } from "./nft-table.ts";

/**
 * Assigns backends to slots. Backends keep their slots, and the last one fills a gap, so that a
 * removal changes two slots.
 */
export function assignSlots<Target extends string>(
  before: readonly Target[],
  wanted: readonly Target[],
  salt: string,
): readonly Target[] {
  const missing = new Set<Target>(wanted);
  const slots = before.map((one) => (missing.delete(one) ? one : undefined));
  // The salt orders new backends differently for each client, which spreads their first requests.
  const added = [...missing].sort((a, b) => hash(salt + a) - hash(salt + b) || (a < b ? -1 : 1));
  const kept: Target[] = [];
  let end = slots.length;
  for (let at = 0; at < end; at++) {
    let one = slots[at] ?? added.shift();
    while (one === undefined && --end > at) one = slots[end];
    if (one !== undefined) kept.push(one);
  }
  return [...kept, ...added];
}

/** The number is a power of two, and large enough to give backends nearly equal shares. */
export const STICKY_SLOTS = 256;

/**
 * Assigns slots by rendezvous hashing: a slot changes only if its backend goes or a new one wins
 * it.
 */
export function stickySlots<Target extends string>(
  targets: readonly Target[],
  before: readonly Target[] = [],
): readonly Target[] {
  if (targets.length === 0) return [];
  const seen = new Set<Target>(before);
  const same = seen.size === targets.length && targets.every((one) => seen.has(one));
  if (same && before.length === STICKY_SLOTS) return before;
  return Array.from({ length: STICKY_SLOTS }, (_, slot) =>
    targets.reduce((best, one) => {
      const order = hash(`${slot}/${one}`) - hash(`${slot}/${best}`);
      return order > 0 || (order === 0 && one > best) ? one : best;
    }),
  );
}

const ZONES = 65_535;

/** Maps a number to a conntrack zone other than 0, which is the default zone. */
export const zoneAt = (number: number): number => 1 + (number % ZONES);
export const zoneOf = (target: string): number => zoneAt(hash(target));

/** Computes FNV-1a and mixes the result, since FNV's low bits are too alike for similar texts. */
function hash(text: string): number {
  let value = fnv1a(text);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}

export interface Balanced {
  /** This expression picks a slot. */
  readonly by: CommandText;
  /**
   * Each of these expressions looks up a backend, and gets a rule of its own. A packet that is in
   * the old rules while a transaction commits sees the new map, which may lack its slot. The second
   * lookup gives that packet the first slot.
   */
  readonly picks: readonly CommandText[];
}

/** Holds the slots of each map, by the map's name. */
export type BalancerSlots = ReadonlyMap<CommandText, readonly CommandText[]>;

const KEY = cmd`numgen inc mod 65536`;
const FIRST_SLOT = cmd`numgen inc mod 1`;

/** Collects a table's maps of backends. */
export class Balancer {
  readonly sets: Map<CommandText, NftSet> = new Map();
  readonly slots: Map<CommandText, readonly CommandText[]> = new Map();
  readonly #before: BalancerSlots;
  readonly #salt: string;

  constructor(before: BalancerSlots, salt: string) {
    this.#before = before;
    this.#salt = salt;
  }

  /**
   * Adds a map of backends, and returns the expressions that pick from it.
   * @param type is the type of the map's values, such as `ip daddr . tcp dport`
   * @param stick names the packet's fields that identify a client, or is undefined for round robin
   */
  add(
    name: CommandText,
    type: CommandText,
    targets: readonly CommandText[],
    stick: CommandText | undefined,
  ): Balanced {
    const before = this.#before.get(name) ?? [];
    const slots =
      stick === undefined
        ? assignSlots(before, targets, this.#salt)
        : stickySlots(targets.toSorted(), before);
    const by =
      stick === undefined
        ? cmd`numgen inc mod ${slots.length}`
        : cmd`jhash ${stick} mod ${STICKY_SLOTS} seed 0x5bee`;
    this.sets.set(name, slotMap(type, slots));
    this.slots.set(name, slots);
    const keys = stick === undefined && slots.length > 1 ? [by, FIRST_SLOT] : [by];
    return { by, picks: keys.map((key) => cmd`${key} map @${name}`) };
  }
}

export function slotMap(type: CommandText, values: readonly CommandText[]): NftSet {
  const elements = values.map((value, slot) => [cmd`${slot}`, value] as const);
  return { ...nftMap(cmd`typeof ${KEY} : ${type}`, elements), spellings: inBothByteOrders };
}

/**
 * Returns a slot's number in both byte orders, because nftables 1.1.7 stores it with its four bytes
 * reversed. No other form of key will do: 1.0.6 refuses every other type, and 1.0.2 refuses the
 * number as a part of a longer key (test/conformance/nftables). Apart from 0, the reversed numbers
 * are larger than any slot's, so they never collide.
 */
function inBothByteOrders(key: CommandText): readonly CommandText[] {
  const slot = Number(key);
  return slot === 0 ? [key] : [key, cmd`${(slot & 0xff) * 2 ** 24 + (slot >> 8) * 2 ** 16}`];
}
