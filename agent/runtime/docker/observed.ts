/** Translates the engine's answers into the cluster's terms. */

import { overlayOfEngineNetwork } from "../../../shared/domain/network/engine-names.ts";
import { parseSubnet } from "../../../shared/domain/network/subnet.ts";
import type { GenericResource, NodeDescription, Port } from "../../../shared/domain/objects.ts";
import { targetOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { splitKeyValue } from "../../../shared/util/key-value.ts";
import type {
  EngineContainer,
  EngineInfo,
  EngineNetwork,
  EnginePlugin,
  EngineStats,
} from "../../engine/engine-types.ts";
import { firstProbeMs } from "../../health/health.ts";
import type { HealthStatus, Observed, Runtime, UsageSample } from "../runtime.ts";
import { ownMemoryOf } from "../usage/cgroup.ts";
import { TASK_LABEL } from "./container-plan.ts";
import { lacksNetwork } from "./rejection.ts";

export function taskOfLabels(
  labels: Readonly<Record<string, string>> | null | undefined,
): TaskId | undefined {
  return labels?.[TASK_LABEL] as TaskId | undefined;
}

export function observedFrom(taskId: TaskId, container: EngineContainer): Observed {
  const { State } = container;
  const state = stateFrom(State);
  const check = container.Config?.Healthcheck ?? {};
  const { StartPeriod = 0, Interval = 0 } = check;
  const isStarting = State.Health?.Status === "starting";
  const startPeriodMs = isStarting ? (StartPeriod + Interval) / 1e6 : 0;
  const firstCheckMs = isStarting ? firstProbeMs(check) : undefined;
  const volumes = (container.Mounts ?? []).flatMap(({ Name, Destination = "" }) =>
    Name ? [[targetOf({ Target: Destination }), Name] as const] : [],
  );
  return {
    taskId,
    containerId: container.Id,
    ...(container.Image !== undefined && { imageId: container.Image }),
    ...(isUnusable(container.State) && { isUnusable: true }),
    ...(container.Mounts?.some(({ Type, RW }) => Type === "volume" && RW) && {
      writesVolume: true,
    }),
    ...(volumes.length > 0 && { volumeNames: Object.fromEntries(volumes) }),
    ...(State.Status === "paused" && { isPaused: true }),
    state,
    pid: State.Pid ?? 0,
    health: healthFrom(State.Health?.Status),
    ...(startPeriodMs > 0 && { startPeriodMs }),
    ...(firstCheckMs !== undefined && { firstCheckMs }),
    exitCode: state === "exited" ? (State.ExitCode ?? 0) : 0,
    oomKilled: State.OOMKilled ?? false,
    error: State.Error ?? "",
    startedMs: parseInstant(State.StartedAt),
    finishedMs: state === "exited" ? parseInstant(State.FinishedAt) : null,
    ports: state === "running" ? portsFrom(container) : [],
  };
}

function isRemovedUnrun({ Status, StartedAt }: EngineContainer["State"]): boolean {
  const saysNever = StartedAt !== undefined && parseInstant(StartedAt) === null;
  return saysNever && (Status === "removing" || Status === "dead");
}

function isUnusable(state: EngineContainer["State"]): boolean {
  return isRemovedUnrun(state) || (state.Status === "created" && lacksNetwork(state.Error ?? ""));
}

/** Nothing runs in `removing` and `dead` containers. */
function stateFrom(state: EngineContainer["State"]): Observed["state"] {
  // Its exit code is 0, which would pass for a success.
  if (isRemovedUnrun(state)) return "created";
  switch (state.Status) {
    case "created":
    case "configured":
    case "initialized":
      return "created";
    case "running":
    case "paused":
    case "restarting":
      return "running";
    default:
      return state.Running === true ? "running" : "exited";
  }
}

export function healthFrom(status: string | undefined): HealthStatus {
  return status === "starting" || status === "healthy" || status === "unhealthy" ? status : "none";
}

/** The engine writes the year 1 for "never". */
function parseInstant(text: string | undefined): Instant | null {
  const instant = Date.parse(text ?? "");
  return Number.isNaN(instant) || instant <= 0 ? null : instant;
}

function portsFrom(container: EngineContainer): readonly Port[] {
  const ports = new Map<string, Port>();
  for (const [key, bindings] of Object.entries(container.NetworkSettings?.Ports ?? {})) {
    const [target, protocol] = key.split("/");
    if (protocol !== "tcp" && protocol !== "udp" && protocol !== "sctp") continue;
    for (const { HostPort } of bindings ?? []) {
      ports.set(`${key} ${HostPort}`, {
        name: "",
        protocol,
        targetPort: Number(target),
        publishedPort: Number(HostPort),
        publishMode: "host",
      });
    }
  }
  return [...ports.values()];
}

export function descriptionFrom(
  info: EngineInfo,
  managed: readonly EnginePlugin[] = [],
): Awaited<ReturnType<Runtime["describe"]>> {
  return {
    hostname: info.Name ?? "",
    os: info.OSType ?? "linux",
    architecture: info.Architecture ?? "",
    resources: {
      nanoCpus: (info.NCPU ?? 0) * 1e9,
      memoryBytes: info.MemTotal ?? 0,
      generic: (info.GenericResources ?? []).flatMap(genericFrom),
    },
    engineVersion: info.ServerVersion ?? "",
    engineLabels: Object.fromEntries((info.Labels ?? []).map(splitKeyValue)),
    plugins: pluginsFrom(info, managed),
    runtime: "docker",
    engineId: info.ID ?? "",
  };
}

export function subnetsFrom(networks: readonly EngineNetwork[]): readonly string[] {
  return networks
    .filter(({ Name }) => overlayOfEngineNetwork(Name) === undefined)
    .flatMap(({ IPAM }) => IPAM?.Config ?? [])
    .flatMap(({ Subnet = "" }) => parseSubnet(Subnet) ?? []);
}

/** The engine's next networks come from these. */
export function poolsFrom(info: EngineInfo): readonly string[] {
  return (info.DefaultAddressPools ?? []).flatMap(({ Base = "" }) => parseSubnet(Base) ?? []);
}

function genericFrom(
  entry: NonNullable<EngineInfo["GenericResources"]>[number],
): readonly GenericResource[] {
  const { NamedResourceSpec: named, DiscreteResourceSpec: discrete } = entry;
  if (named?.Kind !== undefined && named.Value !== undefined) {
    return [{ kind: named.Kind, value: named.Value, count: 1 }];
  }
  return discrete?.Kind === undefined ? [] : [{ kind: discrete.Kind, count: discrete.Value ?? 0 }];
}

/** Swarm shows other capabilities, such as `authz`, under their own names. */
const PLUGIN_TYPES: ReadonlyMap<string, string> = new Map([
  ["volumedriver", "Volume"],
  ["networkdriver", "Network"],
  ["logdriver", "Log"],
]);

/** `/info` lacks the managed plugins, and "overlay", which Skep provides on every node. */
function pluginsFrom(
  info: EngineInfo,
  managed: readonly EnginePlugin[],
): NodeDescription["plugins"] {
  const all = [
    ...Object.entries(info.Plugins ?? {}).flatMap(([type, names]) =>
      (names ?? []).map((name) => ({ type, name })),
    ),
    ...managed.filter(({ Enabled }) => Enabled === true).flatMap(driversOf),
    { type: "Network", name: "overlay" },
  ];
  const byKey = new Map(all.map((plugin) => [`${plugin.type}/${plugin.name}`, plugin]));
  return [...byKey].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, plugin]) => plugin);
}

