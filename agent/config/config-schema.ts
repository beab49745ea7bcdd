/**
 * skepd's options, named as in dockerd. Flags, environment variables, the configuration file's keys
 * and the help are derived from this table.
 */
import { DEFAULT_METRICS_ADDR } from "../../shared/domain/nodes/default-ports.ts";
import { KEPT_LOGS_LIFE_MS } from "../../shared/features/logs/search.ts";

export interface SkepdConfig {
  readonly configFile: string;
  readonly hosts: readonly string[];
  readonly engine: string;
  readonly runtime: string;
  readonly dataRoot: string;
  readonly execRoot: string;
  readonly pidfile: string;
  readonly group: string;
  readonly hostname: string;
  readonly metricsAddr: string;
  readonly uiAddr: string;
  readonly uiTlsCert: string;
  readonly uiTlsKey: string;
  readonly redis: string;
  /** The period is in milliseconds. */
  readonly usageInterval: number;
  /** The size is in bytes. */
  readonly historySize: number;
  readonly localBackupInterval: number;
  /** The size is in bytes. */
  readonly keptLogsSize: number;
  /** The time is in milliseconds. */
  readonly keptLogsLife: number;
  readonly raftPort: string;
  readonly registryPort: string;
  /** The time is in milliseconds. */
  readonly unusedImageLife: number;
  readonly wireguardPort: string;
  /** The period is in milliseconds. */
  readonly wireguardKeyPeriod: number;
  readonly labels: readonly string[];
  readonly genericResources: readonly string[];
  readonly defaultAddressPools: readonly string[];
  readonly defaultAdvertiseAddr: string;
  readonly tls: boolean;
  readonly tlsVerify: boolean;
  readonly tlsCaCert: string;
  readonly tlsCert: string;
  readonly tlsKey: string;
  readonly debug: boolean;
  readonly logLevel: string;
  readonly logFormat: string;
}

export type OptionKey = keyof SkepdConfig;
export type OptionValue = SkepdConfig[OptionKey];

/** Names the form that a string must have. config-values.ts checks each form. */
export type TextForm =
  | "text"
  | "folder"
  | "name"
  | "pair"
  | "pool"
  | "port"
  | "port or 0"
  /** The value is one port, and skepd also uses the next one. */
  | "two ports"
  | "listen"
  | "api"
  | "engine"
  | "advertise"
  | "redis";

export interface OptionSchema {
  /** The name has no leading dashes. The environment variable is SKEPD_NAME_IN_CAPITALS. */
  readonly name: string;
  readonly short?: string;
  /** This is the key in the configuration file. It is plural for repeated flags, as in dockerd. */
  readonly key: string;
  /** A duration (1m30s) is kept in milliseconds, and a size (64m) in bytes. */
  readonly kind: "string" | "strings" | "boolean" | "duration" | "size";
  /** The default is "text". */
  readonly form?: TextForm;
  readonly placeholder?: string;
  readonly default: OptionValue;
  /** A duration may be at most this many hours. The default is 1. */
  readonly mostHours?: number;
  /** A duration may also be 0, which turns its feature off. */
  readonly mayBeOff?: boolean;
  readonly choices?: readonly string[];
  readonly help: string;
}

const flag = (name: string, help: string, more: Partial<OptionSchema> = {}): OptionSchema => ({
  name,
  key: name,
  kind: "string",
  placeholder: "string",
  default: "",
  help,
  ...more,
});

const list = (name: string, form: TextForm, placeholder: string, help: string): OptionSchema =>
  flag(name, help, { kind: "strings", key: `${name}s`, form, placeholder, default: [] });

const toggle = (name: string, help: string, short?: string): OptionSchema => ({
  name,
  key: name,
  kind: "boolean",
  default: false,
  help,
  ...(short === undefined ? {} : { short }),
});

