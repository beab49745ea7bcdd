/**
 * Finds volumes' folders, and takes data through their stages on this node: staging area, volume,
 * old copy. Each stage is a volume of the runtime, so all lie on one file system, and data go from
 * one to the next by one rename of their folder.
 *
 * INVARIANT: a volume's name never leads to a part of the data. Each method may be called again
 * after a crash at any point. The caller changes a volume's name only inside `exclusively`.
 */

import type { ChosenCopy } from "../../shared/domain/objects.ts";
import {
  INCOMING_LABEL,
  OLD_COPY_LABEL,
  oldCopyName,
  parseCopyName,
  stagingName,
} from "../../shared/domain/volumes/copy-names.ts";
import { isEngineName } from "../../shared/domain/volumes/image-volumes.ts";
import {
  CREATOR_LABEL,
  EXTERNAL,
  foreignText,
  isForeign,
  isSameVolume,
  markedIdentity,
  markOf,
} from "../../shared/domain/volumes/volume-identity.ts";
import type { Transfer } from "../../shared/features/volume-moves/transfer-topic.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import {
  type NewVolume,
  NO_SETTINGS,
  type RuntimeVolume,
  type RuntimeVolumes,
  type VolumeSettings,
  type VolumeUser,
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

export interface Adoption extends Transfer {
  readonly replaces: boolean;
  readonly labels: VolumeSettings["labels"];
  readonly copy?: ChosenCopy;
}

export const NO_ACCESS = "skepd can't reach its engine's volumes. Give --engine a unix socket";

/** The settings of an old or an incoming copy. */
function copySettings(name: string, volume: string): NewVolume {
  const label = parseCopyName(name)?.role === "old" ? OLD_COPY_LABEL : INCOMING_LABEL;
  return { labels: { [label]: volume }, options: {}, survivesPrune: true };
}

export function refusal(message: string): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", message);
}

/** Refuses because a container uses the volume. */
export function inUse(name: string, message: string): ClusterError {
  const reason = { kind: "in-use", object: "volume", name } as const;
  return new ClusterError("FAILED_PRECONDITION", message, { reason });
}

/** Says how to stop a container that is in the way. A Swarm would restart one that a person stops. */
export function stopAdvice({ swarmService }: VolumeUser): string {
  return swarmService === undefined
    ? "Stop it"
    : `A Docker Swarm runs it. Scale ${swarmService} to 0 there`;
}

export class VolumeStore {
  readonly #volumes: RuntimeVolumes;
  readonly records: Records;
  readonly #disk: Disk;
  /** The last change of each volume's name that has begun. */
  readonly #changes = new Map<string, Promise<unknown>>();

  constructor(volumes: RuntimeVolumes, dataRoot: string, disk: Disk = HOST_DISK) {
    this.#disk = disk;
    this.#volumes = volumes;
    this.records = new Records(dataRoot, disk);
  }

