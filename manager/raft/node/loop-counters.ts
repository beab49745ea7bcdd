/** Counts a RaftLoop's events for metrics. */
import { Histogram, NO_COUNTS } from "../histogram.ts";
import type { RaftDetails } from "../options.ts";
import type { LoopContext } from "./loop-context.ts";
import { snapshotIndex } from "./loop-snapshots.ts";

/** In reports, one a second: no scrape may miss the worst gap. */
const GAP_WINDOW = 20;

export const NO_DETAILS: RaftDetails = {
  fsync: NO_COUNTS,
  commit: NO_COUNTS,
  snapshot: NO_COUNTS,
  applyLag: 0,
  logBytes: 0,
  firstIndex: 0,
  lastIndex: 0,
  appendedIndex: 0,
  snapshotIndex: 0,
  snapshotBytes: 0,
  matches: [],
  elections: 0,
  leaderChanges: 0,
  leaderGapMs: 0,
  stalls: 0,
  diskFull: false,
  diskHangs: false,
  messagesSent: 0,
  messagesReceived: 0,
  messagesDropped: 0,
};

export class LoopCounters {
  readonly fsync: Histogram = new Histogram();
  readonly commit: Histogram = new Histogram();
  readonly snapshot: Histogram = new Histogram();
  elections = 0;
  stalls = 0;
  #leaderChanges = 0;
  #lead = { id: 0, term: 0 };
  #leaderHeard = { id: 0, atMs: 0 };
  #gapMs = 0;
  #gapsMs: readonly number[] = [];

  onLeader(id: number, term: number): void {
    if (this.#lead.id === id && this.#lead.term === term) return;
    this.#lead = { id, term };
    this.#leaderChanges++;
  }

  heardLeader(id: number, nowMs: number): void {
    const { id: before, atMs } = this.#leaderHeard;
    if (before === id) this.#gapMs = Math.max(this.#gapMs, nowMs - atMs);
    this.#leaderHeard = { id, atMs: nowMs };
  }

  #worstGapMs(): number {
    this.#gapsMs = [...this.#gapsMs.slice(1 - GAP_WINDOW), this.#gapMs];
    this.#gapMs = 0;
    return Math.max(...this.#gapsMs);
  }

  details(loop: LoopContext, diskHangs: boolean): RaftDetails {
    const { node, storage, wal, snapshots, transport, applied, diskFull } = loop;
    const { sent, received, dropped } = transport.counters();
    return {
      fsync: this.fsync.snapshot(),
      commit: this.commit.snapshot(),
      snapshot: this.snapshot.snapshot(),
      applyLag: Math.max(0, node.basicStatus().hardState.commit - applied),
      logBytes: wal.bytes,
      firstIndex: storage.firstIndex(),
      lastIndex: storage.lastIndex(),
      appendedIndex: node.basicStatus().lastIndex,
      snapshotIndex: snapshotIndex(storage),
      snapshotBytes: snapshots.newestBytes,
      matches: [...node.status().progress].map(([raftId, { match }]) => ({ raftId, match })),
      elections: this.elections,
      leaderChanges: this.#leaderChanges,
      leaderGapMs: this.#worstGapMs(),
      stalls: this.stalls,
      diskFull,
      diskHangs,
      messagesSent: sent,
      messagesReceived: received,
      messagesDropped: dropped,
    };
  }
}
