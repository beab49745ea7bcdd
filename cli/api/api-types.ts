/** The API's fields that the commands read. */

import type { NodeReason, Sickness } from "../../shared/domain/nodes/node-reason.ts";
import type {
  NodeSpec,
  ResourceRequirements,
  ServiceSpec,
  TaskSpec,
} from "../../shared/domain/spec.ts";
import type { UpdateReason } from "../../shared/domain/specs/update-reason.ts";
import type { TaskReason } from "../../shared/domain/task-reasons/reason.ts";

export interface ApiNode {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: NodeSpec;
  readonly Description?: {
    readonly Hostname?: string;
    readonly Platform?: { readonly Architecture?: string };
    readonly Resources?: ResourceRequirements["Reservations"];
    readonly Devices?: Readonly<Record<"Paths" | "UnlistedFolders" | "CDI", readonly string[]>>;
    readonly Engine?: { readonly EngineVersion?: string };
  };
  /** A Docker Swarm sends neither. */
  readonly SkepVersion?: string;
  readonly FeatureLevel?: number;
  /** Equal for nodes that have proved that they use one engine. A reboot changes it. */
  readonly SkepMachine?: string;
  /** False if the node can't join an encrypted network. */
  readonly SkepWireGuard?: boolean;
  readonly Status: {
    readonly State: string;
    readonly Addr?: string;
    readonly Message?: string;
    /** Managers of 0.4.0 send only the message. */
    readonly SkepSickness?: Sickness;
    readonly SkepReason?: NodeReason;
  };
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability: string;
    readonly Addr: string;
  };
}

export interface ApiPort {
  readonly Protocol?: string;
  readonly TargetPort?: number;
  readonly PublishedPort?: number;
  readonly PublishMode?: string;
}

export interface ApiService {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: ServiceSpec;
  readonly PreviousSpec?: ServiceSpec;
  /** Only from `skep stop` until the service's start. */
  readonly SkepStoppedAt?: string;
  /** The stop could not ask the task's node for anonymous volumes. */
  readonly SkepUncheckedVolumes?: boolean;
  readonly Endpoint?: { readonly Ports?: readonly ApiPort[] };
  readonly UpdateStatus?: {
    readonly State?: string;
    readonly Message?: string;
    /** A Swarm and managers of 0.4.0 send only the message. */
    readonly SkepReason?: UpdateReason;
    readonly StartedAt?: string;
  };
  readonly ServiceStatus?: {
    readonly RunningTasks: number;
    readonly DesiredTasks: number;
    readonly CompletedTasks?: number;
  };
}

export interface ApiTask {
  readonly ID: string;
  readonly CreatedAt?: string;
  readonly UpdatedAt?: string;
  readonly ServiceID: string;
  readonly Slot?: number;
  readonly NodeID?: string;
  readonly Spec?: TaskSpec;
  readonly Status: {
    readonly Timestamp?: string;
    readonly State: string;
    readonly Message?: string;
    readonly Err?: string;
    /** Read it with `apiReason`, because a manager of 0.4.0 sends none. */
    readonly SkepReason?: TaskReason;
    readonly ContainerStatus?: { readonly ContainerID?: string };
    readonly PortStatus?: { readonly Ports?: readonly ApiPort[] };
  };
  readonly DesiredState: string;
}

/** A line of `skep network doctor`. */
export interface Finding {
  readonly level: "ok" | "warning" | "problem";
  readonly subject: string;
  readonly message: string;
}
