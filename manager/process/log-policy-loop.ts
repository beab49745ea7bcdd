/** Applies the spec's settings for snapshots to Raft. */
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { DEFAULT_LOG_POLICY, type LogPolicy, type RunningConsensus } from "../raft/options.ts";
import { onChange } from "../store/on-change.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Store } from "../store/types.ts";

export function policyOf(spec: Pick<SwarmSpec, "Raft">): LogPolicy {
  const { SnapshotInterval, KeepOldSnapshots, LogEntriesForSlowFollowers } = spec.Raft ?? {};
  return {
    // As in Swarm, 0 means never.
    snapshotInterval:
      SnapshotInterval === 0
        ? Number.POSITIVE_INFINITY
        : (SnapshotInterval ?? DEFAULT_LOG_POLICY.snapshotInterval),
    keepOldSnapshots: KeepOldSnapshots ?? DEFAULT_LOG_POLICY.keepOldSnapshots,
    logEntriesForSlowFollowers:
      LogEntriesForSlowFollowers ?? DEFAULT_LOG_POLICY.logEntriesForSlowFollowers,
  };
}

export function followLogPolicy(
  store: Store,
  consensus: Pick<RunningConsensus, "setLogPolicy">,
  signal: AbortSignal,
): void {
  let known = DEFAULT_LOG_POLICY;
  const follow = (): void => {
    const cluster = store.view(theCluster);
    if (cluster === undefined) return;
    const policy = policyOf(cluster.spec);
    if (isSame(policy, known)) return;
    known = policy;
    consensus.setLogPolicy(policy);
  };
  onChange(store, ({ table }) => table === "cluster", follow, signal);
  follow();
}
