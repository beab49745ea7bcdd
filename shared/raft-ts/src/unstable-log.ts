/**
 * The part of the log that may not be durable: entries from `offset` on, or a leader's snapshot.
 * Storage is writing those below `offsetInProgress`.
 *
 * INVARIANT: offset <= offsetInProgress <= offset + length.
 */
import { countWithin } from "./entry-size.ts";
import { fail } from "./errors.ts";
import type { Entry, EntryId, Snapshot } from "./message.ts";
import type { Trace } from "./trace.ts";

/** With fewer dead slots, the array is not worth moving. */
const MOVE_AT = 256;

export class UnstableLog {
  snapshot: Snapshot | undefined = undefined;
  snapshotInProgress = false;
  offset: number;
  offsetInProgress: number;
  /** Slots before `head` are dead, so dropping a prefix moves nothing. */
  private slots: Entry[] = [];
  private head = 0;
  private readonly trace: Trace | undefined;

  constructor(offset: number, trace: Trace | undefined) {
    this.offset = offset;
    this.offsetInProgress = offset;
    this.trace = trace;
  }

  get length(): number {
    return this.slots.length - this.head;
  }

  /** Undefined if only Storage knows it. */
  firstIndex(): number | undefined {
    return this.snapshot === undefined ? undefined : this.snapshot.meta.index + 1;
  }

  lastIndex(): number | undefined {
    return this.length > 0 ? this.offset + this.length - 1 : this.snapshot?.meta.index;
  }

  term(index: number): number | undefined {
    if (index >= this.offset) return this.slots[this.head + index - this.offset]?.term;
    return this.snapshot?.meta.index === index ? this.snapshot.meta.term : undefined;
  }

  hasNextEntries(): boolean {
    return this.offset + this.length > this.offsetInProgress;
  }

  nextEntries(): readonly Entry[] {
    return this.slots.slice(this.head + this.offsetInProgress - this.offset);
  }

  nextSnapshot(): Snapshot | undefined {
    return this.snapshotInProgress ? undefined : this.snapshot;
  }

  acceptInProgress(): void {
    this.offsetInProgress = this.offset + this.length;
    if (this.snapshot !== undefined) this.snapshotInProgress = true;
  }

  /**
   * Entries up to `id` are durable, if the term is still the same. An entry that was replaced
   * during the write must not count, even if a third leader has replaced it back.
   */
  stableTo(id: EntryId): void {
    const reason = this.whyOutdated(id);
    if (reason !== undefined) {
      // This is routine where writes overlap.
      this.trace?.(
        "debug",
        `the write of entry ${id.index} of term ${id.term} changes nothing: ${reason}`,
      );
      return;
    }
    this.head += id.index + 1 - this.offset;
    this.offset = id.index + 1;
    this.offsetInProgress = Math.max(this.offsetInProgress, this.offset);
    this.moveIfWorth();
  }

  /** Returns undefined if the entry still waits for this write. */
  private whyOutdated(id: EntryId): string | undefined {
    const term = this.term(id.index);
    if (term === undefined) return "it does not wait for storage";
    if (id.index < this.offset) return "a snapshot has replaced it";
    return term === id.term ? undefined : "another leader's entry has replaced it";
  }

  stableSnapshotTo(index: number): void {
    if (this.snapshot?.meta.index !== index) return;
    this.snapshot = undefined;
    this.snapshotInProgress = false;
  }

  restore(snapshot: Snapshot): void {
    this.offset = snapshot.meta.index + 1;
    this.offsetInProgress = this.offset;
    this.slots = [];
    this.head = 0;
    this.snapshot = snapshot;
    this.snapshotInProgress = false;
  }

  /** Also replaces entries that storage is writing. */
  truncateAndAppend(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    const end = this.offset + this.length;
    if (first.index > end) fail(`gap in the unstable log: it ends at ${end}, got ${first.index}`);
    if (first.index < this.offset || (first.index === this.offset && this.length > 0)) {
      this.trace?.(
        "info",
        `new entries from ${first.index} on take the place of all unwritten ones`,
      );
      this.slots = [];
      this.head = 0;
      this.offset = first.index;
      this.offsetInProgress = this.offset;
    } else if (first.index < end) {
      this.trace?.(
        "info",
        `new entries take the place of the unwritten ones from ${first.index} on`,
      );
      this.slots.length = this.head + first.index - this.offset;
      this.offsetInProgress = Math.min(this.offsetInProgress, first.index);
    }
    for (const entry of entries) this.slots.push(entry);
  }

  slice(lo: number, hi: number, maxSize: number): readonly Entry[] {
    const end = this.offset + this.length;
    if (lo > hi || lo < this.offset || hi > end) {
      fail(`unstable entries [${lo}, ${hi}) asked for, there are [${this.offset}, ${end})`);
    }
    const from = this.head + lo - this.offset;
    const count = countWithin(this.slots, from, this.head + hi - this.offset, maxSize);
    return this.slots.slice(from, from + count);
  }

  private moveIfWorth(): void {
    if (this.length === 0) this.slots = [];
    else if (this.head >= MOVE_AT && this.head * 2 >= this.slots.length) {
      this.slots = this.slots.slice(this.head);
    } else return;
    this.head = 0;
  }
}
