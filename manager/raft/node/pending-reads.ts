/**
 * Asks the leader from which index on reads may be served. Reads that arrive during a request share
 * the next request. Lost requests are repeated.
 */
import type { RawNode, ReadState } from "raft-ts";
import type { WireError } from "../loop-protocol.ts";
import type { LoopContext } from "./loop-context.ts";

const RETRY_MS = 300;
const EXPIRE_MS = 5_000;
const NO_QUORUM: WireError = {
  code: "UNAVAILABLE",
  message: "no quorum of managers answered: reads cannot be served",
  reason: { kind: "no-leader" },
};

interface Question {
  readonly ids: readonly number[];
  readonly sinceMs: number;
  askedMs: number;
}

export interface PendingReadsOptions extends Pick<LoopContext, "clock" | "emit"> {
  readonly node: Pick<RawNode, "readIndex">;
}

export class PendingReads {
  readonly #loop: PendingReadsOptions;
  readonly #questions = new Map<number, Question>();
  #waiting: number[] = [];
  #nextKey: number;
  #leader = 0;

  /** `firstKey` is random, so that answers from before a restart are ignored. */
  constructor(loop: PendingReadsOptions, firstKey: number) {
    this.#loop = loop;
    this.#nextKey = firstKey;
  }

  add(id: number): void {
    this.#waiting.push(id);
  }

  ask(): void {
    if (this.#waiting.length === 0) return;
    const now = this.#loop.clock.now();
    const question = { ids: this.#waiting, sinceMs: now, askedMs: now };
    const key = this.#nextKey++;
    this.#questions.set(key, question);
    this.#waiting = [];
    this.#ask(key, question);
  }

  onTick(): void {
    const now = this.#loop.clock.now();
    for (const [key, question] of this.#questions) {
      if (now - question.sinceMs >= EXPIRE_MS) {
        this.#questions.delete(key);
        this.#refuse(question.ids);
      } else if (now - question.askedMs >= RETRY_MS) {
        this.#ask(key, question);
      }
    }
  }

  /** Requests to the previous leader are lost. */
  onLeader(raftId: number): void {
    if (raftId === this.#leader) return;
    this.#leader = raftId;
    if (raftId === 0) return;
    for (const [key, question] of this.#questions) this.#ask(key, question);
  }

  answer(states: readonly ReadState[]): void {
    for (const { index, requestContext } of states) {
      const key = decodeKey(requestContext);
      const ids = this.#questions.get(key)?.ids;
      if (ids !== undefined) this.#loop.emit({ kind: "read-at", ids, index });
      this.#questions.delete(key);
    }
  }

  refuseAll(): void {
    this.#refuse([...[...this.#questions.values()].flatMap(({ ids }) => ids), ...this.#waiting]);
    this.#questions.clear();
    this.#waiting = [];
  }

  #ask(key: number, question: Question): void {
    question.askedMs = this.#loop.clock.now();
    this.#loop.node.readIndex(encodeKey(key));
  }

  #refuse(ids: readonly number[]): void {
    if (ids.length > 0) this.#loop.emit({ kind: "refused", ids, error: NO_QUORUM });
  }
}

function encodeKey(key: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setFloat64(0, key);
  return bytes;
}

function decodeKey(context: Uint8Array): number {
  if (context.length !== 8) return Number.NaN;
  return new DataView(context.buffer, context.byteOffset, 8).getFloat64(0);
}
