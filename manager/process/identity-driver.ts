/**
 * Loads a manager's certificate and keys, or creates them for `swarm init` and restored clusters.
 */

import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import {
  type NodeCertificates,
  readCertificates,
  writeCertificates,
} from "../../shared/node/certificate-files.ts";
import { TlsIdentity } from "../../shared/node/tls.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { createFirstCluster, type FirstCluster } from "../ca/bootstrap.ts";
import { restoreCluster } from "../features/cluster-backups/restore-driver.ts";

/** The unlock key is missing or wrong. */
export class LockedError extends ClusterError {}

export interface ManagerIdentity extends NodeCertificates {
  readonly tls: TlsIdentity;
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  /** Empty without autolock. */
  readonly unlockKey: Uint8Array;
  /** Written once Raft runs. A restored cluster is already in its state. */
  readonly first: FirstCluster | undefined;
}

const NO_KEY = new Uint8Array();

export async function establishIdentity(
  start: ManagerStart,
  clock: Clock,
  rng: Rng,
): Promise<ManagerIdentity> {
  const { how } = start;
  if (how.kind === "join" || how.kind === "restart") return readIdentity(start);
  const { stateDir, advertiseAddr } = start;
  const addr = bareHost(advertiseAddr);
  const first =
    how.kind === "init"
      ? await createFirstCluster({ ...how, addr }, clock.now(), rng)
      : await restoreCluster({ ...how, stateDir, advertiseAddr, addr, clock, rng });
  const { unlockKey } = first.cluster;
  await writeCertificates(stateDir, first, unlockKey);
  return identityOf(first, unlockKey, first);
}

async function readIdentity(start: ManagerStart): Promise<ManagerIdentity> {
  const given = start.unlockKey === undefined ? NO_KEY : parseUnlockKey(start.unlockKey);
  const stored = await readCertificates(start.stateDir, given);
  switch (stored.kind) {
    case "none":
      throw new ClusterError(
        "FAILED_PRECONDITION",
        `no certificate in ${start.stateDir}: put it back from a copy, and restart skepd`,
      );
    case "locked":
      throw new LockedError("UNAVAILABLE", SWARM_TEXTS.locked);
    case "wrong-key":
      throw new LockedError("UNAUTHENTICATED", SWARM_TEXTS.wrongUnlockKey, {
        reason: { kind: "wrong-unlock-key" },
      });
    case "broken":
      throw new ClusterError("DATA_LOSS", `the certificate in ${start.stateDir}: ${stored.why}`);
    case "present":
      break;
  }
  return identityOf(stored.certificates, stored.sealed ? given : NO_KEY);
}

function identityOf(
  { rootPem, pair }: NodeCertificates,
  unlockKey: Uint8Array,
  first?: FirstCluster,
): ManagerIdentity {
  const tls = new TlsIdentity(rootPem, pair);
  const { self } = tls;
  if (self.kind !== "node" || self.role !== "manager") {
    throw new ClusterError("FAILED_PRECONDITION", "this node's certificate is not a manager's");
  }
  const { nodeId, clusterId } = self;
  return { tls, pair, rootPem, nodeId, clusterId, unlockKey, first };
}
