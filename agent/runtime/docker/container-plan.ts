/** Translates a task's container spec into the engine's create request. */

import { isNodeLocal, nodeLocalEngineName } from "../../../shared/domain/network/node-local.ts";
import { type BoundPort, hostPortsOfTask } from "../../../shared/domain/network/port-bindings.ts";
import type { Port, Task } from "../../../shared/domain/objects.ts";
import {
  type ContainerSpec,
  DEFAULTS,
  type Driver,
  type Labels,
  type Mount,
  type ResourceRequirements,
  type TaskSpec,
} from "../../../shared/domain/spec.ts";
import { taskName } from "../../../shared/domain/tasks/task-name.ts";
import { speaks } from "../../engine/address.ts";
import { type NodeLocalNetwork, type RunnableTask, TaskRejected } from "../runtime.ts";
import { type FileMounts, type PlacedFile, withFileMounts } from "./file-mounts.ts";
import { type LabelContext, labelOptions, withOnlyTheseGpus } from "./label-options.ts";
import { securityOptions } from "./security-options.ts";

type Document = Readonly<Record<string, unknown>>;

interface JoinedNetwork {
  readonly network: string;
  /** In the engine's words; it chooses what is undefined. */
  readonly endpoint: Document;
}

export interface ContainerContext extends LabelContext {
  readonly apiVersion: string;
  readonly files: readonly PlacedFile[];
  /** True if the engine confines containers with SELinux. */
  readonly labelsFiles?: boolean;
  /** Replaces the spec's. */
  readonly logDriver?: Driver;
  /** The engine's name of the image, if it differs from the spec's. */
  readonly image?: string;
}

export interface ContainerPlan {
  readonly name: string;
  readonly body: Document;
  /** Engines before API 1.44 accept one network at creation. */
  readonly connect: readonly JoinedNetwork[];
}

export const TASK_LABEL = "skep.task.id";
export const NODE_LABEL = "com.docker.swarm.node.id";

const HOST_NETWORK = "host";
const PREDEFINED: readonly string[] = [HOST_NETWORK, "none", "bridge"];
/**
 * Since this version the create request takes all networks, each with a MAC address. Older engines
 * derive that address from the IP address, as we do. Engines 28.0 to 29.2 ignore it in a connect
 * request.
 */
const ENDPOINTS_SINCE = "1.44";
const RECURSIVE_READ_ONLY_SINCE = "1.44";
const SUBPATH_SINCE = "1.45";
const TMPFS_OPTIONS_SINCE = "1.46";
const MIN_SOFT_LIMIT_BYTES = 6 * 1024 * 1024;

export function containerPlan(runnable: RunnableTask, context: ContainerContext): ContainerPlan {
  const { task } = runnable;
  const template = taskTemplate(runnable);
  const spec = template.ContainerSpec;
  if (spec?.Image === undefined || spec.Image === "") {
    throw new TaskRejected("ContainerSpec.Image: missing; expected an image reference");
  }
  const { apiVersion } = context;
  const networks = joinedNetworks(runnable);
  const [first] = networks;
  const takesAll = speaks(apiVersion, ENDPOINTS_SINCE);
  const created = takesAll ? networks : networks.slice(0, 1);
  const onHost = first?.network === HOST_NETWORK;
  // Ingress ports reach the container over its network.
  const ports = onHost ? [] : hostPortsOfTask(task, runnable.spec);
  const { body, host } = translate(spec, apiVersion);
  const ofLabels = labelOptions(spec, context);
  return {
    name: taskName(task),
    connect: networks.slice(created.length),
    body: {
      ...body,
      ...(task.hostname && { Hostname: task.hostname }),
      ...ofLabels.body,
      Image: context.image ?? spec.Image,
      Env: withOnlyTheseGpus(context.cdiDevices ?? [], [
        ...(spec.Env ?? []),
        ...genericResourceEnv(task),
        ...(runnable.networking?.env ?? []),
      ]),
      Labels: containerLabels(task, spec),
      ExposedPorts: Object.fromEntries(ports.map((port) => [portKey(port), {}])),
      ...(!takesAll && { MacAddress: first?.endpoint["MacAddress"] }),
      HostConfig: {
        ...host,
        ...hostConfig(runnable, host, ports, context),
        ...ofLabels.host,
        NetworkMode: first?.network ?? "default",
      },
      ...(first !== undefined &&
        !onHost &&
        first.network !== "none" && {
          NetworkingConfig: {
            EndpointsConfig: Object.fromEntries(
              created.map(({ network, endpoint }) => [network, endpoint]),
            ),
          },
        }),
    },
  };
}

