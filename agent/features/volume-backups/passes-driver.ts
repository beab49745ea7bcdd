/** Makes the unfinished snapshots of a task's volumes: without a pause, or all of one moment. */

import { folderName } from "../../../shared/domain/volumes/folders.ts";
import type {
  BackupOrder,
  BackupReport,
  BackupStep,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { flush } from "../../volumes/folder-driver.ts";
import { changedBytes, markChangedFiles } from "./changed-files-driver.ts";
import { type Mirror, NoMirror } from "./mirror/mirror-driver.ts";
import type { Mirrors } from "./mirror/mirrors-loop.ts";
import type { PauseRequest, Pauser } from "./pause-driver.ts";
import type { ResticHost } from "./restic-driver.ts";
import type { VolumeBackup, VolumePass } from "./volume-backup-driver.ts";

export interface CopyJob {
  readonly host: Pick<ResticHost, "clock" | "onActive">;
  readonly pauser: Pick<Pauser, "pause">;
  readonly mirrors: Pick<Mirrors, "use">;
  readonly order: BackupOrder;
  readonly onProgress: (report: BackupReport) => void;
}

type Backups = readonly VolumeBackup[];

const MAX_LIVE_PASSES = 4;
/** After a longer update of the mirrors, so much may have changed that another shortens the pause. */
const LONG_UPDATE_MS = 2_000;
/** Even slow storage takes this much in about a second. */
const LITTLE_BYTES = 2 ** 20;
const STALL_MS = 5_000;

export async function copyLive(job: CopyJob, backups: Backups, signal: AbortSignal): Promise<void> {
  await pass(job, backups, "copying", () => ({ misses: "vanished" }), signal);
}

/** Resolves with the length of the pause. */
export async function copyStill(
  job: CopyJob,
  backups: Backups,
  signal: AbortSignal,
): Promise<number> {
  const work = (mirrors: readonly Mirror[], during: AbortSignal): Promise<number> =>
    copyByMirrors(job, backups, mirrors, during);
  job.onProgress({ state: "copying" });
  try {
    return await job.mirrors.use({ volumes: backups, onActive: job.host.onActive, work }, signal);
  } catch (error) {
    if (!(error instanceof NoMirror)) throw error;
    return copyDirectly(job, backups, error, signal);
  }
}

/** The pause only brings the mirrors up to date. restic reads them when the tasks run again. */
async function copyByMirrors(
  job: CopyJob,
  backups: Backups,
  mirrors: readonly Mirror[],
  signal: AbortSignal,
): Promise<number> {
  const { clock } = job.host;
  let flushedMs = 0;
  for (let passes = 0, beforeMs = Infinity; passes < MAX_LIVE_PASSES; passes++) {
    flushedMs = await flushAll(job, backups, signal);
    for (const mirror of mirrors) await mirror.updateLive(flushedMs, signal);
    const tookMs = clock.now() - flushedMs;
    if (tookMs < LONG_UPDATE_MS || tookMs > beforeMs / 2) break;
    beforeMs = tookMs;
  }
  const updates = await Promise.all(mirrors.map((mirror) => mirror.prepare(flushedMs, signal)));
  let takenMs = 0;
  const work = async (): Promise<void> => {
    takenMs = clock.now();
    await Promise.all(updates.map((update) => update(true)));
  };
  const pausedMs = await pause(job, backups, work, signal);
  const passOf = (at: number): PassOptions => ({
    misses: "none",
    copy: { path: mirrors[at]?.path ?? "", takenMs },
  });
  await pass(job, backups, "copying", passOf, signal);
  for (const mirror of mirrors) await mirror.check(signal);
  return pausedMs;
}

/** The last pass uploads during the pause, so the earlier ones leave it as little as they can. */
async function copyDirectly(
  job: CopyJob,
  backups: Backups,
  why: NoMirror,
  signal: AbortSignal,
): Promise<number> {
  const { clock } = job.host;
  const firstFlushMs = clock.now();
  for (let passes = 1; ; passes++) {
    const flushedMs = await flushAll(job, backups, signal);
    const addedBytes = await pass(job, backups, "copying", () => ({ misses: "any" }), signal);
    // A large file that changes all the time may still add little.
    if (passes === MAX_LIVE_PASSES || (passes > 1 && addedBytes < LITTLE_BYTES)) break;
    let leftBytes = 0;
    for (const { path } of backups) leftBytes += await changedBytes(path, flushedMs, signal);
    if (leftBytes < LITTLE_BYTES) break;
  }
  const work = async (paused: AbortSignal): Promise<void> => {
    for (const { path } of backups) await markChangedFiles(path, firstFlushMs, paused);
    const stalled = new AbortController();
    const end = (): void => stalled.abort(stallError(why));
    let timer = clock.after(STALL_MS, end);
    const onBusy = (): void => {
      timer.cancel();
      timer = clock.after(STALL_MS, end);
    };
    // The tasks don't wait until restic has ended.
    await duringAll([paused, stalled.signal], (during) => {
      const done = pass(job, backups, "paused", () => ({ misses: "none", onBusy }), during);
      const endTimer = (): void => timer.cancel();
      return untilAborted(done.finally(endTimer), during);
    });
  };
  return pause(job, backups, work, signal);
}

function stallError({ message }: NoMirror): ClusterError {
  return new ClusterError(
    "ABORTED",
    `the storage stalled for ${STALL_MS / 1000} s during the pause, so Skep resumed the tasks. ` +
      `The volume has no local mirror, because ${message}`,
  );
}

/** Resolves with the time at which it began. */
async function flushAll(
  { host }: CopyJob,
  backups: Backups,
  signal: AbortSignal,
): Promise<Instant> {
  const beganMs = host.clock.now();
  for (const { path } of backups) await flush(path, signal);
  return beganMs;
}

function pause(
  { order, pauser, onProgress }: CopyJob,
  backups: Backups,
  inPause: PauseRequest["work"],
  signal: AbortSignal,
): Promise<number> {
  // Other tasks may mount the folder that a volume binds.
  const folders = backups.flatMap(({ boundPath: path }) =>
    path === undefined ? [] : folderName({ service: "", path, writes: true }),
  );
  const volumes = [...order.volumes.map(({ name }) => name), ...folders];
  const work = (paused: AbortSignal): Promise<void> => {
    onProgress({ state: "paused" });
    return inPause(paused);
  };
  return pauser.pause({ volumes, limitMs: order.pauseMs, work }, signal);
}

type PassOptions = Omit<VolumePass, "onBytes">;

/** Runs restic for each volume. Resolves with the bytes that were new to the repositories. */
async function pass(
  { onProgress }: CopyJob,
  backups: Backups,
  state: BackupStep,
  optionsOf: (at: number) => PassOptions,
  signal: AbortSignal,
): Promise<number> {
  onProgress({ state });
  let [doneBytes, totalBytes, addedBytes] = [0, 0, 0];
  for (const [at, backup] of backups.entries()) {
    const before = totalBytes;
    const onBytes = (done: number, total: number): void => {
      [doneBytes, totalBytes] = [before + done, before + total];
      onProgress({ state, doneBytes, totalBytes });
    };
    addedBytes += (await backup.pass({ ...optionsOf(at), onBytes }, signal)).addedBytes;
  }
  return addedBytes;
}
