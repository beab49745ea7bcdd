/** The objects of a cluster's Docker API, with the fields that Skep's own clients read. */

import type { NodeReason, Sickness } from "../nodes/node-reason.ts";
import type {
  Labels,
  NetworkSpec,
  NodeSpec,
  ResourceRequirements,
  SecretSpec,
  ServiceSpec,
  SwarmSpec,
  TaskSpec,
} from "../spec.ts";
import type { UpdateReason } from "../specs/update-reason.ts";
import type { UpdateRequests } from "../specs/update-requests.ts";
import type { TaskReason } from "../task-reasons/reason.ts";

export interface Versioned {
  readonly ID: string;
  readonly Version: { readonly Index: number };
}

export interface ApiNode extends Versioned {
  readonly Spec: NodeSpec;
  readonly Description?: {
    readonly Hostname?: string;
    readonly Platform?: { readonly OS?: string; readonly Architecture?: string };
    readonly Resources?: ResourceRequirements["Reservations"];
    readonly Devices?: Readonly<Record<"Paths" | "UnlistedFolders" | "CDI", readonly string[]>>;
    readonly Engine?: { readonly EngineVersion?: string; readonly Labels?: Labels };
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
    readonly SkepSickness?: Sickness;
    readonly SkepReason?: NodeReason;
    /** The hostname of a node that still reaches the machine of this one, which is down. */
    readonly SkepWitness?: string;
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

export interface ApiService extends Versioned {
  readonly UpdatedAt?: string;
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
    /** A Swarm sends only the message. */
    readonly SkepReason?: UpdateReason;
    /** Only for a site. */
    readonly SkepRequests?: UpdateRequests;
    readonly StartedAt?: string;
  };
  /** Only a job has it. Each run of the job has another iteration. */
  readonly JobStatus?: { readonly JobIteration?: { readonly Index?: number } };
  readonly ServiceStatus?: {
    readonly RunningTasks: number;
    readonly DesiredTasks: number;
    readonly CompletedTasks?: number;
  };
}

export interface ApiTask {
  readonly ID: string;
  readonly Version?: { readonly Index: number };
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
    /** What `Err` says, as a value. A Swarm sends none. */
    readonly SkepReason?: TaskReason;
    /** The last result of a running task's traffic check. */
    readonly SkepCheck?: {
      readonly Passes: boolean;
      readonly Detail: string;
      readonly Unfit?: boolean;
    };
    readonly ContainerStatus?: { readonly ContainerID?: string; readonly ExitCode?: number };
    readonly PortStatus?: { readonly Ports?: readonly ApiPort[] };
  };
  readonly DesiredState: string;
  readonly JobIteration?: { readonly Index?: number };
  readonly NetworksAttachments?: readonly {
    readonly Network: TaskNetwork;
    readonly Addresses?: readonly string[];
  }[];
}

interface TaskNetwork {
  readonly ID: string;
  readonly Spec?: {
    readonly Ingress?: boolean;
    readonly IPAMOptions?: { readonly Configs?: readonly { readonly Subnet?: string }[] };
  };
}

/** A secret or a config. The API never gives a secret's `Data`. */
export interface ApiFile<Spec = SecretSpec> extends Versioned {
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
  readonly Spec: Spec & { readonly Name: string };
}

export type ApiNetwork = NetworkSpec & { readonly Id: string; readonly Name: string };

/** The answer of `GET /swarm`. */
export interface ApiSwarm extends Versioned {
  readonly Spec: SwarmSpec;
  readonly JoinTokens: Readonly<Record<"Worker" | "Manager", string>>;
  readonly DataPathPort?: number;
  readonly DefaultAddrPool?: readonly string[];
  readonly SubnetSize?: number;
}

/** The answer of `GET /info`. A program that is no skepd may leave any field out. */
export interface ApiInfo {
  readonly Name: string;
  readonly ServerVersion: string;
  readonly DockerRootDir?: string;
  readonly Architecture?: string;
  readonly DriverStatus?: readonly (readonly string[])[] | null;
  readonly Swarm: SwarmInfo;
}

/** The answer of `GET /version`. */
export interface ApiVersions {
  readonly ApiVersion: string;
  readonly MinAPIVersion: string;
  readonly Components?: readonly { readonly Name: string; readonly Version: string }[] | null;
}

export interface ApiEvent {
  readonly Type: string;
  readonly Action: string;
  readonly timeNano: number;
  readonly time: number;
  readonly Actor: { readonly ID: string; readonly Attributes?: Readonly<Record<string, string>> };
}

export interface SwarmInfo {
  readonly NodeID: string;
  readonly NodeAddr: string;
  readonly LocalNodeState: string;
  readonly ControlAvailable: boolean;
  readonly Error: string;
  readonly Nodes?: number;
  readonly Managers?: number;
  readonly FeatureLevel?: number;
  readonly FeatureLevelRise?: string;
  readonly RemoteManagers?: readonly { readonly NodeID: string; readonly Addr: string }[] | null;
  readonly Cluster?: { readonly ID: string } | null;
}

/** A volume, as a node's engine lists it. */
export interface ApiVolume {
  readonly Name: string;
  readonly Driver: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly Labels?: Labels | null;
  readonly CreatedAt?: string;
  /** Only a volume of a CSI plugin has it. */
  readonly ClusterVolume?: object;
}

/** A mount of a container, as its engine lists it. */
export interface ApiMount {
  readonly Type: string;
  readonly Name?: string;
  readonly Destination: string;
}
