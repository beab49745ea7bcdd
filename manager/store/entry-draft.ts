/**
 * Collects the actions of one log entry, a StoreBatch. Each action is encoded at once, so that the
 * entry's size is always known. Protobuf reads the concatenation of messages as one message.
 */
import { skep } from "../../proto/messages.ts";
import type { StoreAction } from "./actions.ts";
import type { Origin } from "./types.ts";

const { StoreBatch } = skep.v1;

export interface DraftPosition {
  readonly bytes: number;
  readonly actions: number;
}

export class EntryDraft {
  readonly #writer = StoreBatch.encode({});
  #actions = 0;

  get bytes(): number {
    return this.#writer.pos;
  }

  get actions(): number {
    return this.#actions;
  }

  add(action: StoreAction): void {
    StoreBatch.encode({ actions: [action] }, this.#writer);
    this.#actions += 1;
  }

  mark(): DraftPosition {
    return { bytes: this.bytes, actions: this.#actions };
  }

  /** Drops the actions that were added since the mark. */
  rewind({ bytes, actions }: DraftPosition): void {
    this.#writer.pos = bytes;
    this.#actions = actions;
  }

  /** The result is a copy, because the writer's bytes may share a buffer with other data. */
  finish(origin: Origin): Uint8Array {
    return new Uint8Array(StoreBatch.encode(origin, this.#writer).finish(true));
  }
}
