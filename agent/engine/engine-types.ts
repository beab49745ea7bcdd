/** The fields of the engine's answers that we read. */

interface EngineProbe {
  readonly Start?: string;
  readonly End?: string;
  readonly ExitCode?: number;
  readonly Output?: string;
}

export interface EngineContainer {
  readonly Id: string;
  readonly Mounts?:
    | readonly {
        readonly Type?: string;
        readonly Name?: string;
        readonly RW?: boolean;
        readonly Destination?: string;
      }[]
    | null;
  readonly Name?: string;
  /** The image's id. */
  readonly Image?: string;
  readonly State: {
    readonly Status?: string;
    readonly Running?: boolean;
    readonly Pid?: number;
    readonly ExitCode?: number;
    readonly OOMKilled?: boolean;
    readonly Error?: string;
    readonly StartedAt?: string;
    readonly FinishedAt?: string;
    readonly Health?: {
      readonly Status?: string;
      readonly FailingStreak?: number;
      readonly Log?: readonly EngineProbe[] | null;
    } | null;
  };
  readonly Config?: {
    readonly Labels?: Readonly<Record<string, string>> | null;
    Tty?: boolean;
    readonly Healthcheck?: {
      readonly Retries?: number;
      readonly StartPeriod?: number;
      readonly StartInterval?: number;
      readonly Interval?: number;
    } | null;
  };
  readonly LogPath?: string;
  readonly HostConfig?: {
    readonly Binds?: readonly string[] | null;
    readonly LogConfig?: { readonly Config?: Readonly<Record<string, string>> | null };
  };
  readonly NetworkSettings?: {
    readonly Ports?: Readonly<
      Record<string, readonly { readonly HostPort?: string }[] | null>
    > | null;
  };
}

export interface EngineListItem {
  readonly Id: string;
  readonly NetworkSettings?: { readonly Networks?: object | null } | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

export interface EngineEvent {
  readonly Type?: string;
  readonly Action?: string;
  readonly status?: string;
  /** Only Podman sends this. */
  readonly HealthStatus?: string;
  readonly Actor?: {
    readonly ID?: string;
    readonly Attributes?: Readonly<Record<string, string>> | null;
  };
  readonly timeNano?: number;
}

export interface EngineInfo {
  readonly ID?: string;
  readonly Name?: string;
  readonly OSType?: string;
  readonly Architecture?: string;
  readonly NCPU?: number;
  readonly MemTotal?: number;
  readonly ServerVersion?: string;
  readonly Labels?: readonly string[] | null;
  readonly Plugins?: Readonly<Record<string, readonly string[] | null>>;
  /** Each option is a text such as `name=seccomp,profile=builtin`. */
  readonly SecurityOptions?: readonly string[] | null;
  readonly DockerRootDir?: string;
  readonly Driver?: string;
  readonly DriverStatus?: readonly (readonly string[])[] | null;
  readonly Containerd?: { readonly Address?: string } | null;
  /** The engine lists only pools that the operator configured. */
  readonly DefaultAddressPools?: readonly { readonly Base?: string }[] | null;
  /** The list is empty or absent if the engine has no CDI. */
  readonly CDISpecDirs?: readonly string[] | null;
  /** Engines send this from API 1.50, and only if they have found a device. */
  readonly DiscoveredDevices?: readonly { readonly Source?: string; readonly ID?: string }[] | null;
  readonly Runtimes?: Readonly<Record<string, unknown>> | null;
  readonly GenericResources?:
    | readonly {
        readonly NamedResourceSpec?: { readonly Kind?: string; readonly Value?: string };
        readonly DiscreteResourceSpec?: { readonly Kind?: string; readonly Value?: number };
      }[]
    | null;
}

/** A plugin that the engine manages: `docker plugin ls`. */
export interface EnginePlugin {
  /** The name includes its tag. */
  readonly Name: string;
  readonly Enabled?: boolean;
  /** The types are like `docker.volumedriver/1.0`. */
  readonly Config?: { readonly Interface?: { readonly Types?: readonly string[] | null } };
}

export interface EngineNetwork {
  readonly Name: string;
  readonly Created?: string;
  readonly Driver?: string;
  readonly Internal?: boolean;
  readonly EnableIPv6?: boolean;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
}

export interface EnginePullLine {
  /** This is the id of a layer. */
  readonly id?: string;
  /** Both numbers count bytes. */
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
  readonly status?: string;
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
}

export interface EngineStats {
  readonly cpu_stats?: { readonly cpu_usage?: { readonly total_usage?: number } };
  readonly memory_stats?: {
    readonly usage?: number;
    readonly limit?: number;
    readonly stats?: Readonly<Record<string, number>>;
  };
  readonly pids_stats?: { readonly current?: number };
  readonly networks?: Readonly<
    Record<string, { readonly rx_bytes?: number; readonly tx_bytes?: number }>
  >;
  readonly blkio_stats?: {
    readonly io_service_bytes_recursive?:
      | readonly { readonly op?: string; readonly value?: number }[]
      | null;
  };
}