  /** Two orders may concern one name, such as a move back and the end of an old copy's week. */
  async exclusively<Result>(volume: string, change: () => Promise<Result>): Promise<Result> {
    const mine = this.#changes.get(volume)?.then(change, change) ?? change();
    this.#changes.set(volume, mine);
    try {
      return await mine;
    } finally {
      if (this.#changes.get(volume) === mine) this.#changes.delete(volume);
    }
  }

  /** True also for a missing volume, and false for one that is not on this node's disk. */
  async isEmpty(name: string, signal: AbortSignal): Promise<boolean> {
    const volume = await this.#volumes.find(name, signal);
    if (volume === undefined) return true;
    return volume.identity !== EXTERNAL && this.#disk.isEmpty(await this.#reach(volume.hostPath));
  }

  /** Returns undefined also for an empty volume that a stopped container keeps in the engine. */
  async find(name: string, signal: AbortSignal): Promise<VolumeFolder | undefined> {
    const found = await this.#inspect(name, signal);
    return found === undefined || (await this.#isVacated(found)) ? undefined : found;
  }

  /**
   * Returns the volume that has the data, or throws why this node lacks it.
   *
   * @param identity empty if any volume of the name will do
   */
  async open(name: string, identity: string, signal: AbortSignal): Promise<VolumeFolder> {
    await this.#baseFolder(signal);
    const found = await this.#inspect(name, signal);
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

  /** Throws unless the volume, or this old copy of it, is missing or its team's. */
  async requireOwners(
    { volume, team }: Transfer,
    signal: AbortSignal,
    name: string = volume,
  ): Promise<void> {
    if (team === undefined) return;
    const { transferId = "" } = parseCopyName(name) ?? {};
    const old = name === volume ? undefined : await this.records.read("old", transferId);
    const mark = old?.settings.labels[CREATOR_LABEL];
    const found =
      name === volume ? (await this.find(name, signal))?.identity : mark && markedIdentity(mark);
    if (found && isForeign(team, found)) throw refusal(`it has ${foreignText(volume, team)}`);
  }

  /** Throws what would keep `adopt` from its work once the tasks have ended. */
  async checkAdoption(adoption: Omit<Adoption, "labels">, signal: AbortSignal): Promise<void> {
    const { volume, replaces, copy } = adoption;
    if (copy !== undefined) await this.open(copy.name, copy.identity, signal);
    if (copy?.name === volume) return;
    if (copy !== undefined) await this.requireOwners(adoption, signal, copy.name);
    if (replaces) await this.requireOwners(adoption, signal);
    if (!replaces) await this.requireFreeName(volume, signal);
    else if ((await this.#inspect(volume, signal))?.identity === EXTERNAL)
      await this.open(volume, "", signal);
    for (const name of copy === undefined ? [volume] : [volume, copy.name]) {
      const user = (await this.users(name, signal)).find(({ isTask }) => !isTask);
      if (user !== undefined)
        throw inUse(name, `${user.title} runs with volume ${name}. ${stopAdvice(user)}`);
    }
  }

  async requireFreeName(name: string, signal: AbortSignal): Promise<void> {
    const found = await this.find(name, signal);
    if (found === undefined) return;
    // An engine keeps a volume that a stopped container mounts, such as that of an ended task.
    const how = found.hostPath.endsWith("/_data")
      ? `it and its stopped containers there with \`docker ps -aq -f volume=${name} | xargs -r docker rm && docker volume rm ${name}\``
      : `it there with \`rm -r ${found.hostPath}\``;
    throw refusal(
      `it has another volume named ${name}, which Skep does not overwrite. If nobody needs that one, remove ${how}`,
    );
  }

  /** Returns the transfer's staging area, which keeps what earlier passes have brought. */
  async stage({ transferId, volume }: Transfer, signal: AbortSignal): Promise<VolumeFolder> {
    await this.records.write("staging", transferId, { volume });
    const name = stagingName(transferId);
    return this.#ensure(name, copySettings(name, volume), signal);
  }

  /** Flushes a staging area that has all data, and notes that it may be adopted. */
  async seal(
    { transferId, volume }: Transfer,
    { path, folderId }: VolumeFolder,
    settings: VolumeSettings,
    signal: AbortSignal,
  ): Promise<void> {
    if (folderId === undefined || (await this.#disk.folderIdOf(path)) !== folderId)
      throw lost(stagingName(transferId));
    await this.#disk.flush(path, signal);
    await this.records.write("staging", transferId, { volume, filled: { folderId, settings } });
  }

  async isSealed({ transferId }: Transfer): Promise<boolean> {
    return (await this.records.read("staging", transferId))?.filled !== undefined;
  }

  /** Notes that this node's copy has no write that the transfer's other node lacks. */
  async noteCopied({ transferId }: Transfer, atMs: number): Promise<void> {
    if ((await this.records.read("copied", transferId)) !== undefined) return;
    await this.records.write("copied", transferId, { atMs });
  }

  async adopt(
    adoption: Adoption,
    signal: AbortSignal,
  ): Promise<{ readonly identity: string; readonly oldCopy: string | undefined }> {
    const { transferId, volume, copy } = adoption;
    if (isEngineName(volume)) await this.records.write("kept", volume, {});
    if (copy?.name === volume) {
      const { identity } = await this.open(volume, copy.identity, signal);
      return { identity, oldCopy: undefined };
    }
    if (copy !== undefined && !(await this.isSealed(adoption)))
      await this.#standIn(adoption, copy.name, signal);
    const record = await this.records.read("staging", transferId);
    if (record?.filled === undefined) throw refusal(`the copy of volume ${volume} is not complete`);
    const { folderId, settings } = record.filled;
    const from = record.copy ?? stagingName(transferId);
    const present = await this.#inspect(volume, signal);
    if (present?.folderId !== folderId) {
      const staging = await this.#inspect(from, signal);
      if (staging?.folderId !== folderId) throw lost(from);
      await this.#requireUnused(from, signal);
      if (record.isAdopting !== true) {
        if (adoption.replaces) await this.setAside(adoption, "", signal);
        await this.requireFreeName(volume, signal);
        await this.#removeVacated(volume, signal);
        await this.records.write("staging", transferId, { ...record, isAdopting: true });
      }
      const mark = markOf(transferId, adoption.team);
      const labels = { ...adoption.labels, ...settings.labels, [CREATOR_LABEL]: mark };
      await this.#requireUnused(volume, signal);
      await this.#rename(staging, volume, { ...settings, labels }, signal);
    }
    await this.#finishRename(from, volume, signal);
    const { identity, path } = await this.open(volume, "", signal);
    // An engine does not flush the folders that it makes.
    await this.#disk.flush(path, signal);
    const old = await this.records.read("old", transferId);
    return { identity, oldCopy: old && oldCopyName(volume, transferId) };
  }

  /** Lets an old or an incoming copy take the place of the transfer's staging area. */
  async #standIn(transfer: Transfer, copy: string, signal: AbortSignal): Promise<void> {
    const { folderId = "" } = await this.open(copy, "", signal);
    const { role, transferId: earlier = "" } = parseCopyName(copy) ?? {};
    const { settings = NO_SETTINGS } =
      (role === "old"
        ? await this.records.read("old", earlier)
        : (await this.records.read("staging", earlier))?.filled) ?? {};
    const record = { volume: transfer.volume, filled: { folderId, settings }, copy };
    await this.records.write("staging", transfer.transferId, record);
  }

  /** Returns the old copy's name, or undefined if this node does not have that volume. */
  async setAside(
    { transferId, volume, team }: Transfer,
    identity: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const name = oldCopyName(volume, transferId);
    const present = await this.#inspect(volume, signal);
    let record = await this.records.read("old", transferId);
    if (record === undefined) {
      if (present?.folderId === undefined || present.identity === EXTERNAL) return undefined;
      if (!isSameVolume(identity, present.identity) || isForeign(team, present.identity))
        return undefined;
      if (await this.#isVacated(present)) return undefined;
      const { folderId, labels, options } = present;
      record = { volume, folderId, settings: { labels, options } };
      await this.records.write("old", transferId, record);
    }
    if (present?.folderId === record.folderId) {
      await this.#requireUnused(volume, signal);
      await this.#rename(present, name, copySettings(name, volume), signal);
    }
    await this.#removeVacated(volume, signal);
    return name;
  }

  /** Deletes the volume or one of its copies, with what this node has noted about that. */
  async delete(volume: string, name: string, signal: AbortSignal): Promise<void> {
    if (!(await this.#remove(name, signal)))
      throw inUse(name, `a container mounts volume ${name}. Remove that container`);
    await this.#removeVacated(volume, signal);
    await this.records.remove("seeded", name);
    await this.#dropRecords(name);
  }

  /**
   * Undoes `adopt`, however far that got, and deletes no data.
   *
   * @returns the identity of the replaced volume, if that has its name again
   */
  async abandon(
    { transferId, volume }: Transfer,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const record = await this.records.read("staging", transferId);
    const old = await this.records.read("old", transferId);
    const present = record?.isAdopting ? await this.find(volume, signal) : undefined;
    if (record?.isAdopting) {
      const from = record.copy ?? stagingName(transferId);
      if (present !== undefined && present.folderId === record.filled?.folderId) {
        await this.#requireUnused(volume, signal);
        await this.#rename(present, from, copySettings(from, volume), signal);
      } else if (present !== undefined && (await this.#disk.isEmpty(present.path))) {
        await this.records.write("vacated", volume, { identity: present.identity });
      }
      await this.#finishRename(volume, from, signal);
      await this.records.write("staging", transferId, { ...record, isAdopting: false });
    }
    if (old === undefined) return undefined;
    const name = oldCopyName(volume, transferId);
    const aside = await this.#inspect(name, signal);
    if (aside?.folderId === old.folderId) {
      await this.#requireUnused(name, signal);
      await this.#rename(aside, volume, old.settings, signal);
    }
    const back = await this.#inspect(volume, signal);
    if (back?.folderId !== old.folderId) return undefined;
    // A crash may have left the old copy's volume without its data.
    if (aside !== undefined)
      await this.records.write("vacated", name, { identity: aside.identity });
    await this.#finishRename(name, volume, signal);
    return back.identity;
  }

  /** Returns the transfers that have a staging area here, or had one until its adoption. */
  staged(): readonly string[] {
    return this.records.keys("staging");
  }

  /** Drops the records of a transfer that has ended, unless it has left an incoming copy. */
  async tidy(transferId: string, signal: AbortSignal): Promise<void> {
    const { copy } = (await this.records.read("staging", transferId)) ?? {};
    if ((await this.find(stagingName(transferId), signal)) !== undefined) return;
    if (copy !== undefined && (await this.find(copy, signal)) === undefined)
      await this.#dropRecords(copy);
    await this.#dropRecords(stagingName(transferId));
  }

  async #dropRecords(name: string): Promise<void> {
    const { role, transferId } = parseCopyName(name) ?? {};
    if (transferId === undefined) return;
    await this.records.remove("copied", transferId);
    await this.records.remove(role === "old" ? "old" : "staging", transferId);
  }

  /** The data leave their name at once, even if a stopped container keeps that volume. */
  async #rename(
    from: VolumeFolder,
    to: string,
    settings: NewVolume,
    signal: AbortSignal,
  ): Promise<void> {
    const empty = await this.#ensure(to, settings, signal);
    await this.records.write("vacated", from.name, { identity: from.identity });
    await this.#disk.moveFolder(from.path, empty.path);
  }

  async #finishRename(from: string, to: string, signal: AbortSignal): Promise<void> {
    await this.records.remove("vacated", to);
    await this.#removeVacated(from, signal);
  }

  async #inspect(name: string, signal: AbortSignal): Promise<VolumeFolder | undefined> {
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

  async #ensure(name: string, settings: NewVolume, signal: AbortSignal): Promise<VolumeFolder> {
    await this.#volumes.create(name, settings, signal);
    const made = await this.#inspect(name, signal);
    if (made === undefined || made.identity === EXTERNAL) {
      throw refusal(`somebody has removed or replaced the new volume ${name}`);
    }
    return made;
  }

  /** Docker unmounts a copy's folder before it removes the copy, and fails if that is missing. */
  async #remove(name: string, signal: AbortSignal): Promise<boolean> {
    const copy = parseCopyName(name) && (await this.#inspect(name, signal));
    if (copy && copy.identity !== EXTERNAL) await this.#disk.makeFolder(copy.path);
    return this.#volumes.remove(name, signal);
  }

  async #requireUnused(name: string, signal: AbortSignal): Promise<void> {
    const [user] = await this.#volumes.users(name, signal);
    if (user !== undefined)
      throw inUse(name, `${user.title} still runs with volume ${name}. ${stopAdvice(user)}`);
  }

  /** Docker's creation time of a volume, and so its identity, changes when its folder goes or comes. */
  async #isVacated({ name, identity, path, folderId }: VolumeFolder): Promise<boolean> {
    const record = await this.records.read("vacated", name);
    if (record === undefined || identity === EXTERNAL) return false;
    const isSame = record.identity === identity || parseCopyName(name) !== undefined;
    return folderId === undefined || (isSame && (await this.#disk.isEmpty(path)));
  }

  /** An engine keeps a volume that a stopped container mounts. That volume stays, empty. */
  async #removeVacated(name: string, signal: AbortSignal): Promise<void> {
    const found = await this.#inspect(name, signal);
    if (found !== undefined && (await this.#isVacated(found))) {
      if (!(await this.#remove(name, signal))) {
        await this.#disk.makeFolder(found.path);
        const { identity } = (await this.#inspect(name, signal)) ?? found;
        await this.records.write("vacated", name, { identity });
        return;
      }
    }
    await this.records.remove("vacated", name);
  }
}

function lost(name: string): ClusterError {
  return refusal(`somebody has removed the incoming copy, volume ${name}`);
}
