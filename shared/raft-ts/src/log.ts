/**
 * A node's log: the entries in Storage, then the unstable ones.
 *
 *     first ...... applied ... applying ... committed ... last
 *                  (state      (handed
 *                  machine)    out)
 *
 * INVARIANT: applied <= applying <= committed <= last.
 */
import { entriesSize } from "./entry-size.ts";
import { fail } from "./errors.ts";
import { type Entry, type EntryId, NO_ENTRIES, NO_LIMIT, type Snapshot } from "./message.ts";
import type { Missing, Storage } from "./storage.ts";
import type { Trace } from "./trace.ts";
import { UnstableLog } from "./unstable-log.ts";

export class RaftLog {
  readonly unstable: UnstableLog;
  committed: number;
  applying: number;
  applied: number;
  private readonly storage: Storage;
  private readonly trace: Trace | undefined;
  /** Limits the encoded size of entries that are being applied. */
  readonly maxApplyingSize: number;
  private applyingSize = 0;
  /** No more entries are handed out until some are applied. */
  private applyingPaused = false;

  constructor(storage: Storage, maxApplyingSize: number, trace: Trace | undefined) {
    this.storage = storage;
    this.trace = trace;
    this.maxApplyingSize = maxApplyingSize;
    const compacted = storage.firstIndex() - 1;
    this.unstable = new UnstableLog(storage.lastIndex() + 1, trace);
    this.committed = compacted;
    this.applying = compacted;
    this.applied = compacted;
  }

  firstIndex(): number {
    return this.unstable.firstIndex() ?? this.storage.firstIndex();
  }

  lastIndex(): number {
    return this.unstable.lastIndex() ?? this.storage.lastIndex();
  }

  lastId(): EntryId {
    const index = this.lastIndex();
    const term = this.term(index);
    if (typeof term === "string") fail(`the last entry, ${index}, is ${term}`);
    return { index, term };
  }

  term(index: number): number | Missing {
    const unstable = this.unstable.term(index);
    if (unstable !== undefined) return unstable;
    // The snapshot has the term of the entry before the first.
    if (index + 1 < this.firstIndex()) return "compacted";
    if (index > this.lastIndex()) return "unavailable";
    return this.storage.term(index);
  }

  /** 0 matches no entry's term. */
  termOrZero(index: number): number {
    const term = this.term(index);
    return typeof term === "string" ? 0 : term;
  }

  matches(id: EntryId): boolean {
    return this.term(id.index) === id.term;
  }

  /** Whether a node with this last entry may lead this one (paper §5.4.1). */
  isUpToDate(their: EntryId): boolean {
    const our = this.lastId();
    return their.term > our.term || (their.term === our.term && their.index >= our.index);
  }

  entries(index: number, maxSize: number): readonly Entry[] | Missing {
    const last = this.lastIndex();
    return index > last ? NO_ENTRIES : this.slice(index, last + 1, maxSize);
  }

  /** Returns the last index that agrees with the leader; undefined if the log lacks `prev`. */
  maybeAppend(prev: EntryId, entries: readonly Entry[], commit: number): number | undefined {
    if (!this.matches(prev)) return undefined;
    const last = prev.index + entries.length;
    const conflict = this.findConflict(entries);
    if (conflict !== 0) {
      if (conflict <= this.committed) {
        fail(
          `the leader would replace entry ${conflict}, but the log is committed up to ${this.committed}`,
        );
      }
      const skip = conflict - (prev.index + 1);
      this.append(skip === 0 ? entries : entries.slice(skip));
    }
    // Entries after `last` may be an older leader's.
    this.commitTo(Math.min(commit, last));
    return last;
  }

  append(entries: readonly Entry[]): number {
    const first = entries[0];
    if (first !== undefined) {
      if (first.index <= this.committed) {
        fail(`append at ${first.index} would replace committed entries (to ${this.committed})`);
      }
      this.unstable.truncateAndAppend(entries);
    }
    return this.lastIndex();
  }

  /** Index of the first entry that the log lacks, or 0. */
  private findConflict(entries: readonly Entry[]): number {
    for (const entry of entries) {
      if (this.matches(entry)) continue;
      if (entry.index <= this.lastIndex()) {
        this.trace?.(
          "info",
          `the logs differ from entry ${entry.index} on: it has term ` +
            `${this.termOrZero(entry.index)} here, and term ${entry.term} on the leader`,
        );
      }
      return entry.index;
    }
    return 0;
  }

