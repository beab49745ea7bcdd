/**
 * Refuses a new traffic check while a node of 0.4.0 serves the names of the service's networks. That
 * node takes a task that fails its check for one that starts: it leaves the task out of `tasks.NAME`,
 * and may answer the service's name with it. Its published ports and its edge need no such care.
 */

import { levelOf, releasesWith } from "../../shared/domain/feature-level.ts";
import { CHECK_LABEL, checkOf } from "../../shared/domain/labels/check-labels.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { networksOf } from "../allocator/needs.ts";
import type { ReadTx } from "../store/types.ts";
import { attachmentsOf } from "./network-nodes.ts";

export function checkNodesKnowCheck(tx: ReadTx, spec: ServiceSpec, stored?: ServiceSpec): void {
  if (checkOf(spec) === undefined) return;
  const { name, level = 0 } = CHECK_LABEL;
  const known = stored && checkOf(stored) ? networksOf(stored).map(({ Target }) => Target) : [];
  const added = networksOf(spec).filter(({ Target }) => !known.includes(Target));
  const older = [...tx.all("node")].filter(
    (node) =>
      levelOf(node) < level &&
      attachmentsOf(node).some(({ networkId }) => added.some(({ Target }) => Target === networkId)),
  );
  if (older.length === 0) return;
  throw new ClusterError(
    "FAILED_PRECONDITION",
    `the label ${name} needs ${releasesWith(level)} on every node of the service's networks: ` +
      `upgrade or drain ${older.map(hostnameOf).join(", ")}`,
  );
}
