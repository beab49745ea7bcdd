/** A RaftStore on a single-member consensus, for tests and benchmarks. */

import type { Label } from "../../shared/domain/labels/service-labels.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import type { CommittedEntry } from "../raft/consensus.ts";
import { LoopbackConsensus, type LoopbackOptions } from "../raft/host/loopback-consensus.ts";
import { RaftStore } from "./store.ts";

export interface StoreForTest {
  readonly store: RaftStore;
  readonly consensus: LoopbackConsensus;
  readonly entries: readonly CommittedEntry[];
}

export interface StoreForTestOptions {
  /** Default: always 0. */
  readonly clock?: Clock;
  /** False drops `entries`, for benchmarks. */
  readonly keepEntries?: boolean;
  readonly labels?: readonly Label[];
  readonly consensus?: LoopbackOptions;
}

const stillClock: Clock = { now: () => 0, after: () => ({ cancel: () => {} }) };

export function storeForTest(options: StoreForTestOptions = {}): StoreForTest {
  const store = new RaftStore({
    labels: options.labels ?? SERVICE_LABELS,
    clock: options.clock ?? stillClock,
  });
  const entries: CommittedEntry[] = [];
  const keep = options.keepEntries ?? true;
  const consensus = new LoopbackConsensus(
    {
      apply: (committed) => {
        if (keep) entries.push(...committed);
        store.apply(committed);
      },
      image: () => store.image(),
      restore: (index, chunks) => store.restore(index, chunks),
    },
    options.consensus,
  );
  store.attach(consensus);
  return { store, consensus, entries };
}
