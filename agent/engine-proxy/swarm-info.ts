/** Renders GET /info: its swarm part, and the rest for a node without an engine. */
import type { LocalNodeStatus } from "../membership/lifecycle.ts";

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
