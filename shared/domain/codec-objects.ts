/**
 * Declares the cluster's objects except tasks: a property's line gives its type and its format on
 * the wire and in the log. Tasks are in codec.ts, and the objects' types in objects.ts.
 */
import type { Instant } from "../clock.ts";
import type {
  ClusterId,
  ConfigId,
  NetworkId,
  NodeId,
  SecretId,
  ServiceId,
  SpecRevisionId,
  VolumeId,
} from "../ids.ts";
import {
  decodeAttachment,
  decodeGeneric,
  decodeMeta,
  decodePort,
  encodeAttachment,
  encodeGeneric,
  encodeMeta,
  encodePort,
} from "./codec.ts";
import {
  bytes,
  type Field,
  flag,
  flattened,
  id,
  json,
  many,
  message,
  number,
  numbers,
  one,
  optional,
  optionalJson,
  present,
  text,
  textAsBytes,
  texts,
  unread,
  word,
} from "./message-fields.ts";
import type {
  CanaryPhase,
  GenericResource,
  Meta,
  NetworkAttachment,
  NetworkDriverState,
  NetworkPool,
  NodeRole,
  NodeState,
  Port,
  RebalanceState,
  RootRotation,
  RunResult,
  RuntimeName,
  SpecSince,
  UiRole,
  UpdateState,
} from "./objects.ts";
import type {
  ConfigSpec,
  EndpointSpec,
  Labels,
  NetworkSpec,
  NodeSpec,
  SecretSpec,
  ServiceSpec,
  SwarmSpec,
} from "./spec.ts";

const META = one<Meta>({ encode: encodeMeta, decode: decodeMeta });
const PORTS = many<Port>({ encode: encodePort, decode: decodePort });
const GENERICS = many<GenericResource>({ encode: encodeGeneric, decode: decodeGeneric });
const ATTACHMENTS = many<NetworkAttachment>({ encode: encodeAttachment, decode: decodeAttachment });
const LABELS = one<Labels>({
  encode: (labels) => ({ ...labels }),
  decode: (wire) => ({ ...wire }) as Labels,
});
const instant: Field<Instant> = number;
const specSince = present<SpecSince>(number);

export const RESOURCES = message({ nanoCpus: number, memoryBytes: number, generic: GENERICS });

export const NODE_DESCRIPTION = message({
  hostname: text,
  os: text,
  /** The kernel's name (`x86_64`). The platform filter normalizes it; constraints don't. */
  architecture: text,
  resources: one(RESOURCES),
  engineVersion: text,
  engineLabels: LABELS,
  plugins: many(message({ type: text, name: text })),
  tls: flattened({
    trustRootPem: textAsBytes,
    certIssuerSubject: bytes,
    certIssuerPublicKey: bytes,
  }),
  runtime: word<RuntimeName>("docker"),
  skepVersion: text,
  engineId: text,
  /** host:port of /metrics. */
  metricsAddr: optional(text),
  /**
   * Nodes on one network host share bridges, addresses and published ports. Absent without
   * networks.
   */
  networkHost: optional(text),
  /** Proves `networkHost` (shared/node/network-host.ts). Never stored. */
  networkHostSecret: unread(text),
  /** The machine's own IPv4 subnets, which new networks avoid. */
  hostNetworks: optional(texts),
  /** For encrypted networks. */
  wireguardPublicKey: optional(bytes),
  wireguardPort: optional(number),
  /** Announced, not in use yet. */
  wireguardNextPublicKey: optional(bytes),
  wireguardNextPort: optional(number),
});

const NODE_STATUS = message({
  state: word<NodeState>("unknown"),
  message: text,
  /** Without a port. */
  addr: text,
  /** For VXLAN packets, if different. */
  dataAddr: optional(text),
});

export const NODE = message({
  id: id<NodeId>(),
  meta: META,
  spec: json<NodeSpec>(),
  status: one(NODE_STATUS),
  /** Observed; `spec.Role` is the desired one. */
  role: word<NodeRole>("worker"),
  membership: word<"accepted" | "pending">("accepted"),
  description: optional(one(NODE_DESCRIPTION)),
  /** Only for Raft members. */
  manager: optional(one(message({ raftId: number, addr: text }))),
  certificatePem: optional(textAsBytes),
  downSinceMs: optional(instant),
  /** When a disconnected node counts as down. */
  awaitedUntilMs: optional(instant),
  /** The node's address on each network; nodes of one network host share it. */
  attachments: optional(ATTACHMENTS),
  specSince,
});

export const UPDATE_STATUS = message({
  state: word<UpdateState>("updating"),
  startedMs: instant,
  message: text,
  completedMs: optional(instant),
});

export const REBALANCE = message({
  state: word<RebalanceState>("moving"),
  startedMs: instant,
  /** Moves that have begun. */
  moved: number,
  /** Why it failed. */
  message: text,
});

