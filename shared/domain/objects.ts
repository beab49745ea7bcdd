/**
 * The cluster's objects.
 *
 * INVARIANT: stored objects are never mutated, because all readers share them.
 */
import type { Instant } from "../clock.ts";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../ids.ts";
import type { Protocol } from "../network/values.ts";
import type {
  CANARY,
  CLUSTER,
  CONFIG,
  ENDPOINT,
  JOB_RUN,
  JOB_SCHEDULE,
  NETWORK,
  NODE,
  NODE_DESCRIPTION,
  REBALANCE,
  RESOURCES,
  ROOT_CA,
  SECRET,
  SERVICE,
  SPEC_REVISION,
  UI_TOKEN,
  UPDATE_STATUS,
  VOLUME,
} from "./codec-objects.ts";
import type { Decoded } from "./message-fields.ts";
import type { TaskSpec } from "./spec.ts";
import type { DesiredState, TaskState } from "./task-state.ts";

export interface Meta {
  /** The API's `Version.Index`. */
  readonly versionIndex: number;
  readonly createdMs: Instant;
  readonly updatedMs: Instant;
}

/**
 * Raft index before the spec's last write: readers of any later version have this spec. Absent on
 * older objects.
 */
export type SpecSince = number;

export interface GenericResource {
  readonly kind: string;
  /** Only for named resources. */
  readonly value?: string;
  readonly count: number;
}

export const RUNTIMES = ["docker", "process", "fake"] as const;
export type RuntimeName = (typeof RUNTIMES)[number];

export const NODE_STATES = ["unknown", "down", "ready", "disconnected"] as const;
export type NodeState = (typeof NODE_STATES)[number];
export type NodeRole = "worker" | "manager";

export type UpdateState =
  | "updating"
  | "paused"
  | "completed"
  | "rollback_started"
  | "rollback_paused"
  | "rollback_completed";

export type CanaryPhase =
  /** Its tasks are being replaced, or a failure or a user paused that. */
  | "replacing"
  /** For health or a user. */
  | "waiting"
  /** The other tasks follow. */
  | "promoted";
/** A run that was `skipped` or `missed` did not start. */
export type RunResult = "running" | "complete" | "failed" | "replaced" | "skipped" | "missed";
/** What a login to the web page may do. The later ones may do more. */
export const UI_ROLES = ["read-only", "operator"] as const;
export type UiRole = (typeof UI_ROLES)[number];
export const MAX_UI_TOKEN_MS: number = 366 * 86_400_000;
export type RebalanceState = "moving" | "done" | "failed" | "stopped";

export interface Port {
  readonly name: string;
  readonly protocol: Protocol;
  readonly targetPort: number;
  readonly publishedPort: number;
  readonly publishMode: "ingress" | "host";
}

export interface ContainerStatus {
  readonly containerId: string;
  readonly pid: number;
  readonly exitCode: number;
}

export interface TaskStatus {
  readonly state: TaskState;
  readonly timestampMs: Instant;
  readonly message: string;
  readonly err?: string;
  readonly container?: ContainerStatus;
  readonly ports?: readonly Port[];
  /** Unhealthy: no new connections may come. */
  readonly withdrawn?: boolean;
}

export interface NetworkAttachment {
  readonly networkId: NetworkId;
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
}

export interface Task {
  readonly id: TaskId;
  readonly meta: Meta;
  /** Empty for a network attachment. */
  readonly serviceId: ServiceId;
  readonly serviceName: string;
  /** From 1 for replicated services, from 0 for replicated jobs; 0 for global ones. */
  readonly slot: number;
  /** Global tasks always have one. */
  readonly nodeId: NodeId;
  readonly specVersion: number;
  readonly desiredState: DesiredState;
  readonly status: TaskStatus;
  readonly networks: readonly NetworkAttachment[];
  readonly endpointPorts: readonly Port[];
  readonly assignedGeneric: readonly GenericResource[];
  readonly jobIteration?: number;
  readonly ownSpec?: TaskSpec;
  /** When a `ready` task may start (restart delay). */
  readonly startAfterMs?: Instant;
  /** A rebalance: this task of the slot runs on until the new one does. */
  readonly replaces?: TaskId;
  /** Since its creation: see milestones.ts. */
  readonly milestonesMs?: readonly number[];
}

export interface NetworkDriverState {
  readonly vni: number;
  /** See network/segments.ts. */
  readonly furtherVnis?: readonly number[];
}

export interface NetworkPool {
  /** CIDR. */
  readonly subnet: string;
  /** Never given to a task. */
  readonly gateway: string;
  /** CIDR; absent for the whole subnet. */
  readonly ipRange?: string;
}

export interface RootRotation {
  readonly certPem: string;
  readonly keyPem: string;
  /** The new root, signed by the old one; "" if the root stays the same. */
  readonly crossSignedPem: string;
  /** Base64 of DER. */
  readonly issuerSubject: string;
  readonly issuerPublicKey: string;
  /** The managers asked nodes up to this id to renew, the last at `askedMs`; "" for none. */
  readonly askedUpTo: string;
  readonly askedMs: Instant;
}

export interface Resources extends Decoded<typeof RESOURCES> {}
export interface NodeDescription extends Decoded<typeof NODE_DESCRIPTION> {}
export interface Node extends Decoded<typeof NODE> {}
export interface UpdateStatus extends Decoded<typeof UPDATE_STATUS> {}
export interface Rebalance extends Decoded<typeof REBALANCE> {}
export interface Endpoint extends Decoded<typeof ENDPOINT> {}
export interface Canary extends Decoded<typeof CANARY> {}
export interface JobRun extends Decoded<typeof JOB_RUN> {}
export interface JobSchedule extends Decoded<typeof JOB_SCHEDULE> {}
export interface Service extends Decoded<typeof SERVICE> {}
export interface SpecRevision extends Decoded<typeof SPEC_REVISION> {}
export interface Network extends Decoded<typeof NETWORK> {}
export interface Secret extends Decoded<typeof SECRET> {}
export interface Config extends Decoded<typeof CONFIG> {}
export interface Volume extends Decoded<typeof VOLUME> {}
export interface RootCa extends Decoded<typeof ROOT_CA> {}
export interface UiToken extends Decoded<typeof UI_TOKEN> {}
export interface Cluster extends Decoded<typeof CLUSTER> {}
