/**
 * The cluster's objects, which proto/types.proto declares, and the types that it names.
 *
 * INVARIANT: stored objects are never mutated, because all readers share them.
 */
import type { Instant } from "../util/clock.ts";
import type { Protocol } from "./network/values.ts";

export type * from "./gen/objects.ts";

/**
 * Raft index before the spec's last write: readers of any later version have this spec. Absent on
 * older objects.
 */
export type SpecSince = number;

export const RUNTIMES = ["docker", "process", "fake"] as const;
export type RuntimeName = (typeof RUNTIMES)[number];

export const NODE_STATES = ["unknown", "down", "ready", "disconnected"] as const;
export type NodeState = (typeof NODE_STATES)[number];
export type NodeRole = "worker" | "manager";
export type NodeMembership = "accepted" | "pending";

/** manager/features/volume-moves/steps.ts says what each step does, and which may follow it. */
export type MoveStep =
  | "probing"
  | "copying"
  | "stopping"
  | "finishing"
  | "adopting"
  | "starting"
  | "keeping"
  | "undoing"
  | "failed"
  | "probed";
export type MoveCause = "command" | "restore" | "drain" | "constraint" | "rebalance" | "use";

/** An `other` copy has the volume's own name, but is not the one that the home's record means. */
export type CopyRole = "old" | "incoming" | "other";
export type CopyFate = "delete" | "set-aside";

/**
 * - `kept`: the mount last wrote these data.
 * - `left`: the service went on without them, and nobody has accepted that.
 * - `unseen`: the volume began while nodes were away, which may have one of its name.
 * - `split`: the operator has accepted that only some of the service's tasks have them.
 * - `spread`: each node has always had its own, and the service has one replica or none left.
 * - `forgotten`: the operator has given the volume up, although a node may still have it.
 * - `released`: the operator has accepted that the service's next change leaves these data.
 * - `awaiting`: 0.7.0 has accepted the service to wait while an older twin in its stack writes them.
 */
export type MountState =
  "kept" | "left" | "unseen" | "split" | "spread" | "forgotten" | "released" | "awaiting";
export type Writers = "one" | "several";

export const MIGRATION_STAGES = ["held", "prepared", "standby", "serving"] as const;
export type MigrationStage = (typeof MIGRATION_STAGES)[number];
/** With `out`, the engines are leaving the Swarm. */
export const HEADINGS = ["skep", "swarm", "out"] as const;
export type Heading = (typeof HEADINGS)[number];
export const MIGRATION_WAYS = ["overlap", "restart", "idle"] as const;
export type MigrationWay = (typeof MIGRATION_WAYS)[number];

export type FileKind = "secret" | "config";

export type PortProtocol = Protocol;
export type PublishMode = "ingress" | "host";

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
/** A run that was `skipped` or `missed` did not start. A `lost` one's machine went away. */
export type RunResult =
  | "running"
  | "complete"
  | "failed"
  | "lost"
  | "timed-out"
  | "replaced"
  | "stopped"
  | "skipped"
  | "missed";
/** What a login may do. The later ones may do more. */
export const ACCESS_ROLES = ["read", "deploy", "admin"] as const;
export type AccessRole = (typeof ACCESS_ROLES)[number];
/** What a login to the web page may do. The later ones may do more. */
export const UI_ROLES = ["read-only", "operator"] as const;
export type UiRole = (typeof UI_ROLES)[number];
export const MAX_UI_TOKEN_MS: number = 366 * 86_400_000;
export type RebalanceState = "moving" | "done" | "failed" | "stopped";

export interface NetworkDriverState {
  readonly vni: number;
  /** See network/segments.ts. */
  readonly furtherVnis?: readonly number[];
}

export interface NetworkIpam {
  readonly pools: readonly NetworkPool[];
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

export type OrderStep = "placed" | "validating" | "finalizing";
/**
 * `self-check`: the host does not lead to the edges. `unreachable`: the CA gave no final answer.
 * `refused`: the CA said no. `limited`: the CA said when to come back.
 */
export type AcmeFailureCause = "self-check" | "unreachable" | "refused" | "limited";
/** A validation counts until it has succeeded, and a certificate unless it was refused. */
export type AcmeUseKind = "validation" | "certificate";
