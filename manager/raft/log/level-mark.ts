/**
 * Keeps the feature level in the identity file, so that an older release refuses to start.
 *
 * INVARIANT: the mark is durable before an entry or a snapshot of its level is on the disk.
 */
import { type Entry, EntryType } from "raft-ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import type { Disk } from "./disk.ts";
import { RAFT_DIR } from "./raft-folders.ts";
import type { StateFormat } from "./state-format.ts";
import { type Identity, writeIdentity } from "./stored-state.ts";

export class LevelMark {
  readonly #disk: Disk;
  readonly #identity: Identity;
  readonly #format: StateFormat;
  readonly #writes = new SerialQueue();
  #level: number;

  constructor(disk: Disk, identity: Identity, format: StateFormat) {
    this.#disk = disk;
    this.#identity = identity;
    this.#format = format;
    this.#level = identity.level ?? 0;
  }

  /** Returns the write that must precede these entries, if any. */
  before(entries: readonly Entry[]): (() => Promise<void>) | undefined {
    let level = 0;
    for (const { type, data } of entries) {
      if (type === EntryType.Normal) level = Math.max(level, this.#format.raisedLevel(data));
    }
    return level > this.#level ? () => this.raise(level) : undefined;
  }

  raise(level: number): Promise<void> {
    return this.#writes.run(async () => {
      if (level <= this.#level) return;
      await writeIdentity(this.#disk, RAFT_DIR, { ...this.#identity, level });
      this.#level = level;
    });
  }
}
