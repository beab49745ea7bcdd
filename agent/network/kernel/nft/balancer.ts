/**
 * Spreads connections over a service's backends: the slots of an nftables map, and the expression
 * that picks a slot.
 */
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
  // Spreads the clients' first requests.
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

/** A power of two, large enough for nearly equal shares. */
export const STICKY_SLOTS = 256;

/** Rendezvous hashing: only a removed backend's slots move. */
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

/** A conntrack zone other than 0, the default zone. */
export const zoneAt = (number: number): number => 1 + (number % ZONES);
export const zoneOf = (target: string): number => zoneAt(hash(target));

/** FNV-1a with a final mix: its low bits are too similar for similar texts. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) {
    value = Math.imul(value ^ text.charCodeAt(at), 0x01000193);
  }
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}

export interface Balanced {
  /** Picks a slot. */
  readonly by: CommandText;
  /**
   * Lookups of a backend, one for each rule. A packet that is in the old rules while a transaction
   * commits sees the new map, which may lack its slot. The second lookup gives it the first slot.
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
   * @param type such as `ip daddr . tcp dport`
   * @param stick the client's part of a packet; undefined: round-robin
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
 * nftables 1.1.7 stores a slot's number with its four bytes reversed. No other form of key will do:
 * 1.0.6 refuses every other type, and 1.0.2 refuses the number as a part of a longer key
 * (test/conformance/nftables). The reversed numbers, but for 0, lie above all slots.
 */
function inBothByteOrders(key: CommandText): readonly CommandText[] {
  const slot = Number(key);
  return slot === 0 ? [key] : [key, cmd`${(slot & 0xff) * 2 ** 24 + (slot >> 8) * 2 ** 16}`];
}