interface Translated {
  readonly body?: Document;
  readonly host?: Document;
}

type Translations = {
  readonly [Name in keyof ContainerSpec]-?: (
    value: NonNullable<ContainerSpec[Name]>,
    apiVersion: string,
  ) => Translated;
};

/** `containerPlan` merges it with what the system adds. */
const merged = (): Translated => ({});

const FIELDS: Translations = {
  Image: merged,
  Labels: merged,
  Command: (Entrypoint) => (Entrypoint.length > 0 ? { body: { Entrypoint } } : {}),
  Args: (Cmd) => (Cmd.length > 0 ? { body: { Cmd } } : {}),
  Hostname: (Hostname) => ({ body: { Hostname } }),
  Env: merged,
  Dir: (WorkingDir) => ({ body: { WorkingDir } }),
  User: (User) => ({ body: { User } }),
  Groups: (GroupAdd) => ({ host: { GroupAdd } }),
  Privileges: (privileges) => ({ host: { SecurityOpt: securityOptions(privileges) } }),
  Init: (Init) => ({ host: { Init } }),
  StopSignal: (StopSignal) => ({ body: { StopSignal } }),
  TTY: (Tty) => ({ body: { Tty } }),
  OpenStdin: (OpenStdin) => ({ body: { OpenStdin } }),
  ReadOnly: (ReadonlyRootfs) => ({ host: { ReadonlyRootfs } }),
  Mounts: (mounts, apiVersion) => ({
    host: { Mounts: mounts.map((mount, index) => engineMount(mount, index, apiVersion)) },
  }),
  StopGracePeriod: (period) => ({ body: { StopTimeout: Math.ceil(period / 1e9) } }),
  // An older engine ignores StartInterval, and the manager warns of that.
  Healthcheck: (Healthcheck) => ({ body: { Healthcheck } }),
  Hosts: (hosts) => ({ host: { ExtraHosts: hosts.flatMap(extraHosts) } }),
  DNSConfig: ({ Nameservers, Search, Options }) => ({
    host: { Dns: Nameservers, DnsSearch: Search, DnsOptions: Options },
  }),
  Secrets: merged,
  Configs: merged,
  Isolation: (Isolation) => ({ host: { Isolation } }),
  Sysctls: (Sysctls) => ({ host: { Sysctls } }),
  CapabilityAdd: (CapAdd) => ({ host: { CapAdd } }),
  CapabilityDrop: (CapDrop) => ({ host: { CapDrop } }),
  Ulimits: (Ulimits) => ({ host: { Ulimits } }),
  OomScoreAdj: (OomScoreAdj) => ({ host: { OomScoreAdj } }),
  FromLabels: merged,
};

function translate(spec: ContainerSpec, apiVersion: string): Required<Translated> {
  const all = Object.entries(spec).flatMap(([name, value]) => {
    // From a newer client.
    const field = FIELDS[name as keyof ContainerSpec] as
      | ((value: unknown, apiVersion: string) => Translated)
      | undefined;
    return field === undefined || value === undefined ? [] : [field(value, apiVersion)];
  });
  return {
    body: Object.assign({}, ...all.map(({ body }) => body)),
    host: Object.assign({}, ...all.map(({ host }) => host)),
  };
}

export function taskTemplate({ task, spec }: RunnableTask): TaskSpec {
  return task.ownSpec ?? spec.TaskTemplate ?? {};
}

