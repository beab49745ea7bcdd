/** Computes the pause before the next attempt at something that keeps failing. */
import type { Rng } from "./rng.ts";

export interface Backoff {
  /** The pause after the first failure. Each further failure doubles it. */
  readonly firstMs: number;
  /** The longest pause. */
  readonly mostMs: number;
}

/**
 * Returns the pause after `failures` failures in a row, where the first failure is 1.
 *
 * With `rng`, the pause is shortened at random by up to half, so that clients that failed together
 * do not retry together. That takes exactly one value from `rng`.
 *
 * @example backoffMs({ firstMs: 100, mostMs: 1_000 }, 3) === 400
 */
export function backoffMs({ firstMs, mostMs }: Backoff, failures: number, rng?: Rng): number {
  const pauseMs = Math.min(firstMs * 2 ** (failures - 1), mostMs);
  return rng === undefined ? pauseMs : pauseMs * (0.5 + rng.fraction() / 2);
}
