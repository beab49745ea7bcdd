/**
 * Finds volumes' folders, and takes data through their stages on this node: staging area, volume,
 * old copy. Each stage is a volume of the runtime, so all lie on one file system, and data go from
 * one to the next by one rename of their folder.
 *
 * INVARIANT: a volume's name never leads to a part of the data. Each method may be called again
 * after a crash at any point. The caller runs one method at a time for a volume.
 */
import { CREATOR_LABEL, EXTERNAL, isSameVolume } from "../../shared/domain/volume-identity.ts";
import { ClusterError } from "../../shared/errors.ts";
import type {
  RuntimeVolume,
  RuntimeVolumes,
  VolumeSettings,
  VolumeUser,
} from "../runtime/runtime-volumes.ts";
import type { Disk } from "./disk.ts";
import { HOST_DISK } from "./folder-driver.ts";
import { Records } from "./records-driver.ts";

export interface VolumeFolder extends RuntimeVolume {
  readonly name: string;
  /** The folder as skepd and its children reach it. In a container it differs from `hostPath`. */
  readonly path: string;
  /** Undefined if the folder is missing. */
  readonly folderId: string | undefined;
}

/** One volume's part in a move or a restore. */
export interface Transfer {
  readonly transferId: string;
  readonly volume: string;
}

export interface Adoption extends Transfer {
  readonly replaces: boolean;
  readonly labels: VolumeSettings["labels"];
}

const stagingName = (transferId: string): string => `skep-incoming.${transferId}`;
/** A folder's name has at most 255 bytes. */
const oldCopyName = ({ volume, transferId }: Transfer): string =>
  `${volume.slice(0, 200)}.old.${transferId}`;

export function refusal(message: string): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", message);
}

export class VolumeStore {
  readonly #volumes: RuntimeVolumes;
  readonly #records: Records;
  readonly #disk: Disk;

  constructor(volumes: RuntimeVolumes, dataRoot: string, disk: Disk = HOST_DISK) {
    this.#disk = disk;
    this.#volumes = volumes;
    this.#records = new Records(dataRoot, disk);
  }