/** Uses the node's networks, or else the engine networks in the spec. */
function joinedNetworks(runnable: RunnableTask): readonly JoinedNetwork[] {
  const { networking, spec, nodeLocalNetworks = [] } = runnable;
  const wanted = taskTemplate(runnable).Networks ?? spec.Networks ?? [];
  const made = nodeLocalNetworks.map((network) => ({
    network: engineNameOf(network),
    endpoint: { DriverOpts: wanted.find(({ Target }) => Target === network.id)?.DriverOpts },
  }));
  if (networking !== undefined && networking.networks.length > 0) {
    const placed = networking.networks.map((one) => ({
      network: one.engineNetwork,
      endpoint: {
        IPAMConfig: { IPv4Address: one.ipv4, IPv6Address: one.ipv6 },
        MacAddress: one.macAddress || undefined,
        // Docker forwards a query for a link whose container is missing, and none can be called _.
        Links: one.hiddenNames?.map((name) => `_:${name}`),
      },
    }));
    return [...placed, ...made];
  }
  const named = wanted
    .filter(({ Target }) => !isNodeLocal(Target ?? ""))
    .map(({ Target, Aliases, DriverOpts }) => ({
      network: Target ?? "default",
      // The engine refuses aliases on its default bridge. Swarm drops them.
      endpoint: { Aliases: PREDEFINED.includes(Target ?? "") ? undefined : Aliases, DriverOpts },
    }));
  const own =
    networking === undefined ? named : named.filter(({ network }) => PREDEFINED.includes(network));
  return [...own, ...made];
}

export function engineNameOf({ id, spec }: NodeLocalNetwork): string {
  return nodeLocalEngineName({ id, name: spec.Name ?? id });
}

/** The system's labels win. */
function containerLabels(task: Task, spec: ContainerSpec): Labels {
  return {
    ...spec.Labels,
    "com.docker.swarm.task": "",
    "com.docker.swarm.task.id": task.id,
    "com.docker.swarm.task.name": taskName(task),
    [NODE_LABEL]: task.nodeId,
    "com.docker.swarm.service.id": task.serviceId,
    "com.docker.swarm.service.name": task.serviceName,
    [TASK_LABEL]: task.id,
  };
}

/** `DOCKER_RESOURCE_GPU=uuid1,uuid2` for named resources, a count for others. */
export function genericResourceEnv(task: Task): readonly string[] {
  const values = new Map<string, string[]>();
  for (const { kind, value, count } of task.assignedGeneric) {
    const key = kind.toUpperCase();
    values.set(key, [...(values.get(key) ?? []), value ?? String(count)]);
  }
  return [...values].map(([key, list]) => `DOCKER_RESOURCE_${key}=${list.join(",")}`);
}

/** An older engine would ignore the option without a word. */
function requireApi(option: string, since: string, apiVersion: string): void {
  if (speaks(apiVersion, since)) return;
  throw new TaskRejected(
    `${option} needs an engine with API ${since}; this one speaks ${apiVersion}`,
  );
}

function hostConfig(
  runnable: RunnableTask,
  { Mounts: mounts, Dns: dns }: Document,
  ports: readonly BoundPort[],
  context: ContainerContext,
): Document {
  const template = taskTemplate(runnable);
  const logDriver = context.logDriver ?? template.LogDriver;
  const nameServers = runnable.networking?.nameServers ?? [];
  const own = (mounts as readonly object[] | undefined) ?? [];
  const all = withFileMounts(own, context.files, context.labelsFiles === true);
  return {
    PortBindings: portBindings(ports),
    ...(context.isPodman ? withNoCopyBinds(all) : all),
    ...resources(template.Resources ?? {}),
    Dns: nameServers.length > 0 ? nameServers : dns,
    // Without a name, the options are for the engine's default driver.
    LogConfig: logDriver && { Type: logDriver.Name ?? "", Config: logDriver.Options ?? {} },
    // Swarm replaces failed tasks. If the engine restarted them too, they would run twice.
    RestartPolicy: { Name: "no" },
  };
}

/**
 * Podman ignores a mount's `NoCopy`, so a reader could fill an empty volume from its image. It
 * heeds the option in `Binds`, which can name no driver, no subpath and no path with a colon.
 */
