/** Tells a figure that keeps growing from one that warms up or swings. */

/** Fewer samples say nothing. */
export const LEAST_SAMPLES = 9;
const TOLERANCE = 1.05;

/** True if all of the last third is above all of the middle third. The first third is the warm-up. */
export function keepsGrowing(samples: readonly number[]): boolean {
  if (samples.length < LEAST_SAMPLES) return false;
  const third = Math.floor(samples.length / 3);
  const middle = samples.slice(-2 * third, -third);
  return Math.min(...samples.slice(-third)) > TOLERANCE * Math.max(...middle);
}
