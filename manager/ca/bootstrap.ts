/** Creates a cluster and its only manager, for `docker swarm init` and restored clusters. */
import { randomBytes } from "node:crypto";
import { formatJoinToken, formatTokenSecret } from "../../shared/domain/nodes/join-token.ts";
import type { NewCluster } from "../../shared/domain/nodes/manager-ipc.ts";
import type { Cluster, Node } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { mergeSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import {
  createRoot,
  createSigningRequest,
  DEFAULT_CERT_LIFE_MS,
  issueCertificate,
  rootDigest,
} from "../../shared/node/pki.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import { newId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { NS_PER_MS } from "../../shared/util/time-units.ts";
import type { WriteTx } from "../store/types.ts";
import { certificateLifeMs, newNode, parseAvailability } from "./issuance.ts";
import { type NextTokens, signingRoot, trustedRoots } from "./root-rotation.ts";

export interface InitOptions extends NewCluster {
  /** Without a port. */
  readonly addr: string;
}

export interface FirstCluster {
  readonly cluster: Cluster;
  readonly node: Node;
  readonly pair: KeyPair;
  readonly rootPem: string;
}

/** Generates a new cluster's secrets. `writeFirstCluster` stores them once Raft runs. */
export async function createFirstCluster(
  options: InitOptions,
  now: Instant,
  rng: Rng,
): Promise<FirstCluster> {
  const availability = parseAvailability(options.availability);
  if (availability === undefined) {
    throw new ClusterError("INVALID_ARGUMENT", `invalid availability: ${options.availability}`);
  }
  const id = newId<ClusterId>(rng);
  const node = newNode(newId<NodeId>(rng), "manager", availability, { addr: options.addr });
  return certifyFirst(firstCluster(options, id, await createRoot(now)), node, now);
}

/** Signs the certificate of a cluster's only manager. */
export async function certifyFirst(
  cluster: Cluster,
  node: Node,
  now: Instant,
): Promise<FirstCluster> {
  const { csrPem, keyPem } = await createSigningRequest();
  const certPem = await issueCertificate({
    root: signingRoot(cluster.rootCa),
    csrPem,
    nodeId: node.id,
    role: "manager",
    clusterId: cluster.id,
    now,
    issuedMs: now,
    lifeMs: certificateLifeMs(cluster, DEFAULT_CERT_LIFE_MS),
  });
  return {
    cluster,
    node: { ...node, certificatePem: certPem },
    pair: { certPem, keyPem },
    rootPem: trustedRoots(cluster.rootCa),
  };
}

/** Idempotent: a manager that stopped just before this write repeats it. */
export function writeFirstCluster(
  tx: WriteTx,
  first: Pick<FirstCluster, "cluster" | "node">,
): void {
  if (tx.count("cluster") > 0) return;
  tx.raiseLevel();
  const specSince = tx.index;
  tx.create("cluster", { ...first.cluster, specSince });
  if (tx.get("node", first.node.id) === undefined) tx.create("node", { ...first.node, specSince });
}

function newJoinToken(rootPem: string): string {
  return formatJoinToken({ rootDigest: rootDigest(rootPem), secret: newSecret() });
}

export function newRootFacts(certPem: string): NextTokens {
  return {
    certDigest: `sha256:${Buffer.from(rootDigest(certPem)).toString("hex")}`,
    joinTokenWorker: newJoinToken(certPem),
    joinTokenManager: newJoinToken(certPem),
  };
}

export function newTokenSecret(): string {
  return formatTokenSecret(newSecret());
}

function newSecret(): Uint8Array {
  return randomBytes(16);
}

export function newUnlockKey(): Uint8Array {
  return new Uint8Array(randomBytes(32));
}

function firstCluster(options: InitOptions, id: ClusterId, root: KeyPair): Cluster {
  return {
    id,
    meta: { versionIndex: 0, createdMs: 0, updatedMs: 0 },
    spec: withDefaults(options.spec, options.autoLock),
    rootCa: {
      certPem: root.certPem,
      keyPem: root.keyPem,
      ...newRootFacts(root.certPem),
      lastForcedRotation: 0,
    },
    defaultAddressPool:
      options.defaultAddrPool.length > 0 ? options.defaultAddrPool : ["10.0.0.0/8"],
    subnetSize: options.subnetSize > 0 ? options.subnetSize : 24,
    dataPathPort: options.dataPathPort > 0 ? options.dataPathPort : 4789,
    unlockKey: options.autoLock ? newUnlockKey() : new Uint8Array(),
    unlockKeyVersion: options.autoLock ? 1 : 0,
    removedNodes: [],
    networkKeys: [],
    encryptionKeyLamport: 0,
    waitsForVolumes: true,
  };
}

/**
 * The defaults that `docker swarm init` shows. The CLI sends zeros for what it leaves to the swarm.
 */
function withDefaults(spec: SwarmSpec, autoLock: boolean): SwarmSpec {
  const defaults: SwarmSpec = {
    Orchestration: { TaskHistoryRetentionLimit: 5 },
    Raft: {
      SnapshotInterval: 10_000,
      KeepOldSnapshots: 0,
      LogEntriesForSlowFollowers: 500,
      ElectionTick: 10,
      HeartbeatTick: 1,
    },
    Dispatcher: { HeartbeatPeriod: 5_000 * NS_PER_MS },
    CAConfig: { NodeCertExpiry: DEFAULT_CERT_LIFE_MS * NS_PER_MS },
    TaskDefaults: {},
  };
  const merged = mergeSwarmSpec(defaults, spec);
  return { ...merged, EncryptionConfig: { AutoLockManagers: autoLock } };
}
