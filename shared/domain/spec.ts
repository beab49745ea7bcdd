/**
 * The schema of users' specs, with the Docker Engine API's field names. Every field is optional;
 * unknown fields are kept. Durations are nanoseconds, memory is bytes, CPU is billionths of a core.
 *
 * A new container field needs one line here and one in each runtime's table of fields.
 */
import {
  anything,
  atLevel,
  base64,
  boolean,
  choice,
  defaultsOf,
  int64,
  integer,
  list,
  map,
  number,
  object,
  type Shape,
  since,
  string,
  type TypeOf,
  uint32,
  uint64,
  withDefault,
} from "../util/document.ts";
import { SECOND_NS } from "../util/time-units.ts";

/** The data of a secret or a config must be smaller. */
export const MAX_FILE_BYTES = { secret: 512_000, config: 1_024_000 } as const;

const LABELS = map(string);
const DRIVER = object({ Name: string, Options: LABELS });
const ANNOTATIONS = { Name: string, Labels: LABELS };

const HEALTH = object({
  Test: list(string),
  Interval: int64,
  Timeout: int64,
  Retries: int64,
  StartPeriod: int64,
  StartInterval: since("1.44", int64),
});

const MOUNT = object({
  Type: withDefault(choice("bind", "volume", "tmpfs", "npipe", "cluster", "image"), "bind"),
  Source: string,
  Target: string,
  ReadOnly: boolean,
  Consistency: string,
  BindOptions: object({
    Propagation: choice("private", "rprivate", "shared", "rshared", "slave", "rslave"),
    NonRecursive: boolean,
    CreateMountpoint: boolean,
    ReadOnlyNonRecursive: since("1.44", boolean),
    ReadOnlyForceRecursive: since("1.44", boolean),
  }),
  VolumeOptions: object({ NoCopy: boolean, Labels: LABELS, Subpath: string, DriverConfig: DRIVER }),
  ImageOptions: object({ Subpath: string }),
  TmpfsOptions: object({
    SizeBytes: int64,
    Mode: uint32,
    Options: since("1.46", list(list(string))),
  }),
  ClusterOptions: object({}),
});

const FILE = object({ Name: string, UID: string, GID: string, Mode: uint32 });
const SECRET_REFERENCE = object({ File: FILE, SecretID: string, SecretName: string });
const CONFIG_REFERENCE = object({
  File: FILE,
  Runtime: since("1.40", object({})),
  ConfigID: string,
  ConfigName: string,
});

const PRIVILEGES = object({
  CredentialSpec: object({ Config: since("1.40", string), File: string, Registry: string }),
  SELinuxContext: object({
    Disable: boolean,
    User: string,
    Role: string,
    Type: string,
    Level: string,
  }),
  Seccomp: since(
    "1.46",
    object({ Mode: choice("default", "unconfined", "custom"), Profile: string }),
  ),
  AppArmor: since("1.46", object({ Mode: choice("default", "disabled") })),
  NoNewPrivileges: since("1.46", boolean),
});

const ULIMIT = object({ Name: string, Hard: int64, Soft: int64 });

/** The names are those of the engine's request for an exec. */
const HOOK = object({
  Cmd: list(string),
  User: string,
  Privileged: boolean,
  WorkingDir: string,
  Env: list(string),
});

/** Either an HTTP request or a command. */
const PROBE = { Port: int64, Path: string, Cmd: list(string) };
const TRAFFIC_CHECK = object({ ...PROBE, IntervalMs: int64, Standby: object(PROBE) });

/** Managers write this from the service's labels, and the API hides it. See manager/features/devices. */
const FROM_LABELS = object({
  Privileged: boolean,
  ShmSize: int64,
  /** Each is `ON_HOST:IN_CONTAINER:PERMISSIONS` or a CDI name. */
  Devices: list(string),
  /** Either `all` alone, or indexes and UUIDs. */
  Gpus: list(string),
  /** This is JSON text, so that a comparison of specs tells an option of 0 from an absent one. */
  EngineOptions: string,
  PostStart: list(HOOK),
  PreStop: list(HOOK),
  /** The end of a client's input ends the container's. Only a one-off run has this. */
  StdinOnce: boolean,
  Check: TRAFFIC_CHECK,
});

