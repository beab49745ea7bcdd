/** Lists, measures and deletes the copies of volumes on this node. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import {
  INCOMING_LABEL,
  isVolumeName,
  OLD_COPY_LABEL,
  parseCopyName,
} from "../../../shared/domain/volumes/copy-names.ts";
import { EXTERNAL, isSameVolume } from "../../../shared/domain/volumes/volume-identity.ts";
import type {
  CopyAddress,
  CopyAnswer,
  FoundCopy,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NamedVolume, RuntimeVolumes } from "../../runtime/runtime-volumes.ts";
import type { Disk } from "../../volumes/disk.ts";
import { refusal, type VolumeStore } from "../../volumes/volume-store-driver.ts";

export class NodeCopies {
  readonly #store: VolumeStore;
  readonly #volumes: RuntimeVolumes;
  readonly #disk: Disk;

  constructor(store: VolumeStore, volumes: RuntimeVolumes, disk: Disk) {
    this.#store = store;
    this.#volumes = volumes;
    this.#disk = disk;
  }

  /** By the name of the volume that they are copies of. */
  async list(signal: AbortSignal): Promise<ReadonlyMap<string, readonly FoundCopy[]>> {
    const all = new Map<string, FoundCopy[]>();
    const vacated = this.#store.records.keys("vacated");
    for (const found of await this.#volumes.list(signal)) {
      const { name, identity } = found;
      const stack = found.labels[STACK_LABEL];
      if (identity === EXTERNAL || !isVolumeName(name)) continue;
      if (vacated.includes(name) && (await this.#store.find(name, signal)) === undefined) continue;
      const { volume, ...copy } = (await this.#leftByTransfer(found)) ?? {
        volume: name,
        role: "other" as const,
        identity,
        isTorn: false,
        ...(stack !== undefined && { stack }),
      };
      cached(all, volume, () => []).push({ name, ...copy });
    }
    return all;
  }

  /** A label outlasts the loss of skepd's data root. Process tasks' volumes have no labels. */
  async #leftByTransfer({
    name,
    labels,
  }: NamedVolume): Promise<(Omit<FoundCopy, "name"> & { readonly volume: string }) | undefined> {
    const { role, transferId } = parseCopyName(name) ?? {};
    if (role === undefined || transferId === undefined) return undefined;
    const record = await this.#store.records.read(role === "old" ? "old" : "staging", transferId);
    const volume = labels[role === "old" ? OLD_COPY_LABEL : INCOMING_LABEL] ?? record?.volume;
    if (volume === undefined || !isVolumeName(volume)) return undefined;
    const isTorn = role === "incoming" && !(await this.#store.isSealed({ transferId, volume }));
    return { volume, role, identity: "", isTorn };
  }

  async measure(
    { name, identity }: CopyAddress,
    maxFiles: number,
    signal: AbortSignal,
  ): Promise<Pick<CopyAnswer, "size" | "copiedMs" | "swarmService">> {
    const { path } = await this.#store.open(name, identity, signal);
    const size = await this.#disk.measure(path, maxFiles, signal);
    const { transferId } = parseCopyName(name) ?? {};
    const copied = transferId && (await this.#store.records.read("copied", transferId));
    const users = await this.#store.users(name, signal);
    const swarmService = users.find((user) => user.mayWrite && user.swarmService)?.swarmService;
    return {
      size,
      ...(copied && { copiedMs: copied.atMs }),
      ...(swarmService && { swarmService }),
    };
  }

  /**
   * Does nothing if the node does not have that copy.
   *
   * @param stopped ends the wait for the engine, which goes on deleting. `signal` only keeps it from starting.
   */
  async delete(
    copy: CopyAddress & { readonly unchangedSinceMs?: number },
    signal: AbortSignal,
    stopped: AbortSignal,
  ): Promise<void> {
    const { name, identity, unchangedSinceMs } = copy;
    const found = await this.#store.find(name, signal);
    if (found !== undefined && !isSameVolume(identity, found.identity)) return;
    if (found !== undefined && unchangedSinceMs !== undefined) {
      const { lastWriteMs } = await this.#disk.measure(found.path, Infinity, signal);
      if (lastWriteMs > unchangedSinceMs) throw refusal(`${name} has changed since it was copied`);
    }
    signal.throwIfAborted();
    await this.#store.delete(copy.volume, name, stopped);
  }
}
