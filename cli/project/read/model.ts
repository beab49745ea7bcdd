/**
 * A project as `docker compose config --format json` prints it. Compose has checked it against its
 * schema, and has turned the short forms into long ones. table/ says what becomes of each field.
 */

/** Compose prints sizes as text and most other numbers as numbers, but its versions differ. */
export type Amount = number | string;
type Texts = Readonly<Record<string, string>>;
type Named<Of> = Readonly<Record<string, Of>>;

export interface Project {
  readonly name: string;
  readonly services?: Named<Service>;
  readonly networks?: Named<Network>;
  readonly volumes?: Named<Volume>;
  readonly secrets?: Named<FileObject>;
  readonly configs?: Named<FileObject>;
}

export interface Service extends Limits {
  readonly annotations?: Texts;
  readonly build?: Build;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly cgroup?: string;
  readonly cgroup_parent?: string;
  readonly command?: readonly string[] | null;
  readonly configs?: readonly FileUse[];
  readonly container_name?: string;
  readonly depends_on?: Named<Dependency>;
  readonly deploy?: Deploy;
  readonly device_cgroup_rules?: readonly string[];
  readonly devices?: readonly (Device | string)[];
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly domainname?: string;
  readonly entrypoint?: readonly string[] | null;
  readonly environment?: Named<string | null>;
  readonly expose?: readonly string[];
  readonly external_links?: readonly string[];
  readonly extra_hosts?: readonly string[];
  readonly gpus?: readonly DeviceRequest[];
  readonly group_add?: readonly string[];
  readonly healthcheck?: Healthcheck;
  readonly hostname?: string;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  readonly isolation?: string;
  readonly labels?: Texts;
  readonly links?: readonly string[];
  readonly logging?: { readonly driver?: string; readonly options?: Texts };
  readonly network_mode?: string;
  readonly networks?: Named<Attachment | null>;
  readonly oom_score_adj?: number;
  readonly pid?: string;
  readonly platform?: string;
  readonly ports?: readonly Port[];
  readonly post_start?: readonly Hook[];
  readonly pre_start?: readonly Step[];
  readonly pre_stop?: readonly Hook[];
  readonly privileged?: boolean;
  readonly profiles?: readonly string[];
  readonly pull_policy?: string;
  readonly read_only?: boolean;
  readonly restart?: string;
  readonly runtime?: string;
  readonly scale?: number;
  readonly secrets?: readonly FileUse[];
  readonly security_opt?: readonly string[];
  readonly stdin_open?: boolean;
  readonly stop_grace_period?: string;
  readonly stop_signal?: string;
  readonly storage_opt?: Texts;
  readonly sysctls?: Texts;
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: Named<number | { readonly soft?: number; readonly hard?: number }>;
  readonly use_api_socket?: boolean;
  readonly user?: string;
  readonly userns_mode?: string;
  readonly uts?: string;
  readonly volumes?: readonly VolumeUse[];
  readonly volumes_from?: readonly string[];
  readonly working_dir?: string;
}

interface Limits {
  readonly blkio_config?: BlockLimits;
  readonly cpu_period?: Amount;
  readonly cpu_quota?: Amount;
  readonly cpu_rt_period?: Amount;
  readonly cpu_rt_runtime?: Amount;
  readonly cpu_shares?: Amount;
  readonly cpus?: Amount;
  readonly cpuset?: string;
  readonly mem_limit?: Amount;
  readonly mem_reservation?: Amount;
  readonly mem_swappiness?: Amount;
  readonly memswap_limit?: Amount;
  readonly oom_kill_disable?: boolean;
  readonly pids_limit?: Amount;
  readonly shm_size?: Amount;
}

export interface BlockLimits {
  readonly weight?: Amount;
  readonly weight_device?: readonly { readonly path: string; readonly weight: Amount }[];
  readonly device_read_bps?: readonly BlockRate[];
  readonly device_read_iops?: readonly BlockRate[];
  readonly device_write_bps?: readonly BlockRate[];
  readonly device_write_iops?: readonly BlockRate[];
}

export interface BlockRate {
  readonly path: string;
  readonly rate: Amount;
}

