/** Answers one manager's questions about this manager's state, in slices of a few milliseconds. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { FrozenTx, Store, Subscription } from "../store/types.ts";
import { HeldState } from "./held-state.ts";
import type { Answer, Question, StateReport } from "./messages.ts";
import { describeObjects, hashObjects, hashRanges, type RangeCache } from "./state-hash.ts";

export interface ExaminationPorts {
  readonly store: Store;
  readonly consensus: Consensus;
  /** Of the state as it is now. */
  readonly cache: () => RangeCache;
  readonly backup: () => AsyncIterable<Uint8Array>;
  readonly onReport: (report: StateReport) => void;
  readonly handOver: (raftId: number) => Promise<void>;
}

const SLICE_MS = 2;
/** The asking manager decodes a part without a pause. */
const ITEMS_A_PART = 2_000;
const BACKUP_PART_BYTES = 1 << 20;

const EMPTY: Answer = {
  index: 0,
  level: 0,
  version: "",
  digests: [],
  objects: [],
  backup: new Uint8Array(),
  more: false,
};

export class Examination {
  readonly #ports: ExaminationPorts;
  readonly #signal: AbortSignal;
  #holding: { readonly held: HeldState; readonly subscription: Subscription } | undefined;
  #state: FrozenTx | undefined;
  #parts: AsyncIterator<Partial<Answer>> | undefined;

  /** The caller must abort the signal when it is done. That releases the held state. */
  constructor(ports: ExaminationPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.#release(), { once: true });
  }

  async answer(question: Question): Promise<Answer> {
    if (question.more !== true) this.#parts = this.#partsOf(question);
    const part = await this.#parts?.next();
    return { ...EMPTY, ...part?.value };
  }

  async *#partsOf(question: Question): AsyncGenerator<Partial<Answer>> {
    const { hold, hash, list, describe, report, backup, handOverTo } = question;
    const ports = this.#ports;
    if (hold) {
      yield { index: await this.#hold(), level: FEATURE_LEVEL, version: SKEP_VERSION };
    } else if (hash) {
      // Before the wait, so that the cache belongs to the held state.
      const cache = ports.cache();
      const state = await this.#fix(hash.index ?? 0);
      if (hash.fresh) cache.clear();
      yield* this.#inParts(hashRanges(state, cache), (digests) => ({ digests }));
    } else if (list) {
      const steps = hashObjects(this.#fixed(), new Set(list.keys));
      yield* this.#inParts(steps, (digests) => ({ digests }));
    } else if (describe) {
      const steps = describeObjects(this.#fixed(), describe.keys ?? []);
      yield* this.#inParts(steps, (objects) => ({ objects }));
    } else if (report) {
      ports.onReport(report as StateReport);
    } else if (backup) {
      yield* this.#backup();
    } else if (handOverTo) {
      await ports.handOver(handOverTo);
    } else {
      throw new ClusterError("UNIMPLEMENTED", "this manager does not know the question");
    }
  }

  async #hold(): Promise<number> {
    const { store, consensus } = this.#ports;
    // A manager that is far behind would have to note all the entries that it lacks.
    await consensus.readBarrier(this.#signal);
    this.#signal.throwIfAborted();
    this.#release();
    const { initial: held, subscription } = store.watch(
      (tx): HeldState => new HeldState(store.freeze(), tx.index),
      (batch): void => held.note(batch),
    );
    this.#holding = { held, subscription };
    return held.index;
  }

  async #fix(index: number): Promise<FrozenTx> {
    const { store, consensus } = this.#ports;
    const held = this.#holding?.held;
    const isApplied = (): boolean => store.view((tx) => tx.index) >= index;
    if (!isApplied()) await consensus.readBarrier(this.#signal);
    if (held === undefined || index < held.index || !isApplied()) {
      throw new ClusterError("FAILED_PRECONDITION", `the state at index ${index} is not held`);
    }
    this.#release();
    this.#state = held.at(index);
    if (this.#state !== undefined) return this.#state;
    throw new ClusterError("UNAVAILABLE", "it is catching up with the leader");
  }

  #fixed(): FrozenTx {
    if (this.#state !== undefined) return this.#state;
    throw new ClusterError("FAILED_PRECONDITION", "no state is held");
  }

  #release(): void {
    this.#holding?.subscription.close();
    this.#holding = undefined;
  }

  async *#backup(): AsyncGenerator<Partial<Answer>> {
    await this.#ports.consensus.readBarrier(this.#signal);
    for await (const chunk of this.#ports.backup()) {
      for (let at = 0; at < chunk.length; at += BACKUP_PART_BYTES) {
        yield { backup: chunk.subarray(at, at + BACKUP_PART_BYTES), more: true };
      }
    }
  }

  async *#inParts<Item>(
    steps: Iterable<Item | undefined>,
    partOf: (items: Item[]) => Partial<Answer>,
  ): AsyncGenerator<Partial<Answer>> {
    let items: Item[] = [];
    let sliceEnd = performance.now() + SLICE_MS;
    for (const item of steps) {
      if (item !== undefined && items.push(item) === ITEMS_A_PART) {
        yield { ...partOf(items), more: true };
        items = [];
      }
      if (performance.now() < sliceEnd) continue;
      await nextTurn();
      this.#signal.throwIfAborted();
      sliceEnd = performance.now() + SLICE_MS;
    }
    yield partOf(items);
  }
}
