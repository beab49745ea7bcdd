/** Measures the node's disks every few seconds, and reports changes that a person would notice. */

import { stat, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import {
  type DiskReport,
  type DiskUse,
  NOTICEABLE_BYTES,
  percentUsed,
} from "../../../../shared/features/problems/disks-topic.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { noteFailure } from "../../../../shared/node/loop-health.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import { withTimeout } from "../../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import { EngineClient } from "../../../engine/client-driver.ts";
import type { EngineInfo } from "../../../engine/engine-types.ts";
import { findContainerdRoot } from "../../../engine/storage-driver.ts";
import { SpaceMeter } from "./space-driver.ts";
import { SpaceWatch } from "./space-loop.ts";

const PERIOD_MS = 5_000;
/** Docker starts several processes to answer `/info`, so the loop asks only every five minutes. */
const ROUNDS_PER_QUESTION = 60;

export async function reportDisks(
  { config, runtime, clock, logger, signal }: CapabilityNode,
  report: (use: DiskUse, disk: DiskReport | undefined) => void,
  onEngineFolder: (use: DiskUse, folder: string) => void,
): Promise<void> {
  const told = new Map<DiskUse, DiskReport>();
  const tell = (use: DiskUse, disk: DiskReport): void => {
    if (!differs(told.get(use), disk)) return;
    told.set(use, disk);
    report(use, disk);
  };
  const volumes = runtime.name === "docker" ? runtime.volumes : undefined;
  const failed = (error: unknown): undefined => {
    logger.debug({ error: messageOf(error) }, "cannot measure a disk");
    // An engine's folder may be out of skepd's reach for good.
    if (told.has("engine")) noteFailure({ name: "measuring the disks" }, error, 4 * PERIOD_MS);
  };
  let engineDisk: DiskReport | undefined;
  const tellEngine = (): void => engineDisk && tell("engine", space.withUsers(engineDisk));
  let client: EngineClient | undefined;
  const engine = (): EngineClient => (client ??= new EngineClient(config.engine));
  let meter: SpaceMeter | undefined;
  const space = new SpaceWatch({
    clock,
    measure(disk) {
      meter ??= new SpaceMeter({
        engine: engine(),
        root: hostRoot(),
        dataRoot: config.dataRoot,
        logger,
      });
      return meter.measure(disk, signal, !told.has("images"));
    },
    onMeasured: tellEngine,
    onFailure: failed,
  });
  let volumesPath: string | undefined;
  /** Returns the device, or undefined if the engine's folder is out of skepd's reach. */
  const measureEngine = async (): Promise<number | undefined> => {
    if (volumes === undefined) return undefined;
    volumesPath ??= await volumes.basePath(withTimeout(signal, PERIOD_MS));
    const path = dirname(volumesPath);
    onEngineFolder("engine", path);
    engineDisk = { ...(await measure(volumes.root + path)), path };
    tellEngine();
    return (await stat(volumes.root + path)).dev;
  };
  const measureApart = async (
    use: DiskUse,
    root: string,
    path: string,
    engineDevice: number | undefined,
  ): Promise<void> => {
    const { dev } = await stat(root + path);
    if (dev !== engineDevice) tell(use, { ...(await measure(root + path)), path });
    else if (told.delete(use)) report(use, undefined);
  };
  let imagesPath: string | undefined;
  /** The engine's data may have moved, so the next round asks for its folders again. */
  const lostFolder = (error: unknown): undefined => {
    if (told.has("engine")) [volumesPath, imagesPath] = [undefined, undefined];
    failed(error);
  };
  for (let round = 1; !signal.aborted; round++) {
    // The old folder may remain when the engine's data have moved.
    if (round % ROUNDS_PER_QUESTION === 0 && volumesPath !== undefined) {
      const named = await volumes?.basePath(withTimeout(signal, PERIOD_MS)).catch(failed);
      if (named !== undefined && named !== volumesPath)
        [volumesPath, imagesPath] = [named, undefined];
    }
    const device = await measureEngine().catch(lostFolder);
    if (device !== undefined) imagesPath ??= await findImages(engine(), signal).catch(failed);
    if (imagesPath !== undefined) onEngineFolder("images", imagesPath);
    if (device !== undefined && imagesPath)
      await measureApart("images", hostRoot(), imagesPath, device).catch(lostFolder);
    await measureApart("skepd", "", config.dataRoot, device).catch(failed);
    await sleepUntilTick(clock, PERIOD_MS, signal);
  }
  client?.close();
}

async function findImages(engine: EngineClient, signal: AbortSignal): Promise<string> {
  const info = await engine.call<EngineInfo>("GET", "/info", {}, withTimeout(signal, PERIOD_MS));
  return findContainerdRoot(info);
}

async function measure(path: string): Promise<DiskReport> {
  const { blocks, bfree, bavail, bsize, files, ffree } = await statfs(path);
  const bytesOf = (count: number): number =>
    Math.min(Math.max(0, count * bsize), Number.MAX_SAFE_INTEGER);
  return {
    path,
    usedBytes: bytesOf(blocks - bfree),
    freeBytes: bytesOf(bavail),
    // Some file systems have no fixed number of inodes.
    inodesUsed: files > ffree ? Math.floor((100 * (files - ffree)) / files) : 0,
  };
}

function differs(before: DiskReport | undefined, after: DiskReport): boolean {
  return (
    before === undefined ||
    before.users !== after.users ||
    before.inodesUsed !== after.inodesUsed ||
    percentUsed(before) !== percentUsed(after) ||
    Math.abs(before.freeBytes - after.freeBytes) >= NOTICEABLE_BYTES
  );
}