export const OPTIONS: { readonly [K in OptionKey]: OptionSchema } = {
  configFile: flag("config-file", "Configuration file (JSON, the flags' long names as keys)", {
    default: "/etc/skep/skepd.json",
    placeholder: "file",
  }),
  hosts: {
    ...list(
      "host",
      "api",
      "address",
      "Docker API socket to listen on: unix://PATH or tcp://IP:PORT",
    ),
    short: "H",
    default: ["unix:///run/skep/skep.sock"],
  },
  engine: flag("engine", "Container engine to drive: unix://PATH, tcp://HOST:PORT or none", {
    default: "unix:///var/run/docker.sock",
    form: "engine",
    placeholder: "address",
  }),
  runtime: flag("runtime", "Task runtime; auto: the engine if it answers, else processes", {
    default: "auto",
    choices: ["auto", "docker", "process", "fake"],
  }),
  dataRoot: flag("data-root", "Directory for persistent state", {
    default: "/var/lib/skep",
    form: "folder",
    placeholder: "directory",
  }),
  execRoot: flag("exec-root", "Directory for state that need not survive a reboot", {
    default: "/run/skep",
    form: "folder",
    placeholder: "directory",
  }),
  pidfile: flag("pidfile", "File for the process id", { short: "p", placeholder: "file" }),
  group: flag("group", "Group that may use the unix sockets", { short: "G", placeholder: "name" }),
  hostname: flag("hostname", "This node's name in the cluster (default: the machine's)", {
    form: "name",
  }),
  metricsAddr: flag("metrics-addr", "Address of /metrics and of health checks; empty: off", {
    default: DEFAULT_METRICS_ADDR,
    form: "listen",
    placeholder: "ip:port",
  }),
  uiAddr: flag("ui-addr", "Address of the web page on managers, over TLS; empty: off", {
    form: "listen",
    placeholder: "ip:port",
  }),
  uiTlsCert: flag("ui-tls-cert", "The web page's certificate (default: skepd makes its own)", {
    placeholder: "file",
  }),
  uiTlsKey: flag("ui-tls-key", "Key of --ui-tls-cert", { placeholder: "file" }),
  redis: flag("redis", "Telemetry store that managers share: redis://[:PASSWORD@]HOST:PORT[/DB]", {
    form: "redis",
    placeholder: "url",
  }),
  usageInterval: {
    ...flag("usage-interval", "Time between two samples of the tasks' usage"),
    kind: "duration",
    placeholder: "duration",
    default: 5000,
  },
  historySize: {
    ...flag("history-size", "Disk space on a manager for a week of cluster history; 0: keep none"),
    kind: "size",
    placeholder: "size",
    default: 256 * 2 ** 20,
  },
  keptLogsSize: {
    ...flag("kept-logs-size", "Disk space on this node for the logs of ended tasks; 0: keep none"),
    kind: "size",
    placeholder: "size",
    default: 2 ** 30,
  },
  keptLogsLife: {
    ...flag("kept-logs-life", "Time for which this node keeps the log of an ended task"),
    kind: "duration",
    placeholder: "duration",
    default: KEPT_LOGS_LIFE_MS,
    mostHours: 8760,
  },
  localBackupInterval: {
    ...flag(
      "local-backup-interval",
      "Time between two backups on a manager's own disk; 0: only before an upgrade",
    ),
    kind: "duration",
    placeholder: "duration",
    default: 3_600_000,
    mostHours: 8760,
    mayBeOff: true,
  },
  raftPort: flag("raft-port", "TCP port for Raft between managers, at the listen address", {
    form: "port",
    placeholder: "port",
    default: "7946",
  }),
  registryPort: flag(
    "registry-port",
    "TCP port on 127.0.0.1 where the engine gets the cluster's images; 0: a free one",
    { form: "port or 0", placeholder: "port", default: "0" },
  ),
  unusedImageLife: {
    ...flag(
      "unused-image-life",
      "Time after which an unused image that Skep pulled leaves this node; 0: never",
    ),
    kind: "duration",
    placeholder: "duration",
    default: 24 * 3_600_000,
    mostHours: 8760,
    mayBeOff: true,
  },
  wireguardPort: flag(
    "wireguard-port",
    "UDP port of encrypted networks; key rotation also uses the next port",
    { form: "two ports", placeholder: "port", default: "7946" },
  ),
  wireguardKeyPeriod: {
    ...flag("wireguard-key-period", "Time after which this node's WireGuard key is replaced"),
    kind: "duration",
    placeholder: "duration",
    default: 12 * 3_600_000,
    mostHours: 720,
  },
  labels: list("label", "pair", "key=value", "Engine label of this node"),
  genericResources: list(
    "node-generic-resource",
    "pair",
    "kind=value",
    "User-defined resource of this node: gpu=2, gpu=UUID1 for a named one, or gpu=vendor.com/gpu=0 for a CDI device",
  ),
  defaultAddressPools: list(
    "default-address-pool",
    "pool",
    "pool",
    "Address pool for the networks of a cluster founded here: base=CIDR,size=BITS",
  ),
  defaultAdvertiseAddr: flag(
    "swarm-default-advertise-addr",
    "Default address or interface to advertise to other nodes",
    { form: "advertise", placeholder: "address" },
  ),
  tls: toggle("tls", "Use TLS on tcp:// sockets; implied by --tlsverify"),
  tlsVerify: toggle("tlsverify", "Use TLS on tcp:// sockets and demand a client certificate"),
  tlsCaCert: flag("tlscacert", "Trust client certificates signed by this CA", {
    placeholder: "file",
  }),
  tlsCert: flag("tlscert", "TLS certificate file", { placeholder: "file" }),
  tlsKey: flag("tlskey", "TLS key file", { placeholder: "file" }),
  debug: toggle("debug", "Log at level debug", "D"),
  logLevel: flag("log-level", "Minimum log level", {
    short: "l",
    default: "info",
    choices: ["debug", "info", "warn", "error", "fatal"],
  }),
  logFormat: flag("log-format", "Log format; auto: text on a terminal, else json", {
    default: "auto",
    choices: ["auto", "text", "json"],
  }),
};