function withNoCopyBinds({ Mounts, Binds = [] }: FileMounts): FileMounts {
  const bindOf = ({ Type, Source, Target = "", ReadOnly, VolumeOptions = {} }: Mount): string => {
    const isReader = Type === "volume" && Source && ReadOnly && VolumeOptions.NoCopy;
    const { Name, Options = {} } = VolumeOptions.DriverConfig ?? {};
    const isPlain = (Name || "local") === "local" && Object.keys(Options).length === 0;
    const fits = isPlain && !VolumeOptions.Subpath && !`${Source}${Target}`.includes(":");
    return isReader && fits ? `${Source}:${Target}:ro,nocopy` : "";
  };
  const binds = [...Binds, ...Mounts.map(bindOf).filter(Boolean)];
  return {
    Mounts: Mounts.filter((one) => !bindOf(one)),
    ...(binds.length > 0 && { Binds: binds }),
  };
}

function resources(wanted: ResourceRequirements): object {
  const { Limits, Reservations, SwapBytes, MemorySwappiness } = wanted;
  const memory = Limits?.MemoryBytes;
  // The engine refuses swap without a limit, which an earlier release may have stored.
  const swap = memory ? (SwapBytes ?? undefined) : undefined;
  return {
    NanoCpus: Limits?.NanoCPUs,
    Memory: memory,
    MemoryReservation: softLimit(Reservations?.MemoryBytes ?? 0, memory ?? 0),
    PidsLimit: Limits?.Pids !== undefined && Limits.Pids > 0 ? Limits.Pids : undefined,
    // The engine expects the sum of memory and swap; -1 is unlimited.
    MemorySwap: swap === undefined || swap < 0 ? swap : (memory ?? 0) + swap,
    MemorySwappiness:
      typeof MemorySwappiness === "number" && MemorySwappiness >= 0 ? MemorySwappiness : undefined,
  };
}

/** Swarm uses a reservation only to place the task, so one that the engine refuses is left out. */
function softLimit(reservedBytes: number, limitBytes: number): number | undefined {
  const isWithinLimit = limitBytes === 0 || reservedBytes <= limitBytes;
  return reservedBytes >= MIN_SOFT_LIMIT_BYTES && isWithinLimit ? reservedBytes : undefined;
}

/** Swarm ignores what follows the first name, so an alias that the engine refuses is left out. */
function extraHosts(line: string): readonly string[] {
  const [address, ...names] = line.replace(/\s#.*/, "").trim().split(/\s+/);
  return names
    .filter((name, index) => index === 0 || !name.includes(":"))
    .map((name) => `${name}:${address}`);
}

function engineMount(mount: Mount, index: number, apiVersion: string): object {
  const field = `ContainerSpec.Mounts[${index}]`;
  const type = mount.Type ?? DEFAULTS.mount.Type;
  if (type === "npipe") {
    throw new TaskRejected(`${field}.Type: "npipe" is for Windows; expected bind, volume or tmpfs`);
  }
  if (type === "cluster") {
    throw new TaskRejected(`${field}.Type: "cluster" is not published on this node`);
  }
  const subpath = mount.VolumeOptions?.Subpath;
  if (subpath !== undefined) {
    requireApi(`${field}.VolumeOptions.Subpath: "${subpath}"`, SUBPATH_SINCE, apiVersion);
  }
  if ((mount.TmpfsOptions?.Options ?? []).length > 0) {
    requireApi(`${field}.TmpfsOptions.Options:`, TMPFS_OPTIONS_SINCE, apiVersion);
  }
  // ReadOnlyNonRecursive asks for what an older engine does anyway.
  if (mount.BindOptions?.ReadOnlyForceRecursive === true) {
    const option = `${field}.BindOptions.ReadOnlyForceRecursive:`;
    requireApi(option, RECURSIVE_READ_ONLY_SINCE, apiVersion);
  }
  // Swarm drops these options. The engine refuses them on a mount of another type.
  const { ImageOptions, ClusterOptions: _, ...known } = mount;
  return { ...known, Type: type, ...(type === "image" && { ImageOptions }) };
}

function portKey(port: Port): string {
  return `${port.targetPort}/${port.protocol}`;
}

function portBindings(ports: readonly BoundPort[]): Record<string, Document[]> {
  const bindings: Record<string, Document[]> = {};
  for (const port of ports) {
    const list = bindings[portKey(port)] ?? [];
    // Empty: the engine chooses a free port.
    const HostPort = port.publishedPort === 0 ? "" : String(port.publishedPort);
    list.push({ HostPort, ...(port.address !== undefined && { HostIp: port.address }) });
    bindings[portKey(port)] = list;
  }
  return bindings;
}
