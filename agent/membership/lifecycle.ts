/** This node's membership in a cluster, as skepd's other parts see it. */

import type { FailingLoop } from "../../shared/domain/nodes/failing-loop.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import type { HandedStreams } from "../../shared/node/direct-streams/handed-streams.ts";
import type { Progress } from "../../shared/node/patient-clock.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";

export interface ManagerAddr {
  readonly nodeId: NodeId;
  /** The address has the form host:port. */
  readonly addr: string;
}

export interface LocalNodeStatus {
  readonly state: "inactive" | "pending" | "active" | "error" | "locked";
  readonly nodeId: string;
  readonly clusterId: string;
  /** The address has no port. */
  readonly nodeAddr: string;
  /** True if the local manager answers on `apiSocket`. */
  readonly controlAvailable: boolean;
  /** True if the node has a manager's certificate, even if the manager process is down. */
  readonly isManager: boolean;
  readonly error: string;
  readonly remoteManagers: readonly ManagerAddr[];
  readonly certificateExpiresMs: number | undefined;
  /** While an address of this node is gone, this text says what to do. */
  readonly addressProblem?: string;
}

/** Returns the value of /_ping's `Swarm` header. */
export function swarmHeader(status: LocalNodeStatus): string {
  if (status.state !== "active") return status.state;
  return status.controlAvailable ? "active/manager" : "active/worker";
}

export interface AddressRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
}

/** With their ports. */
export type PresentAddresses = Pick<AddressRequest, "listenAddr" | "advertiseAddr">;

export interface InitRequest extends AddressRequest {
  readonly dataPathPort: number;
  readonly forceNewCluster: boolean;
  readonly spec: SwarmSpec;
  readonly autoLockManagers: boolean;
  readonly availability: string;
  readonly defaultAddrPool: readonly string[];
  readonly subnetSize: number;
}

export interface SwarmJoinRequest extends AddressRequest {
  readonly remoteAddrs: readonly string[];
  readonly joinToken: string;
  readonly availability: string;
}

export interface RestoreRequest extends AddressRequest {
  /** For `skep recover`: no task starts before its volumes are back. */
  readonly isRecovery?: boolean;
}

/** An empty field leaves the node's present setting as it is. */
export interface ReconnectRequest extends AddressRequest {
  readonly remoteAddrs: readonly string[];
}

export interface NodeLife {
  status(): LocalNodeStatus;
  onChange(listener: (status: LocalNodeStatus) => void): { close(): void };
  /** Tells from now on whether the local manager's start advances. */
  watchManager(): Progress;
  readonly apiSocket: string;
  /** The streams to other nodes that the local manager hands over. */
  readonly handed: HandedStreams;
  init(request: InitRequest): Promise<NodeId>;
  /** Makes this node the only manager of the cluster in the backup. */
  restore(request: RestoreRequest, bytes: AsyncIterable<Uint8Array>): Promise<NodeId>;
  /**
   * Rejects after 20 s without progress, but continues in the background, as Swarm does. A node
   * returns as the same node if its certificate has expired, or its manager has stopped for a new
   * cluster.
   */
  join(request: SwarmJoinRequest): Promise<void>;
  /** Changes this node's addresses, or where it looks for managers. Its tasks go on. */
  reconnect(request: ReconnectRequest): Promise<void>;
  /** Starts the manager again that has stopped for a new cluster. */
  resumeManager(): Promise<void>;
  /** Undefined outside a cluster. */
  addresses(): PresentAddresses | undefined;
  /** Throws if a restore could not use these addresses. Changes nothing. */
  checkRestore(request: AddressRequest): Promise<void>;
  /** @param keepsBackups leaves a manager's local backups, so that one can be restored next */
  leave(force: boolean, keepsBackups?: boolean): Promise<void>;
  /** @param key has the form `SWMKEY-1-…` */
  unlock(key: string): Promise<void>;
}

export interface ClusterUpdate {
  readonly managers: readonly ManagerAddr[];
  readonly rootCaPem: string;
  readonly desiredRole: "worker" | "manager";
  readonly renewCertificate: boolean;
}

/** What the agent's session and tasks know about this node. */
export interface JoinedNode {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  /** The identity always holds the newest certificate. */
  readonly identity: TlsIdentity;
  /** The address has no port. If it is empty, the managers use the address that they see. */
  readonly nodeAddr: string;
  /** True while no device has `nodeAddr`, though one had it. */
  readonly isAddressGone?: boolean;
  /** The node polls its addresses, except while the caller reports the changes of its devices. */
  monitorDevices?(): DeviceMonitor;
  /** Why this node's manager can't write a local backup. */
  backupError?(): string | undefined;
  failingManagerLoops?(): readonly FailingLoop[] | undefined;
  managers(): readonly ManagerAddr[];
  /** The session calls this for every Welcome, ClusterView and Redirect. */
  learn(update: Partial<ClusterUpdate>): void;
  /** The session calls this if the managers have removed this node. */
  refused(reason: string): void;
}

/**
 * Why the agent stops. Only "leave" removes the containers. After a "restart" the tasks
 * continue; after a "shutdown" they end with the machine.
 */
export type StopReason = "leave" | "restart" | "shutdown" | "fallen-out";

/** What the agent knows about this node, beyond what its session needs. */
export interface NodeInCluster extends JoinedNode {
  /** The address has the form host:port. */
  readonly listenAddr: string;
  /** While an address of this node is gone, this text says what to do. Else it is empty. */
  readonly addressProblem: string;
}

/** The networks, tasks, session and capabilities of a node in a cluster. */
export interface RunningAgent {
  /** Resolves when the agent's first session has begun. */
  readonly welcomed: Promise<void>;
  isConnected?(): boolean;
  /** Called when the node's addresses have changed, or those of its managers. */
  readdress(): void;
  /** Called before `stop` when the machine shuts down. */
  stopTasks?(): Promise<void>;
  stop(why: StopReason): Promise<void>;
}

export type StartAgent = (membership: NodeInCluster) => Promise<RunningAgent> | RunningAgent;

export interface DeviceMonitor {
  /** A device or an address of this machine may have changed. */
  changed(): void;
  close(): void;
}