export interface Dependency {
  readonly condition?: string;
  readonly required?: boolean;
}

interface Deploy {
  readonly mode?: string;
  readonly replicas?: number;
  readonly endpoint_mode?: string;
  readonly labels?: Texts;
  readonly update_config?: Changes;
  readonly rollback_config?: Changes;
  readonly restart_policy?: {
    readonly condition?: string;
    readonly delay?: string;
    readonly max_attempts?: number;
    readonly window?: string;
  };
  readonly placement?: {
    readonly constraints?: readonly string[];
    readonly preferences?: readonly { readonly spread?: string }[];
    readonly max_replicas_per_node?: number;
  };
  readonly resources?: {
    readonly limits?: { readonly cpus?: Amount; readonly memory?: Amount; readonly pids?: Amount };
    readonly reservations?: {
      readonly cpus?: Amount;
      readonly memory?: Amount;
      readonly devices?: readonly DeviceRequest[];
      readonly generic_resources?: readonly {
        readonly discrete_resource_spec?: { readonly kind?: string; readonly value?: Amount };
      }[];
    };
  };
}

export interface Changes {
  readonly parallelism?: number;
  readonly delay?: string;
  readonly failure_action?: string;
  readonly monitor?: string;
  readonly max_failure_ratio?: number;
  readonly order?: string;
}

export interface Device {
  readonly source: string;
  readonly target?: string;
  readonly permissions?: string;
}

export interface DeviceRequest {
  readonly capabilities?: readonly string[];
  /** -1 stands for `all`. */
  readonly count?: Amount;
  readonly device_ids?: readonly string[];
  readonly driver?: string;
}

export interface Healthcheck {
  readonly disable?: boolean;
  readonly test?: readonly string[];
  readonly interval?: string;
  readonly timeout?: string;
  readonly retries?: number;
  readonly start_period?: string;
  readonly start_interval?: string;
}

export interface Build {
  readonly additional_contexts?: Named<string>;
  readonly args?: Named<string | null>;
  readonly context?: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly no_cache?: boolean;
  readonly pull?: boolean;
  readonly platforms?: readonly string[];
  readonly secrets?: readonly FileUse[];
  readonly target?: string;
}

/** A container that runs to its end before its service starts. */
export interface Step extends Service {
  readonly per_replica?: boolean;
}

export interface Hook {
  readonly command?: readonly string[];
  readonly user?: string;
  readonly privileged?: boolean;
  readonly working_dir?: string;
  readonly environment?: Named<string | null>;
}

export interface Attachment {
  readonly aliases?: readonly string[];
  readonly driver_opts?: Texts;
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
}

export interface Port {
  readonly target: number;
  /** A number, or a range from which Compose takes one. */
  readonly published?: Amount;
  readonly host_ip?: string;
  readonly protocol?: string;
  readonly mode?: string;
}

export interface VolumeUse {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly consistency?: string;
  readonly bind?: {
    readonly propagation?: string;
    readonly create_host_path?: boolean;
    readonly recursive?: string;
  };
  readonly volume?: {
    readonly labels?: Texts;
    readonly nocopy?: boolean;
    readonly subpath?: string;
  };
  readonly tmpfs?: { readonly size?: Amount; readonly mode?: Amount };
  readonly image?: { readonly subpath?: string };
}

export interface FileUse {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** Text is octal. */
  readonly mode?: Amount;
}

interface Declared {
  readonly name?: string;
  readonly external?: boolean;
  readonly labels?: Texts;
  readonly driver?: string;
  readonly driver_opts?: Texts;
}

export type Volume = Declared;

export interface Network extends Declared {
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
  readonly ipam?: {
    readonly driver?: string;
    readonly options?: Texts;
    readonly config?: readonly {
      readonly subnet?: string;
      readonly ip_range?: string;
      readonly gateway?: string;
      readonly aux_addresses?: Texts;
    }[];
  };
}

/** A secret or a config. */
export interface FileObject extends Declared {
  readonly file?: string;
  readonly content?: string;
  readonly environment?: string;
  readonly template_driver?: string;
}