export const ENDPOINT = message({
  spec: json<EndpointSpec>(),
  ports: PORTS,
  virtualIps: many(message({ networkId: id<NetworkId>(), addr: text })),
});

/** See orchestrator/canary.ts. */
export const CANARY = message({
  phase: word<CanaryPhase>("replacing"),
  healthySinceMs: optional(instant),
});

export const JOB_RUN = message({
  /** When it was due; absent for a run that somebody asked for. */
  tickMs: optional(instant),
  startedMs: optional(instant),
  endedMs: optional(instant),
  result: word<RunResult>("running"),
});

export const JOB_SCHEDULE = message({
  /** The next tick to decide on; absent if none follows. */
  nextMs: optional(instant),
  /** When `nextMs` was computed. */
  decidedMs: instant,
  paused: flag,
  lastSuccessMs: optional(instant),
  /** The last ones, oldest first. At most one is running. */
  runs: many(JOB_RUN),
});

export const SERVICE = message({
  id: id<ServiceId>(),
  meta: META,
  spec: json<ServiceSpec>(),
  /** Counts from 1. */
  specVersion: number,
  previousSpec: optionalJson<ServiceSpec>(),
  previousSpecVersion: optional(number),
  endpoint: optional(one(ENDPOINT)),
  updateStatus: optional(one(UPDATE_STATUS)),
  jobIteration: present(number),
  jobLastExecutionMs: optional(instant),
  /** The decoded X-Registry-Auth. Never shown. */
  registryAuth: optional(bytes),
  previousRegistryAuth: optional(bytes),
  specSince,
  /** See orchestrator/history.ts. */
  history: optional(numbers),
  canary: optional(one(CANARY)),
  /** Only of jobs with a schedule. */
  schedule: optional(one(JOB_SCHEDULE)),
  /** The last one. */
  rebalance: optional(one(REBALANCE)),
  /** Why the first start waits (`skep.after`); absent once released. */
  waitsFor: optional(text),
});

/** A spec that the service has, had, or that tasks still run. */
export const SPEC_REVISION = message({
  id: id<SpecRevisionId>(),
  meta: META,
  serviceId: id<ServiceId>(),
  specVersion: number,
  spec: json<ServiceSpec>(),
  /** Absent for a plain update. */
  cause: optional(text),
  /** Absent if no client asked. */
  client: optional(text),
});

export const NETWORK = message({
  id: id<NetworkId>(),
  meta: META,
  spec: json<NetworkSpec>(),
  pendingDelete: flag,
  /** Absent until allocated. */
  driverState: optionalJson<NetworkDriverState>(),
  ipam: optionalJson<{ readonly pools: readonly NetworkPool[] }>(),
});

/** Of secrets and configs, whose data may change. */
const versioned = {
  data: bytes,
  /** The id of the next version with the same name. */
  replacedBy: optional(text),
  /** When services that still use this version change to the newest. */
  rolloutAtMs: optional(instant),
  /** Counts changes of the data; absent for the first version. */
  version: optional(number),
};

/** The specs of secrets and configs are without `Data`. */
export const SECRET = message({
  id: id<SecretId>(),
  meta: META,
  spec: json<SecretSpec>(),
  ...versioned,
});
export const CONFIG = message({
  id: id<ConfigId>(),
  meta: META,
  spec: json<ConfigSpec>(),
  ...versioned,
});

export const VOLUME = message({
  id: id<VolumeId>(),
  meta: META,
  spec: json<object>(),
  state: optionalJson<object>(),
});

export const ROOT_CA = message({
  certPem: textAsBytes,
  keyPem: textAsBytes,
  certDigest: text,
  joinTokenWorker: text,
  joinTokenManager: text,
  lastForcedRotation: number,
  rotation: optionalJson<RootRotation>(),
});

/** See control/ui-token-writes.ts. */
export const UI_TOKEN = message({
  id: text,
  name: text,
  role: word<UiRole>("read-only"),
  /** SHA-256 of the token, in hexadecimal digits. The cluster never learns the token itself. */
  digest: text,
  createdMs: instant,
  expiresMs: instant,
});

export const CLUSTER = message({
  id: id<ClusterId>(),
  meta: META,
  spec: json<SwarmSpec>(),
  rootCa: one(ROOT_CA),
  defaultAddressPool: texts,
  subnetSize: number,
  dataPathPort: number,
  /** Empty while autolock is off. */
  unlockKey: bytes,
  unlockKeyVersion: number,
  /** Managers refuse their certificates until they expire. */
  removedNodes: many(message({ nodeId: id<NodeId>(), expiresMs: instant })),
  networkKeys: many(message({ subsystem: text, key: bytes, lamportTime: number })),
  encryptionKeyLamport: number,
  specSince,
  uiTokens: optional(many(UI_TOKEN)),
});
