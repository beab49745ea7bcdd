/**
 * Restores what a recovery would restore into scratch space, one part at a time, and checks it.
 *
 * INVARIANT: it writes only below its scratch folder, and takes no lock in any repository. The
 * state is only decoded, so nothing in it starts, renews a certificate or sends a notification.
 */

import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { titleOf } from "../../../../shared/domain/volumes/folders.ts";
import type {
  DrilledPart,
  DrillOrder,
  DrillReport,
} from "../../../../shared/features/cluster-backups/drills-topic.ts";
import type {
  Inventory,
  InventoryVolume,
} from "../../../../shared/features/cluster-backups/inventory.ts";
import type { SavedImage } from "../../../../shared/features/cluster-backups/layout.ts";
import { shortSnapshotId } from "../../../../shared/features/volume-backups/backups-topic.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import type { ContentStore } from "../../../../shared/node/images/content-store.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { Arrivals } from "../../../images/arrivals-driver.ts";
import { ImageContents } from "../../../images/image-contents-driver.ts";
import { reach } from "../../../paths/look-driver.ts";
import { roomAt } from "../../../volumes/folder-driver.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import { Restic, type ResticHost } from "../../volume-backups/restic-driver.ts";
import { restoreSnapshot } from "../../volume-backups/restore-driver.ts";
import type { LocalManager } from "../manager-driver.ts";
import { dumpStateOf, isFromFuture } from "../recover/choose.ts";
import { makeScratch, removeTree } from "../recover/folder-driver.ts";
import {
  fetchImages,
  findSnapshot,
  inventoryOf,
  listBackups,
  readState,
} from "../recover/read-backup-driver.ts";
import type { ClusterSnapshot } from "../snapshots.ts";
import { reportOf, volumeResult } from "./report.ts";

/** Raft's log and the tasks may be on the same disk. */
const RESERVE_BYTES = 1 << 30;
const CHECK_CALL = { patienceMs: 60 * 60_000, maxRetries: 20 };
/** A backup may prune what a part is being read from, because the drill holds no lock. */
const ATTEMPTS = 3;
const SCRATCH = "skep-drill";
const NOTHING = { takenMs: 0, bytes: 0, restoreMs: 0, note: "" };

export interface DrillHost extends ResticHost {
  readonly manager: Pick<LocalManager, "withState">;
}

/** A crash may have left other nodes' files there. */
export function clearScratch(dataRoot: string): Promise<void> {
  return rm(join(dataRoot, SCRATCH), { recursive: true, force: true });
}

export async function drill(
  node: DrillHost,
  order: DrillOrder,
  onProgress: (report: DrillReport) => void,
  signal: AbortSignal,
): Promise<DrillReport> {
  const { dataRoot } = node.config;
  const base =
    order.scratch === undefined ? dataRoot : await reach(hostRoot(), order.scratch, signal);
  const scratch = join(base, SCRATCH);
  await makeScratch(scratch).catch((error: unknown) => {
    throw refusal(`cannot use ${order.scratch ?? dataRoot} as scratch space: ${messageOf(error)}`);
  });
  const tell = (message: string): void =>
    onProgress({ ...reportOf([]), state: "running", message });
  try {
    // The node's own cache would hide damage to what it holds.
    const host = {
      clock: node.clock,
      manager: node.manager,
      config: { dataRoot: join(scratch, "work") },
    };
    return reportOf(await new Drill(host, order, signal).run(tell));
  } finally {
    await removeTree(scratch);
  }
}

class Drill {
  readonly #host: DrillHost;
  readonly #order: DrillOrder;
  readonly #signal: AbortSignal;
  readonly #target: string;

  constructor(host: DrillHost, order: DrillOrder, signal: AbortSignal) {
    this.#host = host;
    this.#order = order;
    this.#signal = signal;
    this.#target = join(host.config.dataRoot, "restored");
  }

