/**
 * Lists what `skep.api=read` and `skep.api=monitor` show of the cluster's objects. A field that is
 * not listed is hidden, so a new field stays hidden until somebody adds it here.
 *
 * INVARIANT: no free text is listed. The messages of tasks, updates and nodes may quote arguments,
 * variables and the output of health checks.
 */

import { LABELS } from "../../domain/gen/labels.ts";
import { HOOK_LABEL_NAMES } from "../../domain/labels/service-labels.ts";

/** These labels stand for hidden fields: commands, variables, mounts and devices. */
export const HIDDEN_LABELS: readonly string[] = [
  ...Object.values(HOOK_LABEL_NAMES),
  ...[LABELS.paths, LABELS.copiedFolders, LABELS.engineOptions, LABELS.device].map(
    ({ name }) => name,
  ),
];

/** `true` keeps a value that has no fields of its own to choose from: a scalar, or labels. */
export interface Fields {
  readonly [name: string]: true | Fields;
}

export const all = (...names: readonly string[]): Fields =>
  Object.fromEntries(names.map((name) => [name, true]));

const META: Fields = { ...all("ID", "CreatedAt", "UpdatedAt"), Version: all("Index") };
const PORT = all("Name", "Protocol", "TargetPort", "PublishedPort", "PublishMode");
const ENDPOINT_SPEC: Fields = { Mode: true, Ports: PORT };
const ATTACHMENT = all("Target", "Aliases");
const AMOUNTS = all("NanoCPUs", "MemoryBytes");

const TASK_SPEC: Fields = {
  ContainerSpec: all("Image", "Labels", "Hostname"),
  Resources: { Limits: AMOUNTS, Reservations: AMOUNTS },
  Placement: all("MaxReplicas"),
  Networks: ATTACHMENT,
  Runtime: true,
};

export const SERVICE_FIELDS: Fields = {
  ...META,
  Spec: {
    ...all("Name", "Labels"),
    TaskTemplate: TASK_SPEC,
    Mode: {
      Replicated: all("Replicas"),
      Global: {},
      ReplicatedJob: all("MaxConcurrent", "TotalCompletions"),
      GlobalJob: {},
    },
    Networks: ATTACHMENT,
    EndpointSpec: ENDPOINT_SPEC,
  },
  Endpoint: { Spec: ENDPOINT_SPEC, Ports: PORT, VirtualIPs: all("NetworkID", "Addr") },
  UpdateStatus: all("State", "StartedAt", "CompletedAt"),
  ServiceStatus: all("RunningTasks", "DesiredTasks", "CompletedTasks"),
  JobStatus: { JobIteration: all("Index"), LastExecution: true },
};

export const TASK_FIELDS: Fields = {
  ...META,
  ...all("Labels", "ServiceID", "Slot", "NodeID", "DesiredState"),
  Spec: TASK_SPEC,
  Status: {
    ...all("Timestamp", "State"),
    ContainerStatus: all("ContainerID", "ExitCode"),
    PortStatus: { Ports: PORT },
  },
  NetworksAttachments: {
    Network: {
      ...META,
      Spec: {
        ...all("Name", "Labels", "Scope", "IPv6Enabled", "Internal", "Attachable", "Ingress"),
        DriverConfiguration: all("Name"),
      },
      DriverState: all("Name"),
      IPAMOptions: { Driver: all("Name"), Configs: all("Subnet", "Range", "Gateway") },
    },
    Addresses: true,
  },
  JobIteration: all("Index"),
};

export const NODE_FIELDS: Fields = {
  ...META,
  Spec: all("Name", "Labels", "Role", "Availability"),
  Description: {
    Hostname: true,
    Platform: all("Architecture", "OS"),
    Resources: AMOUNTS,
    Engine: all("EngineVersion", "Labels"),
  },
  Status: all("State", "Addr"),
  ManagerStatus: all("Leader", "Reachability", "Addr"),
};

export const NETWORK_FIELDS: Fields = {
  ...all("Id", "Name", "Labels", "Created", "Scope", "Driver", "EnableIPv4", "EnableIPv6"),
  ...all("Internal", "Attachable", "Ingress", "ConfigOnly"),
  IPAM: { Driver: true, Config: all("Subnet", "IPRange", "Gateway") },
};

const changes = (...names: readonly string[]): Fields =>
  all(...names.flatMap((name) => [`${name}.old`, `${name}.new`]));

/** The attributes of events, by their type. Events of other types are hidden. */
export const EVENT_FIELDS: ReadonlyMap<string, Fields> = new Map([
  ["service", { name: true, ...changes("image", "replicas", "updatestate") }],
  ["node", { name: true, ...changes("availability", "role", "state") }],
  ["network", all("name")],
]);

/** Copies the listed fields of an object, or of each object of a list. */
export function keepFields(value: unknown, fields: Fields): unknown {
  if (Array.isArray(value)) return value.map((item) => keepFields(item, fields));
  if (typeof value !== "object" || value === null) return undefined;
  const kept: Record<string, unknown> = {};
  for (const [name, inner] of Object.entries(value)) {
    const wanted = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (wanted === undefined) continue;
    if (wanted !== true) kept[name] = keepFields(inner, wanted);
    else kept[name] = name === "Labels" && inner ? shownLabels(inner) : inner;
  }
  return kept;
}

export function shownLabels(labels: object): object {
  return Object.fromEntries(
    Object.entries(labels).filter(([name]) => !HIDDEN_LABELS.includes(name)),
  );
}