  /**
   * Returns the last position up to `index` with a term of at most `term`: later entries can't
   * match a log with `term` at `index`. Term 0 means compacted.
   */
  findConflictByTerm(index: number, term: number): EntryId {
    for (let at = index; at > 0; at--) {
      const ours = this.term(at);
      if (typeof ours === "string") return { index: at, term: 0 };
      if (ours <= term) return { index: at, term: ours };
    }
    return { index: 0, term: 0 };
  }

  commitTo(index: number): void {
    if (index <= this.committed) return;
    const last = this.lastIndex();
    if (last < index) {
      fail(`entry ${index} is committed, but the log ends at ${last}: storage is damaged or lost`);
    }
    this.committed = index;
  }

  /** `id` has the leader's own term (paper §5.4.2). */
  maybeCommit(id: EntryId): boolean {
    if (id.term === 0 || id.index <= this.committed || !this.matches(id)) return false;
    this.commitTo(id.index);
    return true;
  }

  // ---- applying ----

  hasNextCommitted(allowUnstable: boolean): boolean {
    return this.mayApply() && this.applying < this.maxAppliable(allowUnstable);
  }

  /** `allowUnstable` adds entries that are not durable here yet. */
  nextCommitted(allowUnstable: boolean): readonly Entry[] {
    if (!this.mayApply()) return NO_ENTRIES;
    const lo = this.applying + 1;
    const hi = this.maxAppliable(allowUnstable) + 1;
    if (lo >= hi) return NO_ENTRIES;
    const entries = this.slice(lo, hi, this.maxApplyingSize - this.applyingSize);
    if (typeof entries === "string") fail(`committed entries [${lo}, ${hi}) are ${entries}`);
    return entries;
  }

  private mayApply(): boolean {
    return !this.applyingPaused && this.unstable.snapshot === undefined;
  }

  private maxAppliable(allowUnstable: boolean): number {
    return allowUnstable ? this.committed : Math.min(this.committed, this.unstable.offset - 1);
  }

  acceptApplying(index: number, size: number, allowUnstable: boolean): void {
    if (index > this.committed) fail(`applying ${index}, but committed is ${this.committed}`);
    this.applying = index;
    this.applyingSize += size;
    // Also pauses if the limit cut the entries short.
    this.applyingPaused =
      this.applyingSize >= this.maxApplyingSize || index < this.maxAppliable(allowUnstable);
  }

  appliedTo(index: number, size: number): void {
    if (index > this.committed || index < this.applied) {
      fail(
        `the applied index cannot move to ${index}, outside of [${this.applied}, ${this.committed}]`,
      );
    }
    this.applied = index;
    this.applying = Math.max(this.applying, index);
    this.applyingSize = Math.max(0, this.applyingSize - size);
    this.applyingPaused = this.applyingSize >= this.maxApplyingSize;
  }

  // ---- snapshots ----

  snapshot(to: number): Snapshot | "temporarily-unavailable" {
    return this.unstable.snapshot ?? this.storage.snapshot(to);
  }

  restore(snapshot: Snapshot): void {
    this.trace?.(
      "info",
      `a snapshot up to entry ${snapshot.meta.index} of term ${snapshot.meta.term} replaces the log`,
    );
    this.committed = snapshot.meta.index;
    this.unstable.restore(snapshot);
  }

  // ---- reading ----

  slice(lo: number, hi: number, maxSize: number): readonly Entry[] | Missing {
    if (lo > hi) fail(`entries [${lo}, ${hi}) asked for`);
    if (lo < this.firstIndex()) return "compacted";
    if (hi > this.lastIndex() + 1) fail(`entries to ${hi}, the last is ${this.lastIndex()}`);
    if (lo === hi) return NO_ENTRIES;
    const offset = this.unstable.offset;
    if (lo >= offset) return this.unstable.slice(lo, hi, maxSize);

    const cut = Math.min(hi, offset);
    const stable = this.storage.entries(lo, cut, maxSize);
    if (stable === "compacted") return stable;
    if (stable === "unavailable") fail(`storage lacks some of the entries [${lo}, ${cut})`);
    if (hi <= offset || stable.length < cut - lo) return stable;
    const room = maxSize - (maxSize === NO_LIMIT ? 0 : entriesSize(stable));
    if (room <= 0) return stable;
    const rest = this.unstable.slice(offset, hi, room);
    // The minimum of one entry applies to both halves together.
    if (rest.length === 1 && entriesSize(rest) > room) return stable;
    return stable.concat(rest);
  }
}