function driversOf({ Name: name, Config }: EnginePlugin): NodeDescription["plugins"] {
  return (Config?.Interface?.Types ?? []).flatMap((text) => {
    const capability = /^docker\.([^./]+)\//.exec(text)?.[1];
    if (capability === undefined) return [];
    return [{ type: PLUGIN_TYPES.get(capability) ?? capability, name }];
  });
}

/** For containers whose cgroup can't be read. */
export function usageFrom(taskId: TaskId, stats: EngineStats): UsageSample {
  const memory = stats.memory_stats;
  const cache = memory?.stats?.["total_inactive_file"] ?? memory?.stats?.["inactive_file"] ?? 0;
  const networks = Object.values(stats.networks ?? {});
  const io = stats.blkio_stats?.io_service_bytes_recursive ?? [];
  const total = (op: string): number =>
    io
      .filter((entry) => entry.op?.toLowerCase() === op)
      .reduce((sum, entry) => sum + (entry.value ?? 0), 0);
  return {
    taskId,
    cpuSeconds: (stats.cpu_stats?.cpu_usage?.total_usage ?? 0) / 1e9,
    memoryBytes: Math.max(0, (memory?.usage ?? 0) - cache),
    ownMemoryBytes: ownMemoryOf((name) => memory?.stats?.[name]),
    memoryLimitBytes: memory?.limit ?? 0,
    networkRxBytes: networks.reduce((sum, network) => sum + (network.rx_bytes ?? 0), 0),
    networkTxBytes: networks.reduce((sum, network) => sum + (network.tx_bytes ?? 0), 0),
    ioReadBytes: total("read"),
    ioWriteBytes: total("write"),
    pids: stats.pids_stats?.current ?? 0,
  };
}
