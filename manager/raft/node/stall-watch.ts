/**
 * Notices that this manager's disk or main thread hangs, and then gives the lead away. Raft alone
 * would keep such a leader for ever, because heartbeats need neither.
 *
 * It counts its own checks and reads no clock, so a pause of the whole machine is no hang.
 */
import { type Message, MessageType } from "raft-ts";
import { isLeader, type LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";

/** A busy disk or processor gets something done in this time, and a client waits twice as long. */
const HANG_SECONDS = 10;
/** A main thread at rest sends nothing, so it is asked after this much silence. */
const PING_SECONDS = 4;

export class StallWatch {
  readonly #loop: LoopContext;
  readonly #members: MembershipDriver;
  /** For how long the log has waited for one sync. */
  #diskSeconds = 0;
  /** For how long of that wait a quorum of other managers has been ahead of this leader's disk. */
  #overtakenSeconds = 0;
  #silentSeconds = 0;
  #attempts = 0;

  constructor(loop: LoopContext, members: MembershipDriver) {
    this.#loop = loop;
    this.#members = members;
  }

  get diskHangs(): boolean {
    return this.#diskSeconds > HANG_SECONDS && !this.#loop.diskFull;
  }

  get #mainThreadHangs(): boolean {
    return this.#silentSeconds >= PING_SECONDS + HANG_SECONDS;
  }

  onSync(): void {
    this.#diskSeconds = 0;
    this.#overtakenSeconds = 0;
  }

  heardMainThread(): void {
    this.#silentSeconds = 0;
  }

  /** True for a peer's message that this manager must drop. Raft copes with lost messages. */
  ignores({ type }: Message): boolean {
    if (type === MessageType.TimeoutNow) return this.diskHangs || this.#mainThreadHangs;
    // Appends would pile up in memory. The others' votes would elect this manager without its own.
    return this.diskHangs && (type === MessageType.App || type === MessageType.PreVoteResp);
  }

  /** Call it once a second. */
  check(): void {
    const { wal, emit } = this.#loop;
    this.#diskSeconds = wal.isWriting ? this.#diskSeconds + 1 : 0;
    this.#overtakenSeconds = this.#isOvertaken() ? this.#overtakenSeconds + 1 : 0;
    this.#silentSeconds++;
    if (this.#silentSeconds === PING_SECONDS) emit({ kind: "ping" });

    if (this.#overtakenSeconds > HANG_SECONDS) this.#handOver("disk");
    else if (this.#mainThreadHangs && isLeader(this.#loop)) this.#handOver("main thread");
    else this.#attempts = 0;
  }

  /** True if the others have stored what this leader could not, and are a quorum without it. */
  #isOvertaken(): boolean {
    const { node, storage, wal } = this.#loop;
    if (!wal.isWriting || !isLeader(this.#loop)) return false;
    const ahead = this.#members.successors().filter(({ match }) => match > storage.lastIndex());
    return 2 * ahead.length > node.status().members.voters.incoming.size;
  }

  /** Asks the successors in turn, because one that hangs too ignores the request. */
  #handOver(hangs: "disk" | "main thread"): void {
    const { node, logger } = this.#loop;
    const successors = this.#members.successors();
    const successor = successors[this.#attempts % successors.length];
    if (successor === undefined) return;
    if (this.#attempts === 0) logger.warn({ hangs }, "this leader can't write, and hands over");
    this.#attempts++;
    node.transferLeader(successor.raftId);
  }
}
