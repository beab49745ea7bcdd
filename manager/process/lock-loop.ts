/**
 * Encrypts this manager's disk state with the cluster's unlock key. Raft encrypts its log; skepd
 * writes the certificate, and gets the key for it.
 */

import { Reconciler } from "../../shared/node/reconciler.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { RunningConsensus } from "../raft/options.ts";
import { sealingKeyOf } from "../raft/options.ts";
import type { DutyOptions } from "../store/duty.ts";
import { onChange } from "../store/on-change.ts";
import { theCluster } from "../store/the-cluster.ts";

export interface LockLoopOptions extends DutyOptions {
  readonly consensus: Pick<RunningConsensus, "changeKeys">;
  readonly onUnlockKey: (key: Uint8Array) => void;
  /** The state on disk is encrypted with this key; empty for none. */
  readonly unlockKey: Uint8Array;
}

const RETRY_MS = 5_000;

/** Returns a function to call when the certificate is encrypted with a key; empty for none. */
export function followUnlockKey(
  options: LockLoopOptions,
  signal: AbortSignal,
): (key: Uint8Array) => void {
  const { store, consensus, onUnlockKey, clock, logger } = options;
  let sealedWith = options.unlockKey;
  let sealing = sealedWith;
  let settled = sealedWith;
  const reconciler = new Reconciler({
    loop: { name: "encrypting the state with the new unlock key" },
    ...{ clock, signal, retryMs: RETRY_MS },
    pass: async () => {
      const key = store.view(theCluster)?.unlockKey;
      if (key === undefined || same(key, sealedWith)) return null;
      // The log also opens with the old key until the certificate has changed, so that a crash in
      // between is harmless.
      sealing = key;
      await consensus.changeKeys({ kind: "rotate", sealingKey: sealingKeyOf(key) });
      sealedWith = key;
      onUnlockKey(key);
      return null;
    },
    onFailure: (error) => {
      logger.error({ err: messageOf(error) }, "cannot encrypt the state with the new unlock key");
    },
  });
  onChange(
    store,
    ({ table }) => table === "cluster",
    () => reconciler.wake(),
    signal,
  );
  reconciler.wake();
  const settle = async (key: Uint8Array): Promise<void> => {
    // The key has already changed again.
    if (!same(key, sealing) || same(key, settled)) return;
    await consensus.changeKeys({ kind: "settle" });
    settled = key;
    logger.info({ locked: key.length > 0 }, "encrypted the state with the cluster's unlock key");
  };
  return (key) => {
    settle(key).catch((error: unknown) => {
      logger.error({ err: messageOf(error) }, "the state still opens with the previous key");
    });
  };
}

function same(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}
