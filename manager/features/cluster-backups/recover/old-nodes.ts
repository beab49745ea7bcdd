/** What a recovered cluster knows of the nodes of its backup, and what happens to the lost ones. */

import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { downBecause } from "../../../../shared/domain/nodes/node-absence.ts";
import { withState } from "../../../../shared/domain/nodes/node-reason.ts";
import { standInLabels } from "../../../../shared/domain/nodes/stand-in.ts";
import type { Node, Service } from "../../../../shared/domain/objects.ts";
import type { Labels } from "../../../../shared/domain/spec.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import type { InventoryNode } from "../../../../shared/features/cluster-backups/inventory.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { orphanSomeTasks } from "../../../control/removed-nodes.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { isHeard } from "../../../volumes/awaited.ts";
import { recordsOf, type VolumeRecords } from "../../../volumes/records.ts";
import { mountersOf } from "./nodes-data.ts";

/** A node that has reported once stays heard, also when it is down again. */
export function standingOf(records: VolumeRecords, node: Node): InventoryNode["standing"] {
  const { atMs, lostNodes = [] } = records.restored ?? {};
  if (node.heardRestoreMs === atMs || isHeard(records, node)) return "heard";
  return lostNodes.includes(node.id) && node.status.state === "down" ? "lost" : "unheard";
}

/** A restore makes workers of the managers. */
export function wasManager({ role, status }: Node): boolean {
  return role === "manager" || status.reason?.kind === "restored";
}

/** The node keeps its record, so that it can still come back with its data. */
export function declareLost(tx: WriteTx, node: Node, now: Instant): void {
  const cluster = onlyCluster(tx);
  const standing = standingOf(recordsOf(tx), node);
  if (cluster.restored === undefined || standing === "heard" || node.status.state === "ready") {
    const problem = `${hostnameOf(node)} is not lost: it has reported to this cluster`;
    refuse("", `${problem}. Run \`skep recover\` again`, "FAILED_PRECONDITION");
  }
  if (standing === "lost") return;
  const lostNodes = [...new Set([...(cluster.restored.lostNodes ?? []), node.id])];
  tx.update("cluster", { ...cluster, restored: { ...cluster.restored, lostNodes } });
  const { awaitedUntilMs: _, ...rest } = node;
  const why = wasManager(node) ? node.status : downBecause("lost");
  tx.update("node", {
    ...rest,
    status: withState(node.status, "down", why),
    downSinceMs: now,
  });
  orphanSomeTasks(tx, node.id, now);
}

/**
 * Returns the labels with which the node stands in for the lost one. There are none unless a
 * service needs them: one that could run on the lost node, and has its data there or can run
 * nowhere else.
 */
export function labelsToReplace(tx: ReadTx, self: Node, lost: Node): Labels {
  const role = wasManager(lost) ? "manager" : "worker";
  const mounters = mountersOf(tx);
  const withData = new Set(
    (onlyCluster(tx).awaitedVolumes ?? [])
      .filter(({ nodeIds }) => nodeIds.includes(lost.id))
      .flatMap(({ name }) => mounters.get(name) ?? [])
      .map(({ service }) => service.id),
  );
  const active = [...tx.all("node")].filter(
    ({ status, spec }) => status.state === "ready" && spec.Availability === "active",
  );
  const needsIt = ({ id, spec }: Service): boolean => {
    const meets = (node: Node): boolean =>
      nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node);
    return meets({ ...lost, role }) && !meets(self) && (withData.has(id) || !active.some(meets));
  };
  return [...tx.all("service")].some(needsIt) ? standInLabels(lost, role) : {};
}
