/** The steps of one volume's backup in its repository. */
import { basename, dirname, join } from "node:path";
import type { SizeDrop } from "../../../shared/domain/objects.ts";
import { isAtOrIn, parseFolderName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import { EXTERNAL, isSameVolume, MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import type {
  BackupOrder,
  How,
  Snapshot,
  VolumeToBackUp,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  DumpSizes,
  listedFor,
  withWrittenDumps,
} from "../../../shared/features/volume-backups/dumps.ts";
import type { MeasuredSnapshot } from "../../../shared/features/volume-backups/size-drop.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { findMountsInside, reach, realPathOf } from "../../paths/look-driver.ts";
import type { Runtime } from "../../runtime/runtime.ts";
import { folderIdOf } from "../../volumes/folder-driver.ts";
import { refusal, VolumeStore } from "../../volumes/volume-store-driver.ts";
import { changedNearTop } from "./changed-files-driver.ts";
import { isFirstOfDay, judgeSnapshot, type Verdict } from "./decisions.ts";
import { fingerprintOf } from "./fingerprint-driver.ts";
import { ResticError, type ResticHost, SHORT_CALL } from "./restic-driver.ts";
import {
  finishedTags,
  isIncompleteNote,
  isVanishedFile,
  listingOf,
  parseListedFile,
  resticTime,
  UNFINISHED_TAG,
} from "./restic-output.ts";
import { type MadeSnapshot, type Pass, Series } from "./series-driver.ts";

export interface BackupHost extends ResticHost {
  readonly runtime: Pick<Runtime, "volumes" | "folderIdentity">;
  /** By the volume's name. After a restart of skepd it is empty, so no first run is skipped. */
  readonly saved: Map<string, SavedVolume>;
  /** The volumes whose daily pruning is due, until it is complete. */
  readonly unpruned: Set<string>;
}

/** A snapshot, and the volume's fingerprint from before its backup began. */
export interface SavedVolume {
  readonly fingerprint: string;
  readonly snapshot: string;
  readonly warning: string | undefined;
}

/** Which files a pass may miss: any, those that vanish while it runs, or none. */
export type Misses = "any" | "vanished" | "none";

export interface VolumePass extends Pick<Pass, "onBytes" | "onBusy"> {
  readonly misses: Misses;
  /** The pass reads this folder in place of the volume. It has the volume's files of that time. */
  readonly copy?: { readonly path: string; readonly takenMs: Instant };
}

const INCOMPLETE_EXIT = 3;

export class VolumeBackup {
  readonly name: string;
  /** The volume's folder, as skepd reaches it. */
  readonly path: string;
  readonly boundPath: string | undefined;
  readonly warnings: string[] = [];
  readonly #host: BackupHost;
  readonly #volume: VolumeToBackUp;
  readonly #series: Series;
  #folderId: string | undefined;
  /** restic reads only the files that differ from this snapshot. */
  #parent: string | undefined;
  #lastPass: MadeSnapshot | undefined;
  readonly #history: readonly MeasuredSnapshot[];
  /** The files that changed while the command ran. */
  #written: readonly string[] = [];
  #appliesRule = false;
  #fingerprint: string | undefined;

  private constructor(host: BackupHost, volume: VolumeToBackUp, series: Series, folder: Folder) {
    this.#host = host;
    this.#volume = volume;
    this.#series = series;
    this.#history = listingOf(series.snapshots).finished;
    this.#parent = this.#history.findLast((one) => one.series === volume.series)?.id;
    this.name = volume.name;
    this.path = folder.path;
    this.boundPath = folder.boundPath;
  }

  /** Checks the volume, the tools and the password. Makes the repository for a first backup. */
  static async open(
    host: BackupHost,
    volume: VolumeToBackUp,
    signal: AbortSignal,
  ): Promise<VolumeBackup> {
    const folder = await findFolder(host, volume, signal);
    const { path } = folder;
    const { location } = volume.access;
    if (location.startsWith("/") && isAtOrIn(hostRoot() + location, path)) {
      throw refusal(`the repository is inside ${titleOf(volume.name)}. Choose another place`);
    }
    const folderId = await folderIdOf(path, signal);
    const backup = new VolumeBackup(host, volume, await Series.open(host, volume, signal), folder);
    backup.#folderId = folderId;
    if (volume.hasBackup && backup.#parent === undefined) {
      backup.warnings.push(
        `the repository has no earlier backup of ${titleOf(volume.name)}, although there was one. If it is a folder, check that its disk is mounted`,
      );
    }
    return backup;
  }

  /** restic stays on one file system. Another one is safe only as one of the `backups`. */
  async warnOfMounts(backups: readonly VolumeBackup[], signal: AbortSignal): Promise<void> {
    const root = this.#host.runtime.volumes?.root ?? "";
    const points = (await findMountsInside(this.path, signal))
      .filter(
        ({ point, isOtherDevice }) =>
          isOtherDevice && !backups.some(({ path }) => path === root + point),
      )
      .map(({ point }) => point);
    if (points.length === 0) return;
    const more = points.length > 1 ? ` and ${points.length - 1} more` : "";
    this.warnings.push(
      `the backup of ${titleOf(this.#volume.name)} leaves out the file system at ${points[0]}${more}. Each needs a mount and a backup of its own`,
    );
  }

  /** Call this right after the command, which began at that time. */
  async findDumps(sinceMs: Instant, signal: AbortSignal): Promise<void> {
    this.#written = await changedNearTop(this.path, sinceMs, signal);
  }

  /** Makes an unfinished snapshot. */
  async pass(
    { misses, copy, ...listeners }: VolumePass,
    signal: AbortSignal,
  ): Promise<MadeSnapshot> {
    const isExcused = (text: string): boolean =>
      misses === "any" ||
      (misses === "vanished" && (isVanishedFile(text) || isIncompleteNote(text)));
    const accepts = (code: number, complaints: readonly string[]): boolean =>
      code === INCOMPLETE_EXIT && complaints.every(isExcused);
    // Without a parent, restic would choose one by the path, which may belong to other data.
    const parent = this.#parent === undefined ? ["--force"] : ["--parent", this.#parent];
    const time = copy === undefined ? [] : ["--time", resticTime(copy.takenMs)];
    const flags = ["--one-file-system", "--tag", UNFINISHED_TAG, ...parent, ...time];
    const { path } = copy ?? this;
    // The snapshot holds the folder itself, so that it has the folder's owner and mode too.
    const args = [...flags, "--", basename(path)];
    const pass = { args, cwd: dirname(path), accepts, ...listeners };
    this.#lastPass = await this.#series.pass(pass, signal);
    this.#parent = this.#lastPass.id;
    return this.#lastPass;
  }

  /** Makes the last pass's snapshot one that a restore may use. */
  async finish(
    how: How,
    signal: AbortSignal,
  ): Promise<{ snapshot: Snapshot; drop: SizeDrop | undefined }> {
    if (this.#lastPass === undefined) throw new ResticError("restic named no snapshot");
    const { id: made, bytes, files } = this.#lastPass;
    const { name, series } = this.#volume;
    const { path } = await findFolder(this.#host, this.#volume, signal);
    if (path !== this.path || (await folderIdOf(path, signal)) !== this.#folderId) {
      throw refusal(`${titleOf(name)} was replaced during its backup`);
    }
    const sizes = { series, bytes, files, dumps: await this.#measureDumps(made, signal) };
    // The tags give the snapshot another id, and only the list has its time.
    const judge = (id: string, takenMs: number): Verdict =>
      judgeSnapshot(this.#volume, this.#history, { id, takenMs, ...sizes });
    const isSound = judge(made, Infinity).drop === undefined;
    if (isFirstOfDay(name, this.#history, this.#host.clock.now())) this.#host.unpruned.add(name);
    const found = await this.#series.finish(made, finishedTags({ ...sizes, isSound, how }), signal);
    const { drop, appliesRule, warning } = judge(found.id, found.takenMs);
    this.#appliesRule = appliesRule;
    if (warning !== undefined) this.warnings.push(warning);
    // A skipped run would hide a drop in size, or a snapshot from the future.
    if (this.#fingerprint !== undefined && how === "still" && appliesRule)
      this.#host.saved.set(name, { fingerprint: this.#fingerprint, snapshot: found.id, warning });
    return { snapshot: { id: found.id, takenMs: found.takenMs, bytes, series }, drop };
  }

  /** Reads the snapshot and not the volume, where the task may have replaced a folder with a link. */
  async #measureDumps(snapshot: string, signal: AbortSignal): Promise<Record<string, number>> {
    const dumps = withWrittenDumps(this.#volume.dumps ?? [], this.#written);
    if (dumps.length === 0) return {};
    const sizes = new DumpSizes(dumps);
    const onLine = (line: string): boolean => {
      const file = parseListedFile(line);
      if (file !== undefined) sizes.add(file);
      return true;
    };
    const paths = dumps.map((dump) => join("/", basename(this.path), listedFor(dump)));
    const args = ["ls", "--json", "--no-lock", "--recursive", snapshot, ...paths];
    await this.#series.restic.run(args, { ...SHORT_CALL, onLine }, signal);
    return sizes.sizes();
  }

  /** Removes the series' snapshots that the rule does not keep, and all unfinished ones. */
  async prune(order: BackupOrder, signal: AbortSignal): Promise<void> {
    const { keep, isScheduled, maxRepackMiB } = order;
    const { unfinished } = listingOf(this.#series.snapshots);
    const [{ unpruned }, { name }] = [this.#host, this.#volume];
    const rule = this.#appliesRule ? keep : undefined;
    await this.#series.prune(rule, unfinished, signal, !isScheduled);
    const isDue = isScheduled && unpruned.has(name);
    if (!isDue || (await this.#series.freeData(maxRepackMiB, signal))) unpruned.delete(name);
  }

  /** Call this before the first pass. Returns the last snapshot, if the volume still has its data. */
  async compare(signal: AbortSignal): Promise<Snapshot | undefined> {
    this.#fingerprint = await fingerprintOf(this.path, this.#host.clock.now(), signal);
    const saved = this.#host.saved.get(this.#volume.name);
    const newest = this.#history.findLast((one) => one.series === this.#volume.series);
    if (saved === undefined || saved.fingerprint !== this.#fingerprint) return undefined;
    if (newest?.id !== saved.snapshot) return undefined;
    const { id, takenMs, bytes, series } = newest;
    return { id, takenMs, bytes, series, how: "still" };
  }
}

interface Folder {
  /** As skepd reaches it. */
  readonly path: string;
  /** As the host names it, if the volume binds a folder. */
  readonly boundPath: string | undefined;
}

/** Throws unless the node has the volume that had the data. */
async function findFolder(
  { runtime, config }: BackupHost,
  { name, identity: known }: VolumeToBackUp,
  signal: AbortSignal,
): Promise<Folder> {
  const { volumes, folderIdentity } = runtime;
  if (volumes === undefined) throw refusal("its engine keeps the volumes on another machine");
  const { root } = volumes;
  const folder = parseFolderName(name);
  const used = folder ? name : ((await volumes.lastUsedName?.(name, signal)) ?? name);
  const boundPath = folder ? undefined : (await volumes.find(used, signal))?.boundPath;
  if (boundPath !== undefined && known !== EXTERNAL) {
    throw refusal(
      `volume ${name} is not the one that had the data: it now binds the folder ${boundPath}. ` +
        `To back that up instead, run \`skep volume forget ${name}\``,
    );
  }
  const identity = known === EXTERNAL ? "" : known;
  let path = boundPath ?? folder?.path;
  if (path === undefined) {
    path = (await new VolumeStore(volumes, config.dataRoot).open(name, identity, signal)).path;
  } else {
    const found = (await folderIdentity?.(path, signal)) ?? MISSING;
    if (!isSameVolume(identity, found)) {
      const fault = found === MISSING ? "is gone" : "is not the one that had the data";
      throw refusal(`${boundPath ? `folder ${path} of ` : ""}${titleOf(name)} ${fault}`);
    }
    path = await reach(root, path, signal);
  }
  // restic would store a link instead of the folder that it leads to.
  return { path: root === "" ? await realPathOf(path, signal) : path, boundPath };
}