  async run(tell: (step: string) => void): Promise<readonly DrilledPart[]> {
    tell("reading the state and the lists of snapshots");
    const { backup, inventory } = await this.#attempt(() => this.#readState());
    // The running cluster also knows the volumes and the snapshots that are newer than that backup.
    const state = await this.#host.manager.withState(buffer, this.#signal);
    const { volumes, unsaved } = await inventoryOf(state, "backup", this.#signal);
    const sizes = [backup.bytes];
    for (const volume of volumes) sizes.push((await this.#find(volume)).snapshot?.bytes ?? 0);
    await this.#requireRoom(sizes.reduce((most, bytes) => Math.max(most, bytes)));
    tell("restoring and checking the state and the images");
    const parts = [await this.#part("", () => this.#state())];
    for (const volume of volumes) {
      tell(`restoring and checking ${titleOf(volume.name)}`);
      const saved = inventory.volumes.find(({ name }) => name === volume.name);
      parts.push(await this.#part(volume.name, () => this.#volume(volume, saved)));
    }
    const others = unsaved.map(({ Service, Source }) => ({
      ...NOTHING,
      name: Source.startsWith("/") ? `${Service}:${Source}` : Source,
      result: "no backup" as const,
      note: `a mount of ${Service} without a home`,
    }));
    return [...parts, ...others];
  }

  #find(volume: InventoryVolume): ReturnType<typeof findSnapshot> {
    return findSnapshot(this.#host, volume, { backupMs: this.#host.clock.now() }, this.#signal);
  }

  async #requireRoom(bytes: number): Promise<void> {
    const freeBytes = await roomAt(this.#host.config.dataRoot, this.#signal);
    if (freeBytes >= bytes + RESERVE_BYTES) return;
    const needed = `the largest part has ${formatBytes(bytes)}, and ${formatBytes(RESERVE_BYTES)} must stay free`;
    const remedy = "Name a folder on another disk with --scratch";
    throw refusal(
      `the scratch space has only ${formatBytes(freeBytes)} free: ${needed}. ${remedy}`,
    );
  }

  async #attempt<Result>(work: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      await makeScratch(this.#host.config.dataRoot);
      try {
        return await work();
      } catch (error) {
        if (attempt === ATTEMPTS || this.#signal.aborted) throw error;
      }
    }
  }

  /** A part that fails keeps no other one from being tried. */
  async #part(name: string, work: () => Promise<Omit<DrilledPart, "name">>): Promise<DrilledPart> {
    try {
      return { name, ...(await this.#attempt(work)) };
    } catch (error) {
      this.#signal.throwIfAborted();
      return { ...NOTHING, name, result: "failed", note: messageOf(error) };
    }
  }

  async #readState(): Promise<{ restic: Restic; backup: ClusterSnapshot; inventory: Inventory }> {
    const { access, last } = this.#order;
    if (last === undefined)
      throw refusal("the cluster has no backup yet. `skep backup now` makes one");
    const { restic, backups } = await listBackups(this.#host, access, this.#signal);
    const backup = backups.findLast(({ series }) => series === last.series);
    if (backup === undefined || (backup.id !== last.snapshot && backup.takenMs < last.takenMs))
      throw refusal(
        `the last backup, ${shortSnapshotId(last.snapshot)}, is damaged or gone from the repository`,
      );
    if (isFromFuture(backup, this.#host.clock.now()))
      throw refusal(
        `backup ${shortSnapshotId(backup.id)} is dated in the future. Check the clocks, and remove it with restic`,
      );
    return { restic, backup, inventory: (await readState(restic, backup, this.#signal)).inventory };
  }

  async #state(): Promise<Omit<DrilledPart, "name">> {
    const { clock } = this.#host;
    const startMs = clock.now();
    const { restic, backup, inventory } = await this.#readState();
    await this.#requireRoom(backup.bytes);
    const { images, store } = await fetchImages(restic, backup, this.#target, this.#signal);
    const restoreMs = Math.max(0, Math.round(clock.now() - startMs));
    await this.#checkImages(images, store);
    await this.#check(restic);
    const note = `services: ${inventory.services}, built images: ${images.length}`;
    return { result: "restored", takenMs: backup.takenMs, bytes: backup.bytes, restoreMs, note };
  }

  async #checkImages(images: readonly SavedImage[], store: ContentStore): Promise<void> {
    for (const { digest } of await store.list()) {
      const hash = createHash("sha256");
      for await (const part of (await store.open(digest))?.stream ?? []) hash.update(part);
      if (`sha256:${hash.digest("hex")}` !== digest)
        throw refusal(`the content ${digest} of an image is damaged`);
    }
    const contents = new ImageContents(store, new Arrivals(store), this.#host.clock);
    for (const { digest, name } of images) {
      if (!(await contents.isWhole(digest, this.#signal)))
        throw refusal(`the image ${name} lacks a part`);
    }
  }

  /** @param saved what the backup of the state knows of the volume */
  async #volume(
    volume: InventoryVolume,
    saved: InventoryVolume | undefined,
  ): Promise<Omit<DrilledPart, "name">> {
    const { clock } = this.#host;
    const { snapshot, repository, note: doubt = "", isFaulty } = await this.#find(volume);
    if (isFaulty) throw refusal(doubt);
    if (snapshot === undefined || repository === undefined)
      return { ...NOTHING, result: "no backup", note: doubt };
    const notes = [
      doubt && `a recovery would ask, because ${doubt}`,
      dumpStateOf(volume, snapshot) ? "only its dump is reliable" : "",
    ];
    await this.#requireRoom(snapshot.bytes);
    const restic = await Restic.open(this.#host, repository.access);
    const startMs = clock.now();
    const restore = { id: snapshot.id, target: this.#target, flags: ["--verify"] };
    await restoreSnapshot(restic, restore, this.#signal).catch((error: unknown) => {
      throw damaged(error);
    });
    const restoreMs = Math.max(0, Math.round(clock.now() - startMs));
    await this.#check(restic);
    return {
      ...volumeResult(saved, repository.access, notes),
      takenMs: snapshot.takenMs,
      bytes: snapshot.bytes,
      restoreMs,
    };
  }

  /** Later backups build on the data of earlier ones, so all of those count. */
  #check(restic: Restic): Promise<void> {
    return restic
      .run(["check", "--no-lock", "--read-data"], CHECK_CALL, this.#signal)
      .catch((error: unknown) => {
        throw damaged(error);
      });
  }
}

function damaged(error: unknown): Error {
  return refusal(`its repository is damaged, or its storage fails: ${messageOf(error)}`);
}
