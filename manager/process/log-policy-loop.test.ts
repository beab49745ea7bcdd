import { expect, test } from "vitest";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { DEFAULT_LOG_POLICY, type LogPolicy } from "../raft/options.ts";
import { storeForTest } from "../store/testing.ts";
import { followLogPolicy, policyOf } from "./log-policy-loop.ts";

test.each<[string, Parameters<typeof policyOf>[0], LogPolicy]>([
  ["defaults", {}, DEFAULT_LOG_POLICY],
  [
    "all values set",
    { Raft: { SnapshotInterval: 5, KeepOldSnapshots: 2, LogEntriesForSlowFollowers: 0 } },
    { snapshotInterval: 5, keepOldSnapshots: 2, logEntriesForSlowFollowers: 0 },
  ],
  [
    "snapshots disabled",
    { Raft: { SnapshotInterval: 0 } },
    { ...DEFAULT_LOG_POLICY, snapshotInterval: Number.POSITIVE_INFINITY },
  ],
])("reads the log policy from the spec: %s", (_name, spec, policy) => {
  expect(policyOf(spec)).toEqual(policy);
});

test("updates the consensus only when the spec's log policy changes", async () => {
  const { store } = storeForTest();
  const told: number[] = [];
  const consensus = { setLogPolicy: (policy: LogPolicy) => told.push(policy.snapshotInterval) };
  const life = new AbortController();
  followLogPolicy(store, consensus, life.signal);
  await store.update((tx) => tx.create("cluster", { ...clusterForTest(), spec: {} }));
  const setInterval = (SnapshotInterval: number): Promise<void> =>
    store.update((tx) => {
      const [known] = [...tx.all("cluster")];
      if (known !== undefined)
        tx.update("cluster", { ...known, spec: { Raft: { SnapshotInterval } } });
    });
  await setInterval(300);
  await setInterval(300);
  await setInterval(20);
  life.abort();
  await setInterval(30);
  expect(told).toEqual([300, 20]);
});