const CONTAINER = object({
  Image: string,
  Labels: LABELS,
  Command: list(string),
  Args: list(string),
  Hostname: string,
  Env: list(string),
  Dir: string,
  User: string,
  Groups: list(string),
  Privileges: PRIVILEGES,
  Init: boolean,
  StopSignal: string,
  TTY: boolean,
  OpenStdin: boolean,
  ReadOnly: boolean,
  Mounts: list(MOUNT),
  StopGracePeriod: withDefault(int64, 10 * SECOND_NS),
  Healthcheck: HEALTH,
  Hosts: list(string),
  DNSConfig: object({ Nameservers: list(string), Search: list(string), Options: list(string) }),
  Secrets: list(SECRET_REFERENCE),
  Configs: list(CONFIG_REFERENCE),
  Isolation: choice("default", "process", "hyperv"),
  Sysctls: since("1.40", LABELS),
  CapabilityAdd: since("1.41", list(string)),
  CapabilityDrop: since("1.41", list(string)),
  Ulimits: since("1.41", list(ULIMIT)),
  OomScoreAdj: since("1.46", integer(-1000, 1000)),
  FromLabels: FROM_LABELS,
});

const GENERIC_RESOURCE = object({
  NamedResourceSpec: object({ Kind: string, Value: string }),
  DiscreteResourceSpec: object({ Kind: string, Value: int64 }),
});

const RESOURCES = object({
  Limits: object({ NanoCPUs: int64, MemoryBytes: int64, Pids: since("1.41", int64) }),
  Reservations: object({
    NanoCPUs: int64,
    MemoryBytes: int64,
    GenericResources: list(GENERIC_RESOURCE),
  }),
  /** From API 1.52: swap beyond the memory limit; -1 for unlimited. */
  SwapBytes: int64,
  /** From API 1.52: 0 to 100; -1 for none. */
  MemorySwappiness: int64,
});

const RESTART = object({
  Condition: withDefault(choice("none", "on-failure", "any"), "any"),
  Delay: withDefault(int64, 5 * SECOND_NS),
  MaxAttempts: uint64,
  Window: int64,
});

const PLACEMENT = object({
  Constraints: list(string),
  Preferences: list(object({ Spread: object({ SpreadDescriptor: string }) })),
  MaxReplicas: since("1.40", uint64),
  Platforms: list(object({ Architecture: string, OS: string })),
});

const NETWORK_ATTACHMENT = object({
  Target: string,
  Aliases: list(string),
  DriverOpts: LABELS,
  /** Without a prefix length. Only for tasks without a service. */
  Addresses: list(string),
});

const TASK = object({
  ContainerSpec: CONTAINER,
  PluginSpec: anything,
  NetworkAttachmentSpec: object({ ContainerID: string }),
  Resources: RESOURCES,
  RestartPolicy: RESTART,
  Placement: PLACEMENT,
  ForceUpdate: uint64,
  Runtime: withDefault(choice("container", "plugin", "attachment"), "container"),
  Networks: list(NETWORK_ATTACHMENT),
  LogDriver: DRIVER,
});

const UPDATE = object({
  Parallelism: withDefault(uint64, 0),
  Delay: int64,
  FailureAction: withDefault(choice("pause", "continue", "rollback"), "pause"),
  Monitor: withDefault(int64, 5 * SECOND_NS),
  MaxFailureRatio: withDefault(number, 0),
  Order: withDefault(choice("stop-first", "start-first"), "stop-first"),
});

/** As in Swarm, a policy without `Parallelism` replaces all tasks at once; no policy, one by one. */
const ONE_AT_A_TIME = { Parallelism: 1 };

const REPLICATED = object({ Replicas: withDefault(uint64, 1) });
const REPLICATED_JOB = object({ MaxConcurrent: withDefault(uint64, 1), TotalCompletions: uint64 });

const MODE = object({
  Replicated: REPLICATED,
  Global: object({}),
  ReplicatedJob: since("1.41", REPLICATED_JOB),
  GlobalJob: since("1.41", object({})),
});

const PORT = object({
  Name: string,
  Protocol: withDefault(choice("tcp", "udp", "sctp"), "tcp"),
  TargetPort: uint32,
  PublishedPort: uint32,
  PublishMode: withDefault(choice("ingress", "host"), "ingress"),
});

const ENDPOINT = object({ Mode: withDefault(choice("vip", "dnsrr"), "vip"), Ports: list(PORT) });

const SERVICE = object({
  ...ANNOTATIONS,
  TaskTemplate: TASK,
  Mode: MODE,
  UpdateConfig: withDefault(UPDATE, ONE_AT_A_TIME),
  RollbackConfig: withDefault(UPDATE, ONE_AT_A_TIME),
  Networks: list(NETWORK_ATTACHMENT),
  EndpointSpec: ENDPOINT,
  // The leader sets it, whatever a client sends. See manager/volumes/sharing.ts.
  SharesHome: atLevel(8, boolean),
});

const NODE = object({
  ...ANNOTATIONS,
  Role: choice("worker", "manager"),
  Availability: choice("active", "pause", "drain"),
});

const EXTERNAL_CA = object({ Protocol: string, URL: string, Options: LABELS, CACert: string });

