/** Decides when to measure what takes a disk's space. The disk's reports never wait for that. */
import {
  type DiskReport,
  isNearlyFull,
  percentUsed,
} from "../../../../shared/features/problems/disks-topic.ts";
import type { SpaceUser } from "../../../../shared/features/problems/space-users.ts";
import type { Clock, Instant } from "../../../../shared/util/clock.ts";

export interface SpaceWatchOptions {
  readonly clock: Pick<Clock, "now">;
  readonly measure: (disk: DiskReport) => Promise<readonly SpaceUser[]>;
  readonly onMeasured: () => void;
  readonly onFailure: (error: unknown) => void;
}

/** A disk whose percentage stays is measured this often. */
const AGAIN_MS = 300_000;
/** A measurement is followed by a pause that is this many times as long. */
const PAUSE_FACTOR = 10;

export class SpaceWatch {
  readonly #options: SpaceWatchOptions;
  #users: readonly SpaceUser[] | undefined;
  #last: { readonly atMs: Instant; readonly percent: number } | undefined;
  #pausedUntil: Instant = 0;

  constructor(options: SpaceWatchOptions) {
    this.#options = options;
  }

  /** Returns the disk with its last known users, and may start a measurement. */
  withUsers(disk: DiskReport): DiskReport {
    if (!isNearlyFull(disk)) {
      this.#users = undefined;
      this.#last = undefined;
      return disk;
    }
    const now = this.#options.clock.now();
    const percent = percentUsed(disk);
    const isFresh = this.#last?.percent === percent && now - this.#last.atMs < AGAIN_MS;
    if (!isFresh && now >= this.#pausedUntil) void this.#measure(disk, { atMs: now, percent });
    return this.#users === undefined ? disk : { ...disk, users: this.#users };
  }

  async #measure(disk: DiskReport, begun: { atMs: Instant; percent: number }): Promise<void> {
    const { clock, measure, onMeasured, onFailure } = this.#options;
    this.#last = begun;
    this.#pausedUntil = Number.POSITIVE_INFINITY;
    try {
      const users = await measure(disk);
      // The disk has been relieved meanwhile.
      if (this.#last !== begun) return;
      this.#users = users;
      onMeasured();
    } catch (error) {
      onFailure(error);
    } finally {
      this.#pausedUntil = clock.now() + PAUSE_FACTOR * (clock.now() - begun.atMs);
    }
  }
}
