/**
 * Rotates this network host's WireGuard keys. A new key is used when all peers have it and answer
 * it; the old one stays for peers that still use it. Each key has its own device and port, so that
 * no packet is lost.
 *
 * INVARIANT: a ring's keys have different slots; `next` and `previous` never exist together.
 */

import type { WireguardKey } from "../../../shared/domain/network/values.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { jsonIn } from "../../../shared/util/json.ts";

/** Index of the device and of the port. */
export type KeySlot = 0 | 1;

export interface TunnelKey {
  readonly privateKey: WireguardKey;
  readonly publicKey: WireguardKey;
  readonly slot: KeySlot;
  /** When it came into use; for `next`, when it was made. */
  readonly since: Instant;
}

export interface Keyring {
  readonly current: TunnelKey;
  /** Announced, not in use yet. */
  readonly next?: TunnelKey;
  /** Replaced, but some peers may still use it. */
  readonly previous?: TunnelKey;
}

export type WireGuardKeyPair = Pick<TunnelKey, "privateKey" | "publicKey">;

export interface RotationFacts {
  readonly now: Instant;
  readonly periodMs: number;
  /** Our key that all peers have, according to the managers. */
  readonly known: string;
  /** Keys of peers with a recent handshake. */
  readonly answering: Readonly<Record<KeySlot, ReadonlySet<string>>>;
}

export const ROTATIONS = ["announce", "switch", "retire"] as const;
export type Rotation = (typeof ROTATIONS)[number];

/** WireGuard's Reject-After-Time, after which a session ends. */
export const SESSION_MS = 180_000;
const SOON_MS = 1_000;
const LATER_MS = 10_000;
/** Timers can't run for weeks, and clocks may be reset. */
const LATEST_MS = 3_600_000;

export function newRing(pair: WireGuardKeyPair, now: Instant): Keyring {
  return { current: { ...pair, slot: 0, since: now } };
}

export function keysOf({ current, next, previous }: Keyring): readonly TunnelKey[] {
  return [current, next, previous].filter((key) => key !== undefined);
}

/**
 * | case | next | previous | current key is due | and                                | then     |
 * | A    | no   | no       | yes                |                                    | announce |
 * | B    | no   | yes      | yes                |                                    | announce |
 * | C    | no   | yes      | no                 | previous key unused for SESSION_MS | retire   |
 * | D    | yes  |          |                    | all peers have it and answer it    | switch   |
 *
 * A peer that answers only the current key may have a blocked port: then the key stays.
 */
export function decideRotation(ring: Keyring, facts: RotationFacts): Rotation | undefined {
  const { current, next, previous } = ring;
  const { now, periodMs, known, answering } = facts;
  if (next !== undefined) {
    const answered = [...answering[current.slot]].every((peer) => answering[next.slot].has(peer));
    return known === next.publicKey && answered ? "switch" : undefined;
  }
  if (now - current.since >= periodMs) return "announce";
  if (previous === undefined || now - current.since < SESSION_MS) return undefined;
  return answering[previous.slot].size === 0 ? "retire" : undefined;
}

export function lookAt({ current, next, previous }: Keyring, facts: RotationFacts): Instant {
  if (next !== undefined) return facts.now + SOON_MS;
  const due = Math.max(facts.now + SOON_MS, current.since + facts.periodMs);
  return Math.min(due, facts.now + (previous === undefined ? LATEST_MS : LATER_MS));
}

/** @param fresh the key pair to announce */
export function rotate(
  ring: Keyring,
  step: Rotation,
  now: Instant,
  fresh: WireGuardKeyPair,
): Keyring {
  const { current, next } = ring;
  switch (step) {
    case "announce":
      return { current, next: { ...fresh, slot: current.slot === 0 ? 1 : 0, since: now } };
    case "switch":
      if (next === undefined) return ring;
      return { current: { ...next, since: now }, previous: current };
    case "retire":
      return { current };
  }
}

/** Undefined: not a ring. */
export function parseRing(text: string): Keyring | undefined {
  const ring = jsonIn(text) as Partial<Keyring> | null | undefined;
  if (typeof ring !== "object" || ring === null || !isKey(ring.current)) return undefined;
  const { current, next, previous } = ring;
  if (next !== undefined) return isKey(next) ? { current, next } : undefined;
  if (previous !== undefined) return isKey(previous) ? { current, previous } : undefined;
  return { current };
}

const BASE64_KEY = /^[A-Za-z0-9+/]{43}=$/;

function isKey(key: TunnelKey | undefined): key is TunnelKey {
  return (
    typeof key === "object" &&
    BASE64_KEY.test(key.privateKey) &&
    BASE64_KEY.test(key.publicKey) &&
    (key.slot === 0 || key.slot === 1) &&
    Number.isFinite(key.since)
  );
}
