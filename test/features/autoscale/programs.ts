/** Models of programs and of their loads, which `demand.ts` draws from a seed. */
import type { Rng } from "../../../shared/util/rng.ts";

export const MIB = 2 ** 20;
/** What a task uses at most. Loads are multiples of this. */
export const FULL_CORES = 0.96;
export const TARGET_CORES = 0.5;
const BY_CPU = { "skep.scale.cpu": String(TARGET_CORES) };

export interface Program {
  readonly labels: Readonly<Record<string, string>>;
  /** A task is fully busy for this long, whatever the load. */
  readonly startS: number;
  /** True if it passes a health check and takes its share at once, while it still warms up. */
  readonly servesEarly?: boolean;
  /** True if each unit of the load is a job, which stays with one task and causes no traffic. */
  readonly hasJobs?: boolean;
  /** The entries of `memory.stat`, for a share of the load. */
  readonly memory?: (cores: number, ageS: number) => Readonly<Record<string, number>>;
}

export const between = (rng: Rng, low: number, high: number): number =>
  low + rng.below(high - low + 1);

export const PROGRAMS: Readonly<Record<string, (rng: Rng) => Program>> = {
  quick: () => ({ labels: BY_CPU, startS: 2 }),
  "slow starter": (rng) => ({ labels: BY_CPU, startS: between(rng, 35, 110) }),
  "warms up": (rng) => ({ labels: BY_CPU, startS: between(rng, 35, 110), servesEarly: true }),
  cache: () => ({
    labels: { "skep.scale.memory": "40m" },
    startS: 1,
    memory: (cores, ageS) => ({
      inactive_anon: (0.3 + (40 * cores) / TARGET_CORES) * MIB,
      active_file: Math.min(60, 6 * ageS) * MIB,
      slab_reclaimable: Math.min(30, ageS) * MIB,
    }),
  }),
  "long jobs": () => ({ labels: BY_CPU, startS: 2, hasJobs: true }),
  "slow worker": (rng) => ({ labels: BY_CPU, startS: between(rng, 35, 110), hasJobs: true }),
};

/** A load has its peak at this time, and has had it for long enough to be met. */
export const PEAK_S = 780;
export const END_S = 1_100;

/** Each gives the number of tasks that it would keep fully busy. */
export const LOADS: Readonly<Record<string, (rng: Rng) => (second: number) => number>> = {
  none: () => () => 0,
  step: (rng) => {
    const [atS, peak] = [between(rng, 130, 250), between(rng, 1, 3)];
    return (second) => (second < atS || second > PEAK_S + 150 ? 0 : second > PEAK_S ? 1 : peak);
  },
  wave: (rng) => {
    const peak = between(rng, 2, 3);
    return (second) => {
      const part = Math.min((second - 130) / 300, (PEAK_S + 150 - second) / 150);
      return peak * Math.sin((Math.PI / 2) * Math.max(0, Math.min(1, part)));
    };
  },
};
