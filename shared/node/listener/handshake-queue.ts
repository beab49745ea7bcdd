/**
 * Chooses the next TLS handshake, and which connection to close. Origins (an IPv4 address, an IPv6
 * /64) share places and turns. Origins of recent cluster members have their own, so that attackers
 * can't crowd them out.
 */
import { SharedSlots } from "./shared-slots.ts";
import { Turns } from "./turns.ts";

export interface QueueLimits {
  /** Each takes a file descriptor. */
  readonly connections: number;
  /** Each takes some 50 KB. */
  readonly handshakes: number;
}

export interface NextHandshake<Item> {
  readonly begin: Item;
  readonly end: Item | undefined;
}

/**
 * While members wait, others get every n-th turn, so that new nodes can join. An attacker's turn
 * costs more than a member's: with every fourth, a flood slowed a cluster's reconnect by half.
 */
const TURNS_FOR_OTHERS = 16;
const MAX_KNOWN_ORIGINS = 10_000;

class Share<Item> {
  readonly connections: SharedSlots<Item>;
  readonly handshakes: SharedSlots<Item>;
  readonly turns = new Turns<Item>();

  constructor(limits: QueueLimits) {
    this.connections = new SharedSlots(limits.connections);
    this.handshakes = new SharedSlots(limits.handshakes);
  }
}

export class HandshakeQueue<Item> {
  readonly #members: Share<Item>;
  readonly #others: Share<Item>;
  readonly #known = new Set<string>();
  readonly #entries = new Map<Item, { readonly origin: string; readonly share: Share<Item> }>();
  #turn = 0;

  constructor(limits: QueueLimits) {
    this.#members = new Share(limits);
    this.#others = new Share(limits);
  }

  /**
   * Returns the connection to close, if any.
   * @param expected a cluster member should be at this origin
   */
  arrive(origin: string, item: Item, expected = false): Item | undefined {
    const share = expected || this.#known.has(origin) ? this.#members : this.#others;
    this.#entries.set(item, { origin, share });
    return share.connections.take(origin, item);
  }

  helloCame(item: Item): void {
    const entry = this.#entries.get(item);
    entry?.share.turns.wait(entry.origin, item);
  }

  get waiting(): boolean {
    return !this.#members.turns.empty || !this.#others.turns.empty;
  }

  next(): NextHandshake<Item> | undefined {
    this.#turn++;
    const othersFirst = this.#turn % TURNS_FOR_OTHERS === 0;
    const [first, second] = othersFirst
      ? [this.#others, this.#members]
      : [this.#members, this.#others];
    const begin = first.turns.next() ?? second.turns.next();
    const entry = begin && this.#entries.get(begin);
    if (begin === undefined || entry === undefined) return undefined;
    return { begin, end: entry.share.handshakes.take(entry.origin, begin) };
  }

  leave(item: Item): void {
    const entry = this.#entries.get(item);
    if (entry === undefined) return;
    const { origin, share } = entry;
    this.#entries.delete(item);
    share.turns.giveUp(origin, item);
    share.handshakes.giveBack(origin, item);
    share.connections.giveBack(origin, item);
  }

  /** A cluster member authenticated from there. */
  knows(origin: string): void {
    // The set forgets the oldest origin first.
    this.#known.delete(origin);
    this.#known.add(origin);
    const [oldest] = this.#known;
    if (oldest !== undefined && this.#known.size > MAX_KNOWN_ORIGINS) this.#known.delete(oldest);
  }
}
