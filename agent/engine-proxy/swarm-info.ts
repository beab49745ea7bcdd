/** Renders the swarm part of GET /info, and the refusals of nodes that are no managers. */
import { ClusterError } from "../../shared/errors.ts";
import { SWARM_TEXTS } from "../../shared/swarm-errors.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";

export function refusalOfSwarmRoute(status: LocalNodeStatus): ClusterError | undefined {
  if (status.controlAvailable) return undefined;
  return new ClusterError("UNAVAILABLE", refusalText(status));
}

function refusalText(status: LocalNodeStatus): string {
  switch (status.state) {
    case "inactive":
      return SWARM_TEXTS.notActive;
    case "locked":
      return SWARM_TEXTS.locked;
    case "pending":
      return SWARM_TEXTS.joining;
    case "error":
      return SWARM_TEXTS.broken;
    case "active":
      if (status.isManager && status.error !== "") {
        return `This node's manager is not running: ${status.error}`;
      }
      // A manager that is still starting.
      return status.isManager ? SWARM_TEXTS.joining : SWARM_TEXTS.notManager;
  }
}

/** @param cluster the local manager's Nodes, Managers, Cluster and Warnings */
export function renderSwarmInfo(status: LocalNodeStatus, cluster: object | undefined): object {
  const managers = status.remoteManagers.map(({ nodeId, addr }) => ({
    NodeID: nodeId,
    Addr: addr,
  }));
  return {
    NodeID: status.nodeId,
    NodeAddr: status.nodeAddr,
    LocalNodeState: status.state,
    ControlAvailable: status.controlAvailable,
    Error: status.error,
    RemoteManagers: managers.length === 0 ? null : managers,
    ...cluster,
  };
}

export interface HostInfo {
  readonly hostname: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly kernel: string;
  readonly operatingSystem: string;
  readonly architecture: string;
  readonly dataRoot: string;
  readonly warnings: readonly string[];
}

/** GET /info without an engine. */
export function hostInfo(host: HostInfo, version: string, nodeId: string): Record<string, unknown> {
  return {
    ID: nodeId,
    Name: host.hostname,
    ServerVersion: version,
    Containers: 0,
    ContainersRunning: 0,
    ContainersPaused: 0,
    ContainersStopped: 0,
    Images: 0,
    Driver: "",
    DriverStatus: [],
    Plugins: { Volume: [], Network: [], Authorization: null, Log: [] },
    MemoryLimit: true,
    SwapLimit: true,
    CpuCfsPeriod: true,
    CpuCfsQuota: true,
    CPUShares: true,
    CPUSet: true,
    PidsLimit: true,
    IPv4Forwarding: true,
    Debug: false,
    NEventsListener: 0,
    KernelVersion: host.kernel,
    OperatingSystem: host.operatingSystem,
    OSType: "linux",
    Architecture: host.architecture,
    NCPU: host.cpus,
    MemTotal: host.memoryBytes,
    IndexServerAddress: "",
    RegistryConfig: null,
    GenericResources: null,
    DockerRootDir: host.dataRoot,
    HttpProxy: "",
    HttpsProxy: "",
    NoProxy: "",
    Labels: [],
    ExperimentalBuild: false,
    Runtimes: {},
    DefaultRuntime: "process",
    LiveRestoreEnabled: false,
    Isolation: "",
    InitBinary: "",
    SecurityOptions: [],
    Warnings: host.warnings.length > 0 ? host.warnings : null,
  };
}