  /**
   * Returns the volume that has the data, or throws why this node lacks it.
   *
   * @param identity empty if any volume of the name will do
   */
  async open(name: string, identity: string, signal: AbortSignal): Promise<VolumeFolder> {
    await this.#baseFolder(signal);
    const found = await this.#find(name, signal);
    if (found?.identity === EXTERNAL) {
      throw refusal(`volume ${name} belongs to a plugin, or mounts another file system`);
    }
    if (found?.folderId === undefined || (await this.#isVacated(found))) {
      throw refusal(`volume ${name} is gone`);
    }
    if (!isSameVolume(identity, found.identity)) {
      throw refusal(`volume ${name} is not the one that had the data`);
    }
    return found;
  }

  users(name: string, signal: AbortSignal): Promise<readonly VolumeUser[]> {
    return this.#volumes.users(name, signal);
  }

  rootUid(signal: AbortSignal): Promise<number> {
    return this.#volumes.rootUid(signal);
  }

  async freeBytes(signal: AbortSignal): Promise<number> {
    return this.#disk.freeBytes(await this.#baseFolder(signal));
  }

  flush(path: string, signal: AbortSignal): Promise<void> {
    return this.#disk.flush(path, signal);
  }

  async requireFreeName(name: string, signal: AbortSignal): Promise<void> {
    const found = await this.#find(name, signal);
    if (found === undefined || (await this.#isVacated(found))) return;
    const how = found.hostPath.endsWith("/_data")
      ? `\`docker volume rm ${name}\``
      : `\`rm -r ${found.hostPath}\``;
    throw refusal(
      `it has another volume named ${name}, which Skep does not overwrite. If nobody needs that one, remove it there with ${how}`,
    );
  }

  /** Returns the transfer's staging area, which keeps what earlier passes have brought. */
  async stage({ transferId, volume }: Transfer, signal: AbortSignal): Promise<VolumeFolder> {
    await this.#records.write("staging", transferId, { volume });
    const labels = { "skep.incoming": volume };
    return this.#ensure(stagingName(transferId), { labels, options: {} }, signal);
  }

  /** Flushes a staging area that has all data, and notes that it may be adopted. */
  async seal(
    { transferId, volume }: Transfer,
    { path, folderId }: VolumeFolder,
    settings: VolumeSettings,
    signal: AbortSignal,
  ): Promise<void> {
    if (folderId === undefined || (await this.#disk.folderIdOf(path)) !== folderId)
      throw lost(transferId);
    await this.#disk.flush(path, signal);
    await this.#records.write("staging", transferId, { volume, filled: { folderId, settings } });
  }

  async isSealed({ transferId }: Transfer): Promise<boolean> {
    return (await this.#records.read("staging", transferId))?.filled !== undefined;
  }

  async adopt(
    adoption: Adoption,
    signal: AbortSignal,
  ): Promise<{ readonly identity: string; readonly oldCopy: string | undefined }> {
    const { transferId, volume } = adoption;
    const record = await this.#records.read("staging", transferId);
    if (record?.filled === undefined) throw refusal(`the copy of volume ${volume} is not complete`);
    const { folderId, settings } = record.filled;
    const present = await this.#find(volume, signal);
    if (present?.folderId !== folderId) {
      const staging = await this.#find(stagingName(transferId), signal);
      if (staging?.folderId !== folderId) throw lost(transferId);
      if (record.isAdopting !== true) {
        if (adoption.replaces) await this.setAside(adoption, "", signal);
        await this.requireFreeName(volume, signal);
        await this.#removeVacated(volume, signal);
        await this.#records.write("staging", transferId, { ...record, isAdopting: true });
      }
      const labels = { ...adoption.labels, ...settings.labels, [CREATOR_LABEL]: transferId };
      const empty = await this.#ensure(volume, { ...settings, labels }, signal);
      await this.#requireUnused(volume, signal);
      await this.#disk.moveFolder(staging.path, empty.path);
    }
    await this.#records.remove("vacated", volume);
    await this.#volumes.remove(stagingName(transferId), signal);
    const { identity, path } = await this.open(volume, "", signal);
    // An engine does not flush the folders that it makes.
    await this.#disk.flush(path, signal);
    const old = await this.#records.read("old", transferId);
    return { identity, oldCopy: old && oldCopyName(adoption) };
  }

  /** Returns the old copy's name, or undefined if this node does not have that volume. */
  async setAside(
    transfer: Transfer,
    identity: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { transferId, volume } = transfer;
    const present = await this.#find(volume, signal);
    let record = await this.#records.read("old", transferId);
    if (record === undefined) {
      if (present?.folderId === undefined || present.identity === EXTERNAL) return undefined;
      if (!isSameVolume(identity, present.identity)) return undefined;
      if (await this.#isVacated(present)) return undefined;
      record = { volume, folderId: present.folderId };
      await this.#records.write("old", transferId, record);
    }
    if (present?.folderId === record.folderId) {
      await this.#requireUnused(volume, signal);
      const labels = { "skep.old-copy-of": volume };
      const old = await this.#ensure(oldCopyName(transfer), { labels, options: {} }, signal);
      await this.#records.write("vacated", volume, { identity: present.identity });
      await this.#disk.moveFolder(present.path, old.path);
    }
    await this.#removeVacated(volume, signal);
    return oldCopyName(transfer);
  }

  async discard(transfer: Transfer, signal: AbortSignal): Promise<void> {
    await this.#remove(oldCopyName(transfer), signal);
    await this.#removeVacated(transfer.volume, signal);
    await this.#records.remove("old", transfer.transferId);
  }

  /** Deletes the staging area, or the volume that it has become. */
  async abandon({ transferId, volume }: Transfer, signal: AbortSignal): Promise<void> {
    const record = await this.#records.read("staging", transferId);
    const present = record?.isAdopting ? await this.#find(volume, signal) : undefined;
    if (present !== undefined && present.folderId === record?.filled?.folderId) {
      // The data leave the name at once, even if a stopped container keeps the volume.
      await this.#requireUnused(volume, signal);
      const staging = await this.#ensure(stagingName(transferId), present, signal);
      await this.#records.write("vacated", volume, { identity: present.identity });
      await this.#disk.moveFolder(present.path, staging.path);
    } else if (present !== undefined && (await this.#disk.isEmpty(present.path))) {
      await this.#records.write("vacated", volume, { identity: present.identity });
    }
    await this.#removeVacated(volume, signal);
    await this.dropStaging(transferId, signal);
  }

  /** Returns the transfers that have a staging area here, or had one until its adoption. */
  staged(): readonly string[] {
    return this.#records.keys("staging");
  }

  /** Leaves an adopted volume alone. */
  async dropStaging(transferId: string, signal: AbortSignal): Promise<void> {
    await this.#remove(stagingName(transferId), signal);
    await this.#records.remove("staging", transferId);
  }

  async #find(name: string, signal: AbortSignal): Promise<VolumeFolder | undefined> {
    const volume = await this.#volumes.find(name, signal);
    if (volume === undefined) return undefined;
    const path = await this.#reach(volume.hostPath);
    const folderId = volume.identity === EXTERNAL ? undefined : await this.#disk.folderIdOf(path);
    return { ...volume, name, path, folderId };
  }

  #reach(hostPath: string): Promise<string> {
    return this.#disk.reach(this.#volumes.root, hostPath);
  }

  async #baseFolder(signal: AbortSignal): Promise<string> {
    const hostPath = await this.#volumes.basePath(signal);
    const path = await this.#reach(hostPath);
    await this.#disk.requireAccess(path).catch(({ code }: NodeJS.ErrnoException) => {
      throw refusal(
        `skepd can't use the volumes in ${hostPath} (${code}). It must run as root, and in a container with --privileged --pid host`,
      );
    });
    return path;
  }

  async #ensure(
    name: string,
    settings: VolumeSettings,
    signal: AbortSignal,
  ): Promise<VolumeFolder> {
    await this.#volumes.create(name, settings, signal);
    const made = await this.#find(name, signal);
    if (made === undefined || made.identity === EXTERNAL) {
      throw refusal(`somebody has removed or replaced the new volume ${name}`);
    }
    return made;
  }

  async #remove(name: string, signal: AbortSignal): Promise<void> {
    if (await this.#volumes.remove(name, signal)) return;
    throw refusal(`a container mounts volume ${name}. Remove that container`);
  }

  async #requireUnused(name: string, signal: AbortSignal): Promise<void> {
    const [user] = await this.#volumes.users(name, signal);
    if (user !== undefined) throw refusal(`${user.title} still runs with volume ${name}. Stop it`);
  }

  /** Docker's creation time of a volume, and so its identity, changes when its folder goes or comes. */
  async #isVacated({ name, identity, path, folderId }: VolumeFolder): Promise<boolean> {
    const record = await this.#records.read("vacated", name);
    if (record === undefined || identity === EXTERNAL) return false;
    return (
      folderId === undefined || (record.identity === identity && (await this.#disk.isEmpty(path)))
    );
  }

  /** An engine keeps a volume that a stopped container mounts. That volume stays, empty. */
  async #removeVacated(name: string, signal: AbortSignal): Promise<void> {
    const found = await this.#find(name, signal);
    if (found !== undefined && (await this.#isVacated(found))) {
      if (!(await this.#volumes.remove(name, signal))) {
        await this.#disk.makeFolder(found.path);
        const { identity } = (await this.#find(name, signal)) ?? found;
        await this.#records.write("vacated", name, { identity });
        return;
      }
    }
    await this.#records.remove("vacated", name);
  }
}

function lost(transferId: string): ClusterError {
  return refusal(`somebody has removed the incoming copy, volume ${stagingName(transferId)}`);
}
