/**
 * Adapts a backed-up state to one new manager: keeps what users configured, drops what was observed
 * of the old managers. Pure.
 */

import { BASE_LEVEL } from "../../../shared/domain/feature-level.ts";
import { downBecause } from "../../../shared/domain/nodes/node-absence.ts";
import { withState } from "../../../shared/domain/nodes/node-reason.ts";
import type { Cluster, Node } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { nextSuccession, withWaitingTokens } from "../../ca/succession.ts";
import type { State } from "../../store/state.ts";
import { doubtVolumes } from "../../volumes/restored.ts";
import { assumeUnreportedData } from "../../volumes/unreported.ts";
import { rescheduled } from "../volume-backups/runs.ts";

export function clusterOf(state: Pick<State, "all">, clusterId: string): Cluster {
  const [cluster, second] = [...state.all("cluster")];
  if (cluster === undefined || second !== undefined) {
    throw unfit(`it has ${second === undefined ? "no" : "more than one"} cluster`);
  }
  if (cluster.id !== clusterId) {
    throw unfit(`it contains cluster ${cluster.id}, but its header names ${clusterId}`);
  }
  if (cluster.rootCa.keyPem === "") throw unfit("it has no key of the root certificate");
  return cluster;
}

/**
 * A former manager becomes a worker that is down, so that its tasks move and `node rm` works. Its
 * machine stops managing when it hears of this cluster, and returns with a join token.
 */
function formerManager(node: Node, now: Instant): Node {
  const { manager: _, ...rest } = node;
  return {
    ...rest,
    spec: { ...node.spec, Role: "worker" },
    role: "worker",
    status: withState(node.status, "down", downBecause("restored")),
    downSinceMs: now,
  };
}

/** @param backupMs when the backup was made */
export function adoptState(state: State, self: Node, now: Instant, backupMs: Instant = 0): void {
  // The records that a restore adds need the base level.
  state.level = Math.max(state.level, BASE_LEVEL);
  assumeUnreportedData(state);
  doubtVolumes(state, backupMs, now);
  for (const cluster of [...state.all("cluster")]) {
    const founding = { founderId: self.id, atMs: now, isRestore: true };
    const succession = nextSuccession(cluster, state.all("node"), founding);
    // The backup knows nothing of later removals. Expired logins wait too, since they can be renewed.
    const [next, logins] = [withWaitingTokens(cluster, now), [...state.all("access")]];
    state.put("cluster", Object.freeze({ ...next, succession }));
    for (const login of logins) state.put("access", Object.freeze({ ...login, waits: true }));
  }
  for (const node of [...state.all("node")]) {
    const isManager = node.spec.Role === "manager" || node.role === "manager";
    if (isManager) state.put("node", Object.freeze(formerManager(node, now)));
  }
  state.put("node", Object.freeze(self));
  // A scheduled backup holds its own run. The new cluster has missed none, and may lack its images yet.
  for (const { run: _, ...record } of [...state.all("clusterBackup")])
    state.put("clusterBackup", Object.freeze(rescheduled(record, record.schedule, now)));
}

function unfit(why: string): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", `this backup cannot be restored: ${why}`);
}
