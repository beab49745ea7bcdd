/** Tests the order in which the log and the certificate are encrypted. */
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import type { KeyChange } from "../raft/options.ts";
import { storeForTest } from "../store/testing.ts";
import { followUnlockKey } from "./lock-loop.ts";

const NONE = new Uint8Array(0);
const keyOf = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);

async function locksOf(unlockKey: Uint8Array) {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("cluster", { ...clusterForTest(), unlockKey }));
  const steps: string[] = [];
  const consensus = {
    changeKeys: async (change: KeyChange): Promise<void> => {
      if (change.kind === "settle") steps.push("settle");
      else if (change.sealingKey.kind === "local") steps.push("log without a key");
      else steps.push(`log with ${change.sealingKey.key[0]}`);
    },
  };
  const onUnlockKey = (key: Uint8Array): void => void steps.push(`tell ${key[0] ?? "none"}`);
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const sealed = followUnlockKey(
    { store, consensus, onUnlockKey, unlockKey, clock: new HandClock(), logger: silentLogger },
    life.signal,
  );
  const become = async (key: Uint8Array): Promise<void> => {
    await store.update((tx) => {
      const [cluster] = [...tx.all("cluster")];
      if (cluster !== undefined) tx.update("cluster", { ...cluster, unlockKey: key });
    });
    await new Promise(setImmediate);
  };
  return { sealed, steps, become };
}

test("encrypts the log, then the certificate, then drops the old key", async () => {
  const { sealed, steps, become } = await locksOf(NONE);
  await become(keyOf(1));
  expect(steps).toEqual(["log with 1", "tell 1"]);
  sealed(keyOf(1));
  expect(steps.splice(0)).toEqual(["log with 1", "tell 1", "settle"]);
  await become(NONE);
  sealed(NONE);
  expect(steps).toEqual(["log without a key", "tell none", "settle"]);
});

test("ignores outdated and repeated confirmations of a key", async () => {
  const { sealed, steps, become } = await locksOf(keyOf(1));
  sealed(keyOf(1));
  await become(keyOf(2));
  await become(keyOf(3));
  sealed(keyOf(1));
  sealed(keyOf(2));
  expect(steps.splice(0)).toEqual(["log with 2", "tell 2", "log with 3", "tell 3"]);
  sealed(keyOf(3));
  await new Promise(setImmediate);
  sealed(keyOf(3));
  expect(steps).toEqual(["settle"]);
});
