/** What the parts of the raft loop share. */
import type { RawNode } from "raft-ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { KeyRing } from "../log/keyring.ts";
import type { LevelMark } from "../log/level-mark.ts";
import type { LostMark } from "../log/lost-mark.ts";
import type { SnapshotStore } from "../log/snapshot-store.ts";
import type { StateFormat } from "../log/state-format.ts";
import type { Identity, LoadedState } from "../log/stored-state.ts";
import type { Wal } from "../log/wal.ts";
import type { FromLoop } from "../loop-protocol.ts";
import type { LogPolicy, RaftTiming } from "../options.ts";
import type { PeerAdmission } from "../peers/peer-admission.ts";
import type { Transport } from "../peers/transport.ts";
import type { ElectionBackoff } from "./election-backoff.ts";
import type { LoopCounters } from "./loop-counters.ts";

/** Everything outside that a loop uses, except the disk. */
export interface LoopEnvironment {
  /** Must be monotonic. */
  readonly clock: Clock;
  readonly rng: Rng;
  /** Runs the callback later in this turn, after pending I/O. */
  readonly defer: (run: () => void) => void;
  readonly transport: Transport;
  readonly format: StateFormat;
  readonly emit: (message: FromLoop) => void;
  readonly logger: Logger;
  readonly advertiseAddr: string;
  readonly raftPort: number;
  readonly policy: LogPolicy;
  readonly timing: RaftTiming;
  /** 0 means one entry per message. */
  readonly maxMessageBytes?: number;
}

export interface LoopOptions extends LoopEnvironment, LoadedState {
  readonly identity: Identity;
  readonly admission: PeerAdmission;
  readonly wal: Wal;
  readonly snapshots: SnapshotStore;
  readonly keys: KeyRing;
  readonly levelMark: LevelMark;
  readonly lostMark: LostMark;
}

/** Only RaftLoop changes it. */
export interface LoopContext extends LoopOptions {
  readonly node: RawNode;
  readonly counters: LoopCounters;
  readonly backoff: ElectionBackoff;
  /** Aborts when the loop stops. */
  readonly signal: AbortSignal;
  /** The main thread has applied entries up to this index. */
  applied: number;
  diskFull: boolean;
  /** Runs the callback, then handles the node's output. Does nothing after a stop. */
  readonly act: (run: () => void) => void;
  /** Stops the process: after a disk error or a broken invariant, nothing can be trusted. */
  readonly fail: (error: unknown) => void;
  /** Stops the loop, because this manager is no longer a member. */
  readonly removed: () => void;
}

export function isLeader({ node }: Pick<LoopContext, "node">): boolean {
  return node.basicStatus().role === "leader";
}
