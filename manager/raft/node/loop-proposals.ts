/** Appends the main thread's proposals to the log and reports their outcome. */
import { type Entry, isConfChange } from "raft-ts";
import { type Packed, pack, unpack, type WireError } from "../loop-protocol.ts";
import { isLeader, type LoopContext } from "./loop-context.ts";

/** Must fit into one message between managers. */
const MAX_PROPOSAL_BYTES = 8 << 20;
const NO_BYTES = new Uint8Array(0);

interface Proposed {
  readonly id: number;
  readonly firstIndex: number;
  readonly term: number;
  readonly sinceMs: number;
}

export class ProposalDriver {
  readonly #loop: LoopContext;
  /** By the index of its last entry; not yet committed. */
  readonly #proposed = new Map<number, Proposed>();

  constructor(loop: LoopContext) {
    this.#loop = loop;
  }

  propose(id: number, packed: Packed): void {
    const { node, clock, emit } = this.#loop;
    const { hardState, lastIndex } = node.basicStatus();
    const error = this.#refusal(packed) ?? tryAgain(node.proposeBatch(unpack(packed)));
    if (error !== undefined) {
      emit({ kind: "refused", ids: [id], error });
      return;
    }
    const proposed = { id, firstIndex: lastIndex + 1, term: hardState.term, sinceMs: clock.now() };
    this.#proposed.set(lastIndex + packed.lengths.length, proposed);
  }

  #refusal(packed: Packed): WireError | undefined {
    if (!isLeader(this.#loop)) {
      return {
        code: "ABORTED",
        message: "this manager is not the leader",
        reason: { kind: "no-leader" },
      };
    }
    if (this.#loop.diskFull) {
      return {
        code: "RESOURCE_EXHAUSTED",
        message: "the leading manager's disk is full: no space left for the raft log",
      };
    }
    const largest = Math.max(...packed.lengths);
    if (largest <= MAX_PROPOSAL_BYTES) return undefined;
    const message = `a proposal of ${largest} bytes, expected at most ${MAX_PROPOSAL_BYTES}`;
    return { code: "INVALID_ARGUMENT", message };
  }

  hand(entries: readonly Entry[]): void {
    const { node, clock, emit, counters } = this.#loop;
    const now = clock.now();
    const proposals: [number, number][] = [];
    for (const { index, term } of entries) {
      const proposed = this.#proposed.get(index);
      this.#proposed.delete(index);
      // Another leader's entry may have taken the place. If not, the entries before it are ours too.
      if (proposed?.term !== term) continue;
      proposals.push([proposed.id, proposed.firstIndex]);
      counters.commit.recordMs(now - proposed.sinceMs);
    }
    emit({
      kind: "committed",
      firstIndex: entries[0]?.index ?? 0,
      terms: entries.map((entry) => entry.term),
      data: pack(entries.map((entry) => (isConfChange(entry) ? NO_BYTES : entry.data))),
      proposals,
      commit: node.basicStatus().hardState.commit,
    });
  }

  /** The next leader may commit some of them. */
  leadLost(): void {
    const ids = [...this.#proposed.values()].map(({ id }) => id);
    this.#proposed.clear();
    if (ids.length === 0) return;
    const message = "the leadership was lost: outcome unknown";
    const error: WireError = { code: "UNAVAILABLE", message, reason: { kind: "outcome-unknown" } };
    this.#loop.emit({ kind: "refused", ids, error });
  }
}

/** For proposals that are certainly not in the log. */
function tryAgain(refusal: { readonly message: string } | undefined): WireError | undefined {
  return refusal && { code: "ABORTED", message: `${refusal.message}, try again` };
}
