/** A gateway for tests, with the real store and control. */

import type { RequestListener } from "node:http";
import type { Cluster, Node, RootRotation } from "../../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import type { SwarmEvent } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import type { LogLine } from "../../api/log-types.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { rotationBasis } from "../../ca/wanted-root.ts";
import { Control, type LeaderControl } from "../../control/control-server.ts";
import { FEATURES } from "../../process/features.ts";
import type { LoopbackConsensus } from "../../raft/host/loopback-consensus.ts";
import { NO_DETAILS } from "../../raft/node/loop-counters.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { RaftStore } from "../../store/store.ts";
import { storeForTest } from "../../store/testing.ts";
import { NO_VIEWS, type ViewReader } from "../../topics/duty-views.ts";
import { createGateway } from "../gateway-server.ts";
import { asSkepByDefault, asSkepdByDefault } from "./default-caller.ts";

export const NODE_ID: NodeId = "node0000000000000000000m1" as NodeId;
export const CLUSTER_ID: ClusterId = "cluster000000000000000001" as ClusterId;
const START_MS = 1_700_000_000_000;

export interface GatewayForTest {
  readonly listener: RequestListener;
  readonly ports: GatewayPorts;
  readonly store: RaftStore;
  readonly consensus: LoopbackConsensus;
  readonly control: Control;
  readonly lines: LogLine[];
  readonly events: SwarmEvent[];
}

async function* each<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items;
}

const NEXT_ROOT: RootRotation = {
  certPem: "NEXT",
  keyPem: "NEXT PRIVATE",
  crossSignedPem: "CROSS",
  issuerSubject: "",
  issuerPublicKey: "",
  askedUpTo: "",
  askedMs: 0,
};

export function clusterForTest(): Cluster {
  return {
    id: CLUSTER_ID,
    meta: newMeta(),
    spec: { Name: "default" },
    rootCa: {
      certPem: "PEM",
      keyPem: "KEY",
      certDigest: "00",
      joinTokenWorker: "SWMTKN-1-digest-workersecret",
      joinTokenManager: "SWMTKN-1-digest-managersecret",
      lastForcedRotation: 0,
    },
    defaultAddressPool: ["10.0.0.0/8"],
    subnetSize: 24,
    dataPathPort: 4789,
    unlockKey: new Uint8Array(0),
    unlockKeyVersion: 0,
    removedNodes: [],
    networkKeys: [],
    encryptionKeyLamport: 0,
  };
}

export function nodeForTest(id: NodeId, given: Partial<Node> = {}): Node {
  return {
    id,
    meta: newMeta(),
    spec: { Role: "worker", Availability: "active", Labels: {} },
    description: {
      hostname: `host-${id}`,
      os: "linux",
      architecture: "x86_64",
      resources: { nanoCpus: 2e9, memoryBytes: 4e9, generic: [] },
      engineVersion: "20.10.24",
      engineLabels: { disk: "ssd" },
      plugins: [{ type: "Volume", name: "local" }],
      tls: {
        trustRootPem: "PEM",
        certIssuerSubject: new Uint8Array([1]),
        certIssuerPublicKey: new Uint8Array([2]),
      },
      runtime: "docker",
      skepVersion: SKEP_VERSION,
      engineId: "engine",
      metricsAddr: "",
    },
    status: { state: "ready", message: "", addr: "192.0.2.1:2377" },
    role: "worker",
    membership: "accepted",
    ...given,
  };
}

const nowhere: LeaderControl = { call: () => Promise.reject(new Error("no leader")) };

export async function gatewayForTest(
  features: readonly ManagerFeature[] = FEATURES,
  views: ViewReader = NO_VIEWS,
): Promise<GatewayForTest> {
  let time = START_MS;
  const now = (): number => time++;
  const { store, consensus } = storeForTest({
    clock: { now, after: () => ({ cancel: () => {} }) },
    keepEntries: false,
  });
  const lines: LogLine[] = [];
  const events: SwarmEvent[] = [];
  const control = asSkepByDefault(
    new Control({
      features,
      store,
      consensus,
      views,
      leader: nowhere,
      rng: seededRng(1),
      hostNetworks: () => [],
      freshSecrets: () => ({
        workerSecret: "w".repeat(25),
        managerSecret: "m".repeat(25),
        unlockKey: new Uint8Array(32).fill(7),
      }),
      prepareRotation: async (ca) => ({ basis: rotationBasis(ca), rotation: NEXT_ROOT }),
      usage: async () => new TextEncoder().encode('{"tasks":[],"nodes":[]}'),
      liveUsage: async () => new Uint8Array(),
      sendTaskStream: () => false,
      now,
    }),
  );
  const ports: GatewayPorts = {
    features,
    store,
    consensus,
    control,
    logs: { read: () => each([{ lines }]) },
    events: { events: () => each(events) },
    details: () => NO_DETAILS,
    image: () => store.image(),
    issuerOf: (rootPem) => ({
      certIssuerSubject: new Uint8Array([rootPem === "PEM" ? 1 : 3]),
      certIssuerPublicKey: new Uint8Array([2]),
    }),
    logger: silentLogger,
    now,
  };
  await store.update((tx) => {
    tx.raiseLevel();
    tx.create("cluster", clusterForTest());
    tx.create(
      "node",
      nodeForTest(NODE_ID, {
        spec: { Role: "manager", Availability: "active" },
        role: "manager",
        manager: { raftId: 1, addr: "192.0.2.1:2377" },
      }),
    );
  });
  return {
    listener: asSkepdByDefault(createGateway(ports)),
    ports,
    store,
    consensus,
    control,
    lines,
    events,
  };
}
