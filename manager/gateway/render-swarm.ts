/** Renders the cluster for GET /swarm and GET /info. */

import type { ClusterInfo } from "../../shared/contract/cluster.ts";
import type { Cluster } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { renderMeta } from "../api/json.ts";
import type { IssuerInfo } from "../api/ports.ts";

const DEFAULTS = {
  taskHistory: 5,
  snapshotInterval: 10_000,
  slowFollowers: 500,
  electionTick: 10,
  heartbeatTick: 1,
  heartbeatNs: 5_000_000_000,
  certExpiryNs: 7_776_000_000_000_000,
} as const;

/** During a rotation, the next root. */
export function signerOf({ rootCa }: Cluster): string {
  return (rootCa.rotation ?? rootCa).certPem;
}

export function renderClusterInfo(cluster: Cluster, issuer: IssuerInfo): ClusterInfo {
  return {
    ID: cluster.id,
    ...renderMeta(cluster.meta),
    Spec: renderSwarmSpec(cluster.spec),
    TLSInfo: {
      TrustRoot: cluster.rootCa.certPem,
      CertIssuerSubject: issuer.certIssuerSubject.toBase64(),
      CertIssuerPublicKey: issuer.certIssuerPublicKey.toBase64(),
    },
    RootRotationInProgress: cluster.rootCa.rotation !== undefined,
    DefaultAddrPool: cluster.defaultAddressPool,
    SubnetSize: cluster.subnetSize,
    DataPathPort: cluster.dataPathPort,
  };
}

export function renderSwarm(cluster: Cluster, issuer: IssuerInfo): object {
  return {
    ...renderClusterInfo(cluster, issuer),
    JoinTokens: {
      Worker: cluster.rootCa.joinTokenWorker,
      Manager: cluster.rootCa.joinTokenManager,
    },
  };
}

/** Without the key of the root certificate. */
export function renderSwarmSpec(spec: SwarmSpec): SwarmSpec {
  const { SigningCAKey: _never, ...ca } = spec.CAConfig ?? {};
  return {
    ...spec,
    Name: spec.Name ?? "default",
    Labels: spec.Labels ?? {},
    Orchestration: { TaskHistoryRetentionLimit: DEFAULTS.taskHistory, ...spec.Orchestration },
    Raft: {
      SnapshotInterval: DEFAULTS.snapshotInterval,
      KeepOldSnapshots: 0,
      LogEntriesForSlowFollowers: DEFAULTS.slowFollowers,
      ElectionTick: DEFAULTS.electionTick,
      HeartbeatTick: DEFAULTS.heartbeatTick,
      ...spec.Raft,
    },
    Dispatcher: { HeartbeatPeriod: DEFAULTS.heartbeatNs, ...spec.Dispatcher },
    CAConfig: { NodeCertExpiry: DEFAULTS.certExpiryNs, ...ca },
    TaskDefaults: { ...spec.TaskDefaults },
    EncryptionConfig: { AutoLockManagers: false, ...spec.EncryptionConfig },
  };
}
