/** Brings content from other nodes into this node's store, each part once, and counts its bytes. */

import type { ContentStore, Parts } from "../../shared/node/images/content-store.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import type { Digest } from "../../shared/util/ids.ts";

interface Arrival {
  /** The image that it belongs to. */
  readonly name: string;
  /** Undefined for a layer that the source's engine is still packing. */
  readonly digest: Digest | undefined;
  bytes: number;
  /** Resolves also after a failure. */
  ended: Promise<unknown>;
}

export class Arrivals {
  readonly #store: ContentStore;
  readonly #underway = new Set<Arrival>();

  constructor(store: ContentStore) {
    this.#store = store;
  }

  /** Stores a layer under the digest that it turns out to have. It is no part of an image yet. */
  receive(name: string, parts: Parts): Promise<void> {
    return this.#add(name, undefined, async () => parts);
  }

  /** Opens the content only if it is not here, and does not come by another way. */
  async ensure(
    { name, digest }: { readonly name: string; readonly digest: Digest },
    open: () => Promise<Parts>,
    signal: AbortSignal,
  ): Promise<void> {
    while ((await this.#store.sizeOf(digest)) === undefined) {
      const other = [...this.#underway].find((one) => one.digest === digest);
      if (other === undefined) return this.#add(name, digest, open);
      await untilAborted(other.ended, signal);
    }
  }

  /** Waits until the layers that `receive` is getting for this image have arrived or failed. */
  async received(name: string, signal: AbortSignal): Promise<void> {
    const layers = [...this.#underway].filter((one) => one.name === name && !one.digest);
    await untilAborted(Promise.all(layers.map(({ ended }) => ended)), signal);
  }

  /** Counts what has arrived of the image's unfinished parts. */
  bytesOf(name: string): number {
    return [...this.#underway].reduce((sum, one) => sum + (one.name === name ? one.bytes : 0), 0);
  }

  async #add(name: string, digest: Digest | undefined, open: () => Promise<Parts>): Promise<void> {
    const arrival: Arrival = { name, digest, bytes: 0, ended: Promise.resolve() };
    const counted = async function* (): AsyncIterable<Uint8Array> {
      for await (const part of await open()) {
        arrival.bytes += part.length;
        yield part;
      }
    };
    this.#underway.add(arrival);
    const added = this.#store.add(digest, counted()).finally(() => this.#underway.delete(arrival));
    // The caller gets the failure. Those who wait look into the store.
    arrival.ended = Promise.allSettled([added]);
    await added;
  }
}