const SWARM = object({
  ...ANNOTATIONS,
  Orchestration: object({ TaskHistoryRetentionLimit: int64 }),
  Raft: object({
    SnapshotInterval: uint64,
    KeepOldSnapshots: uint64,
    LogEntriesForSlowFollowers: uint64,
    ElectionTick: uint32,
    HeartbeatTick: uint32,
  }),
  Dispatcher: object({ HeartbeatPeriod: int64 }),
  CAConfig: object({
    NodeCertExpiry: int64,
    ExternalCAs: list(EXTERNAL_CA),
    SigningCACert: string,
    SigningCAKey: string,
    ForceRotate: uint64,
  }),
  TaskDefaults: object({
    LogDriver: DRIVER,
    LogLimit: object({ MaxSize: string, MaxFiles: uint32, Off: boolean }),
  }),
  EncryptionConfig: object({ AutoLockManagers: boolean }),
  NetworkDefaults: object({ Encrypted: boolean }),
  ClientDefaults: object({ Careful: boolean }),
  ImageCopies: object({ Off: boolean }),
  MetricsPort: object({ Open: boolean }),
});

const IPAM_POOL = object({
  Subnet: string,
  IPRange: string,
  Gateway: string,
  AuxiliaryAddresses: LABELS,
});

const NETWORK = object({
  ...ANNOTATIONS,
  Driver: string,
  Scope: string,
  EnableIPv4: boolean,
  EnableIPv6: boolean,
  Internal: boolean,
  Attachable: boolean,
  Ingress: boolean,
  ConfigOnly: boolean,
  ConfigFrom: object({ Network: string }),
  IPAM: object({ Driver: string, Options: LABELS, Config: list(IPAM_POOL) }),
  Options: LABELS,
});

const SECRET = object({ ...ANNOTATIONS, Data: base64, Driver: DRIVER, Templating: DRIVER });
const CONFIG = object({ ...ANNOTATIONS, Data: base64, Templating: DRIVER });

export const DEFAULTS = {
  service: defaultsOf(SERVICE),
  replicated: defaultsOf(REPLICATED),
  job: defaultsOf(REPLICATED_JOB),
  update: defaultsOf(UPDATE),
  endpoint: defaultsOf(ENDPOINT),
  port: defaultsOf(PORT),
  task: defaultsOf(TASK),
  restart: defaultsOf(RESTART),
  container: defaultsOf(CONTAINER),
  mount: defaultsOf(MOUNT),
} as const;

export type Labels = TypeOf<typeof LABELS>;
export type Driver = TypeOf<typeof DRIVER>;
export type HealthConfig = TypeOf<typeof HEALTH>;
export type Mount = TypeOf<typeof MOUNT>;
export type FileTarget = TypeOf<typeof FILE>;
export type SecretReference = TypeOf<typeof SECRET_REFERENCE>;
export type ConfigReference = TypeOf<typeof CONFIG_REFERENCE>;
export type Privileges = TypeOf<typeof PRIVILEGES>;
export type Ulimit = TypeOf<typeof ULIMIT>;
export type ContainerHook = TypeOf<typeof HOOK>;
export type TrafficCheck = TypeOf<typeof TRAFFIC_CHECK>;
export type FromLabels = TypeOf<typeof FROM_LABELS>;
export type ContainerSpec = TypeOf<typeof CONTAINER>;
export type ResourceRequirements = TypeOf<typeof RESOURCES>;
export type NetworkAttachmentConfig = TypeOf<typeof NETWORK_ATTACHMENT>;
export type TaskSpec = TypeOf<typeof TASK>;
export type UpdateConfig = TypeOf<typeof UPDATE>;
export type ServiceMode = TypeOf<typeof MODE>;
export type EndpointSpec = TypeOf<typeof ENDPOINT>;
export type ServiceSpec = TypeOf<typeof SERVICE>;
export type NodeSpec = TypeOf<typeof NODE>;
export type SwarmSpec = TypeOf<typeof SWARM>;
export type IpamPool = TypeOf<typeof IPAM_POOL>;
export type NetworkSpec = TypeOf<typeof NETWORK>;
export type SecretSpec = TypeOf<typeof SECRET>;
export type ConfigSpec = TypeOf<typeof CONFIG>;

export const SERVICE_SPEC: Shape<ServiceSpec> = SERVICE;
export const MOUNT_SPEC: Shape<Mount> = MOUNT;
export const CONTAINER_HOOK: Shape<ContainerHook> = HOOK;
export const TASK_SPEC: Shape<TaskSpec> = TASK;
export const NODE_SPEC: Shape<NodeSpec> = NODE;
export const SWARM_SPEC: Shape<SwarmSpec> = SWARM;
export const NETWORK_SPEC: Shape<NetworkSpec> = NETWORK;
export const SECRET_SPEC: Shape<SecretSpec> = SECRET;
