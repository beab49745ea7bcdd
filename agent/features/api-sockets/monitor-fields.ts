/**
 * Lists what `skep.api=monitor` shows of the engine's objects. Variables, commands, drivers' options
 * and the output of health checks are left out, because they hold passwords and tokens.
 */
import {
  all,
  EVENT_FIELDS,
  type Fields,
  keepFields,
  shownLabels,
} from "../../../shared/features/api-sockets/allowed-fields.ts";

const MOUNT = all("Type", "Name", "Source", "Destination", "Driver", "Mode", "RW", "Propagation");
const HEALTH = all("Status", "FailingStreak");
const NETWORK_SETTINGS: Fields = {
  ...all("Ports", "Networks", "SandboxID", "SandboxKey", "Gateway", "MacAddress"),
  ...all("IPAddress", "IPPrefixLen", "GlobalIPv6Address", "GlobalIPv6PrefixLen"),
};

export const LISTED_CONTAINER_FIELDS: Fields = {
  ...all("Id", "Names", "Image", "ImageID", "Created", "Ports", "Labels", "State", "Status"),
  ...all("SizeRw", "SizeRootFs"),
  Health: HEALTH,
  HostConfig: all("NetworkMode"),
  NetworkSettings: NETWORK_SETTINGS,
  Mounts: MOUNT,
};

const CONTAINER_FIELDS: Fields = {
  ...all("Id", "Name", "Image", "Created", "RestartCount", "Platform", "SizeRw", "SizeRootFs"),
  ...all("Driver", "GraphDriver", "Storage", "LogPath"),
  State: {
    ...all("Status", "Running", "Paused", "Restarting", "OOMKilled", "Dead", "Pid", "ExitCode"),
    ...all("StartedAt", "FinishedAt"),
    Health: HEALTH,
  },
  Config: {
    ...all("Hostname", "Domainname", "User", "Image", "Labels", "ExposedPorts", "WorkingDir"),
    ...all("Tty", "OpenStdin"),
  },
  HostConfig: {
    ...all("NetworkMode", "PortBindings", "RestartPolicy", "Privileged", "CgroupParent"),
    ...all("Memory", "MemoryReservation", "MemorySwap", "PidsLimit"),
    ...all("NanoCpus", "CpuShares", "CpuPeriod", "CpuQuota", "CpusetCpus"),
    LogConfig: all("Type"),
  },
  NetworkSettings: NETWORK_SETTINGS,
  Mounts: MOUNT,
};

export const IMAGE_FIELDS: Fields = {
  ...all("Id", "ParentId", "RepoTags", "RepoDigests", "Created", "Labels", "Containers"),
  ...all("Size", "SharedSize", "VirtualSize", "Architecture", "Variant", "Os"),
  Config: all("Labels", "ExposedPorts"),
};

export const VOLUME_FIELDS: Fields = {
  ...all("Name", "Driver", "Mountpoint", "CreatedAt", "Labels", "Scope", "UsageData"),
};

export const CONFIG_FIELDS: Fields = {
  ...all("ID", "CreatedAt", "UpdatedAt", "Version"),
  Spec: all("Name", "Labels"),
};

/** nginx-proxy and its companion read these variables where other proxies read labels. */
const PROXY_VARIABLES: ReadonlySet<string> = new Set([
  ...["VIRTUAL_HOST", "VIRTUAL_HOST_MULTIPORTS", "VIRTUAL_PORT", "VIRTUAL_PROTO", "VIRTUAL_PATH"],
  ...["VIRTUAL_DEST", "VIRTUAL_ROOT", "NETWORK_ACCESS", "SERVER_TOKENS", "CERT_NAME", "HSTS"],
  ...["HTTPS_METHOD", "SSL_POLICY", "HTTP_PORT", "HTTPS_PORT", "LETSENCRYPT_HOST"],
  ...["EXTERNAL_HTTP_PORT", "EXTERNAL_HTTPS_PORT", "ENABLE_HTTP_ON_MISSING_CERT"],
  ...["ACME_HTTP_CHALLENGE_LOCATION", "ACME_HOST"],
]);

export function shownContainer(container: unknown): unknown {
  const variables: readonly string[] = Object(container).Config?.Env ?? [];
  const Env = variables.filter((one) => PROXY_VARIABLES.has(one.split("=")[0] ?? ""));
  const shown = Object(keepFields(container, CONTAINER_FIELDS));
  return { ...shown, Config: { ...shown.Config, Env } };
}

/** A proxy's URL may have a password, and the cluster's spec has the options of drivers. */
export function shownInfo(info: unknown): unknown {
  const { HttpProxy: _http, HttpsProxy: _https, Swarm, ...others } = Object(info);
  const { Cluster, ...node } = Object(Swarm);
  return { ...others, Swarm: { ...node, Cluster: keepFields(Cluster, all("ID")) } };
}

/** The engine puts an exec's command into the action, as in `exec_start: psql …`. */
function withoutCommand(action: string | undefined): string | undefined {
  return action?.replace(/^(exec_\w+):.*/s, "$1");
}

export function shownEvent(event: unknown): unknown {
  const { Type, Action, status, Actor, scope } = Object(event);
  const attributes = Object(Actor).Attributes ?? {};
  const Attributes =
    scope === "swarm"
      ? keepFields(attributes, EVENT_FIELDS.get(Type) ?? all("name"))
      : shownLabels(attributes);
  return {
    ...Object(event),
    Action: withoutCommand(Action),
    status: withoutCommand(status),
    Actor: { ...Actor, Attributes },
  };
}
