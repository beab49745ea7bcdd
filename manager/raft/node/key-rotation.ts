/**
 * Replaces the data keys: reseals what the old ones open, then deletes them. Otherwise an old copy
 * of this disk could open newer entries, such as the one with the new unlock key.
 */
import { Reconciler } from "../../../shared/node/reconciler.ts";
import type { KeyChange } from "../options.ts";
import type { LoopContext } from "./loop-context.ts";

const RETRY_MS = 30_000;

export type KeyRotationOptions = Pick<
  LoopContext,
  "keys" | "wal" | "snapshots" | "clock" | "signal" | "logger"
>;

export class KeyRotation {
  readonly #loop: KeyRotationOptions;
  readonly #retiring: Reconciler;

  constructor(loop: KeyRotationOptions) {
    this.#loop = loop;
    const { clock, signal, logger } = loop;
    this.#retiring = new Reconciler({
      loop: { name: "encrypting the Raft log with its new key" },
      ...{ clock, signal, retryMs: RETRY_MS, pass: () => this.#retire() },
      onFailure: (error) => {
        logger.warn({ error }, "could not re-encrypt data that uses old keys; trying again later");
      },
    });
  }

  async change(change: KeyChange): Promise<void> {
    const { keys, wal } = this.#loop;
    if (change.kind === "settle") return keys.settle();
    await keys.rotate(change.sealingKey);
    await wal.roll();
    this.retireOldKeys();
  }

  /** Snapshots may have begun under an old key, so this runs after each one, too. */
  retireOldKeys(): void {
    this.#retiring.wake();
  }

  async #retire(): Promise<null> {
    const { keys, wal, snapshots, signal } = this.#loop;
    await wal.reseal();
    await snapshots.reseal();
    // A closed log no longer knows the key of its last segment.
    if (signal.aborted) return null;
    await keys.prune(new Set([...wal.keyIds, ...(await snapshots.keyIds())]));
    return null;
  }
}
