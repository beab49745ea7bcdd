/**
 * Keeps small documents in DATA_ROOT/volume-transfers. The volume store writes one before each step
 * that a crash could leave half done. The others help to tell later whether a storage holds data.
 */

import { join } from "node:path";
import { migrateVolumeRecord } from "../../shared/domain/migration/node-files/volume-records.ts";
import type { VolumesByPath } from "../../shared/domain/volumes/image-volumes.ts";
import type { VolumeSettings } from "../runtime/runtime-volumes.ts";
import type { Disk, Seeding } from "./disk.ts";

/** What the node last saw of a folder that a task may write. */
export interface FolderNote {
  readonly birth: string;
  readonly device: number;
  /** When the first task started with it. */
  readonly firstMs: number;
  /** Present if it had files, but no data: `Survey.newestMs`. 0 if it went away unused. */
  readonly suppliedMs?: number;
  /** True if it was there when the leader last checked a change of mounts. */
  readonly wasFound: boolean;
}

interface Kinds {
  /** A staging area, by its transfer's id. */
  readonly staging: {
    readonly volume: string;
    /** Present from the flush after the last pass on. */
    readonly filled?: { readonly folderId: string; readonly settings: VolumeSettings };
    /** The volume's name was free, so an empty volume of that name is this transfer's. */
    readonly isAdopting?: boolean;
    /** The name of a copy that stands in for the staging area. */
    readonly copy?: string;
  };
  /** An old copy, by its transfer's id. */
  readonly old: {
    readonly volume: string;
    readonly folderId: string;
    /** Those that it had under the volume's name. */
    readonly settings: VolumeSettings;
  };
  /** When this node's copy was last equal to the other node's, by the transfer's id. */
  readonly copied: { readonly atMs: number };
  /** A volume whose files are set aside, by its name. A stopped container keeps it in the engine. */
  readonly vacated: { readonly identity: string };
  /** An anonymous volume that a service keeps, by its name. A prune treats it as a named one. */
  readonly kept: object;
  /** By the volume's name. */
  readonly seeded: Seeding;
  /** The anonymous volumes that held data when a task ended, by the task's id. */
  readonly written: VolumesByPath;
  /** By a hash of the path. */
  readonly folder: FolderNote;
}

export class Records {
  readonly #folder: string;
  readonly #disk: Disk;

  constructor(dataRoot: string, disk: Disk) {
    this.#disk = disk;
    this.#folder = join(dataRoot, "volume-transfers");
  }

  async read<Kind extends keyof Kinds>(kind: Kind, key: string): Promise<Kinds[Kind] | undefined> {
    const text = await this.#disk.readText(join(this.#folder, kind, key));
    if (text === undefined) return undefined;
    return migrateVolumeRecord(kind, JSON.parse(text)) as Kinds[Kind];
  }

  async write<Kind extends keyof Kinds>(
    kind: Kind,
    key: string,
    record: Kinds[Kind],
  ): Promise<void> {
    await this.#disk.writeText(join(this.#folder, kind, key), JSON.stringify(record));
  }

  async remove(kind: keyof Kinds, key: string): Promise<void> {
    await this.#disk.removeFile(join(this.#folder, kind, key));
  }

  keys(kind: keyof Kinds): readonly string[] {
    return this.#disk.namesIn(join(this.#folder, kind));
  }
}
