/** Reads the cluster's backups from their repositories, for a recovery or a drill. It changes none. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type {
  Inventory,
  InventoryVolume,
  VolumeRepository,
} from "../../../../shared/features/cluster-backups/inventory.ts";
import {
  IMAGES_FOLDER,
  IMAGES_INDEX,
  type SavedImage,
  STATE_FILE,
} from "../../../../shared/features/cluster-backups/layout.ts";
import {
  type Snapshot,
  shortSnapshotId,
} from "../../../../shared/features/volume-backups/backups-topic.ts";
import type { RepositoryAccess } from "../../../../shared/features/volume-backups/repository.ts";
import { ContentStore } from "../../../../shared/node/images/content-store.ts";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { runProgram } from "../../../../shared/node/programs/run.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import {
  Restic,
  ResticError,
  type ResticHost,
  SHORT_CALL,
} from "../../volume-backups/restic-driver.ts";
import {
  isAboutUnreadableSnapshot,
  listingOf,
  type ResticSnapshot,
} from "../../volume-backups/restic-output.ts";
import { restoreSnapshot } from "../../volume-backups/restore-driver.ts";
import { type ClusterSnapshot, clusterSnapshots } from "../snapshots.ts";
import {
  chooseForVolume,
  chooseRepository,
  refuseNewer,
  type VolumeChoice,
  type VolumeFacts,
} from "./choose.ts";

const INVENTORY_MODULE = "dist/manager/features/cluster-backups/recover/inventory-main.js";
const INVENTORY_LIMIT_MS = 600_000;

export interface Listed {
  readonly restic: Restic;
  readonly all: readonly ResticSnapshot[];
  readonly damage: string | undefined;
}

async function list(
  host: ResticHost,
  access: RepositoryAccess,
  signal: AbortSignal,
): Promise<Listed> {
  let damage: string | undefined;
  const onWarning = (warning: string): void => {
    if (isAboutUnreadableSnapshot(warning)) damage ??= warning;
  };
  const restic = await Restic.open({ ...host, onWarning }, access);
  const all = await restic.snapshots(signal);
  return { restic, all, damage };
}

/** Says of an error of restic what it means for the cluster's backups. */
export function readFailure(what: string, error: unknown): unknown {
  if (!(error instanceof ResticError)) return error;
  if (error.trouble === "wrong password")
    return refusal("wrong password: it does not open the repository of the cluster's backups");
  if (error.trouble === "no repository")
    return refusal(
      "that place has no repository with backups of a cluster. Check its bucket and its path",
    );
  if (error.trouble !== "other") return refusal(`cannot read ${what}: ${error.message}`);
  return refusal(
    `cannot read ${what}. The repository is damaged, or its storage fails: ${error.message}`,
  );
}

export async function listBackups(
  host: ResticHost,
  access: RepositoryAccess,
  signal: AbortSignal,
): Promise<Listed & { readonly backups: readonly ClusterSnapshot[] }> {
  try {
    const listed = await list(host, access, signal);
    return { ...listed, backups: clusterSnapshots(listed.all) };
  } catch (error) {
    throw readFailure("the list of backups", error);
  }
}

/** The state stays in memory, because it holds every secret. */
export async function readState(
  restic: Restic,
  backup: ClusterSnapshot,
  signal: AbortSignal,
): Promise<{ readonly bytes: Buffer; readonly inventory: Inventory }> {
  refuseNewer(backup);
  const parts: Buffer[] = [];
  const args = ["dump", "--no-lock", "--quiet", backup.id, `/${STATE_FILE}`];
  await restic
    .run(args, { ...SHORT_CALL, onBytes: (part) => parts.push(part) }, signal)
    .catch((error) => {
      throw readFailure(`the state in backup ${shortSnapshotId(backup.id)}`, error);
    });
  const bytes = Buffer.concat(parts);
  const inventory = await inventoryOf(bytes, "backup", signal);
  refuseNewer({ ...backup, skepVersion: inventory.skepVersion });
  return { bytes, inventory };
}

/** Verifies and decodes the whole state. */
export async function inventoryOf(
  input: Buffer,
  of: "backup" | "present",
  signal: AbortSignal,
): Promise<Inventory> {
  const words = [process.execPath, packageFile(INVENTORY_MODULE), of];
  const options = { input, signal, limitMs: INVENTORY_LIMIT_MS, runsAs: "bulk" } as const;
  const { code, stdout, stderr } = await runProgram(words, options);
  signal.throwIfAborted();
  if (code !== 0) throw refusal(stderr.trim() || `cannot read the state: exit code ${code}`);
  return JSON.parse(stdout);
}

/** @param target an empty folder */
export async function fetchImages(
  restic: Restic,
  { id, images }: ClusterSnapshot,
  target: string,
  signal: AbortSignal,
): Promise<{ readonly images: readonly SavedImage[]; readonly store: ContentStore }> {
  const folder = join(target, IMAGES_FOLDER);
  const store = new ContentStore(folder);
  if (images === undefined) return { images: [], store };
  await restoreSnapshot(restic, { id: images.id, target }, signal).catch((error) => {
    throw readFailure(`the images of backup ${shortSnapshotId(id)}`, error);
  });
  return { images: JSON.parse(await readFile(join(folder, IMAGES_INDEX), "utf8")), store };
}

type Found = VolumeChoice & { readonly repository?: VolumeRepository };

/** A repository that can't be read is a finding about its volume, and keeps no other volume away. */
export async function findSnapshot(
  host: ResticHost,
  volume: InventoryVolume,
  facts: Pick<VolumeFacts, "backupMs" | "wanted">,
  signal: AbortSignal,
): Promise<Found> {
  const { repositories, accessError, last, isExternal } = volume;
  const isAfterLast = ({ takenMs }: Snapshot): boolean => takenMs > (last?.endedMs ?? 0);
  const choose = (all: readonly ResticSnapshot[], damage?: string): VolumeChoice =>
    chooseForVolume(volume, listingOf(all).finished, { ...facts, damage, now: host.clock.now() });
  /** From the place of the last backup, if the volume's service names another one now. */
  let former: Found | undefined;
  const orFormer = (present: Found): Found => chooseRepository(former, present, facts.wanted);
  for (const repository of repositories) {
    if (former !== undefined && !repository.isOwn) continue;
    try {
      const { all, damage } = await list(host, repository.access, signal);
      const found = { ...choose(all, damage), repository };
      if (!repository.isOwn) {
        if (all.length > 0) former = found;
        continue;
      }
      const isNews = damage !== undefined || listingOf(all).finished.some(isAfterLast);
      return former === undefined || isNews || facts.wanted ? orFormer(found) : former;
    } catch (error) {
      if (!(error instanceof ResticError)) throw error;
      // Borrowed secrets need not fit, and their own backups report a storage that fails.
      if (!repository.isOwn) continue;
      if (error.trouble === "no repository" && former !== undefined) return former;
      if (error.trouble === "no repository" && last === undefined) return choose([]);
      return orFormer({ note: `cannot read its backups: ${error.message}`, isFaulty: true });
    }
  }
  if (accessError !== undefined) return orFormer({ note: accessError, isFaulty: true });
  if (former !== undefined) return former;
  if (last !== undefined) return { note: "no service names the secrets of its backups any more" };
  return isExternal ? { note: "somebody made it with `docker volume create`; do that again" } : {};
}
