/** Checks in rounds that each of the node's disks takes a synced write. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import {
  DISK_HANG_MS,
  DISK_PROBE_PERIOD_MS,
  type DiskFault,
} from "../../../../shared/features/problems/disk-faults.ts";
import type { DiskUse } from "../../../../shared/features/problems/disks-topic.ts";
import { sleep, sleepUntilTick } from "../../../../shared/node/sleep.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { resultOfError } from "./write-driver.ts";

export interface DiskProbeOptions {
  readonly clock: Clock;
  /** The engine's folders are added when it has named them. */
  readonly folders: ReadonlyMap<DiskUse, string>;
  readonly expectsEngine: boolean;
  readonly write: (use: DiskUse, folder: string) => Promise<void>;
  readonly hasProbeFile: (use: DiskUse, folder: string) => Promise<boolean>;
  readonly awaitFreeThread: () => Promise<void>;
  readonly report: (results: ReadonlyMap<DiskUse, ProbeResult>) => void;
}

/** How long a round waits for its writes. While a disk is in doubt, the next round follows at once. */
const ROUND_MS = 1_000;
/** After an error, so many writes in a row must succeed. A dying disk still takes some. */
const WRITES_TO_RECOVER = 5;
const HANGS: ProbeResult = {
  state: "failing",
  cause: "hang" satisfies DiskFault,
  detail: `a synced write has not ended for over ${DISK_HANG_MS / 1_000} s`,
};
const NO_THREAD: ProbeResult = {
  state: "not-checked",
  detail: "all of skepd's threads wait for other files",
};

export async function probeDisks(options: DiskProbeOptions, signal: AbortSignal): Promise<void> {
  const { clock, folders } = options;
  const disks = new Map<DiskUse, ProbedDisk>();
  // A report without the engine's disk would end a problem that the last skepd has reported.
  for (let waitedMs = 0; waitedMs < DISK_PROBE_PERIOD_MS; waitedMs += ROUND_MS) {
    await sleep(clock, ROUND_MS, signal);
    if (!options.expectsEngine || folders.has("engine")) break;
  }
  while (!signal.aborted) {
    for (const [use, disk] of disks) if (folders.get(use) !== disk.folder) disks.delete(use);
    for (const [use, folder] of folders)
      cached(disks, use, () => new ProbedDisk(options, use, folder)).beginRound();
    await sleep(clock, ROUND_MS, signal);
    if (signal.aborted) return;
    const results = new Map<DiskUse, ProbeResult>();
    for (const [use, disk] of disks) {
      const result = disk.endRound();
      if (result !== undefined) results.set(use, result);
    }
    // The leader keeps what it knew before a restart of skepd until each disk has a result.
    if (results.size === disks.size) options.report(results);
    if (![...disks.values()].some((disk) => disk.isInDoubt))
      await sleepUntilTick(clock, DISK_PROBE_PERIOD_MS - ROUND_MS, signal);
  }
}

/** INVARIANT: a disk has one write at a time, so a hang holds only one thread. */
class ProbedDisk {
  readonly #options: DiskProbeOptions;
  readonly #use: DiskUse;
  readonly folder: string;
  #result: ProbeResult | undefined;
  /** The wait is counted in rounds, so that a jump of the clock or a suspended skepd is no hang. */
  #open: { waitedMs: number; hasThread: boolean } | undefined;
  #wasWritable: boolean;
  #writesToRecover = 0;

  constructor(options: DiskProbeOptions, use: DiskUse, folder: string) {
    this.#options = options;
    this.#use = use;
    this.folder = folder;
    this.#wasWritable = use === "skepd";
  }

  get isInDoubt(): boolean {
    return this.#open !== undefined || this.#result?.state === "failing";
  }

  beginRound(): void {
    if (this.#open === undefined) void this.#write();
  }

  /** Returns undefined while the first write is under way. */
  endRound(): ProbeResult | undefined {
    const open = this.#open;
    if (open !== undefined) {
      const noteThread = (): void => {
        open.hasThread = true;
      };
      if (open.waitedMs === 0) this.#options.awaitFreeThread().then(noteThread, noteThread);
      open.waitedMs += ROUND_MS;
      // Writes to skepd's own disk may hold all threads. That must not take tasks off the engine's.
      const isToBlame = open.hasThread || this.#use === "skepd";
      if (open.waitedMs >= DISK_HANG_MS) this.#result = isToBlame ? HANGS : NO_THREAD;
    }
    return this.#result && { ...this.#result, about: [this.folder] };
  }

  async #write(): Promise<void> {
    this.#open = { waitedMs: 0, hasThread: false };
    try {
      await this.#options.write(this.#use, this.folder);
      this.#wasWritable = true;
      if (--this.#writesToRecover <= 0) this.#result = { state: "ok" };
    } catch (error) {
      this.#wasWritable ||= await this.#options.hasProbeFile(this.#use, this.folder);
      this.#result = resultOfError(error, this.#wasWritable);
      this.#writesToRecover = this.#result.state === "failing" ? WRITES_TO_RECOVER : 0;
    } finally {
      this.#open = undefined;
    }
  }
}
