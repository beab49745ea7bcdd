/**
 * The agent's interface to the node's networks. Implementations: KernelNetwork (bridges, VXLAN and
 * nftables beside a container engine), HostNetwork (tasks are processes on the host's network),
 * NoNetwork (fake runtime, no root).
 */
import type { NodeDescription } from "../../shared/domain/objects.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { ContainerNetworking, RunnableTask } from "../runtime/runtime.ts";
import type { Dial } from "../sockets/dial/dial-driver.ts";
import type { Beside } from "./beside.ts";
import type { NetworkChange } from "./model.ts";
import type { LeftOut } from "./parse-rows.ts";

export interface NetworkDiagnosis {
  /** Why there are no networks. */
  readonly lacking?: string;
  /** Why the managers' last state is not in force. */
  readonly failing?: string;
  /** Parts of it that failed, such as one network. */
  readonly failed?: readonly LeftOut[];
  /** Rows of it that this node can't use. */
  readonly leftOut?: readonly LeftOut[];
  /** Running containers whose namespaces this agent has programmed. */
  readonly containers?: readonly TaskProcess[];
  readonly closedPorts?: readonly { readonly port: string; readonly reason: string }[];
  readonly encryption?: EncryptionStatus;
}

export interface TaskProcess {
  readonly taskId: TaskId;
  readonly pid: number;
  /** The MTUs of the container's devices, by their addresses. */
  readonly mtus: ReadonlyMap<string, number>;
}

export interface EncryptionStatus {
  /** Why this machine can't encrypt; empty if it can. */
  readonly lacking: string;
  /** Why the tunnels are not in force, else empty. */
  readonly failing: string;
  readonly kind: string;
  readonly device: string;
  readonly namespace: string;
  /** UDP; both are in use during a key rotation. */
  readonly ports: readonly number[];
}

export type NetworkDescription = Pick<
  NodeDescription,
  | "networkHost"
  | "networkHostSecret"
  | "wireguardPublicKey"
  | "wireguardPort"
  | "wireguardNextPublicKey"
  | "wireguardNextPort"
>;

export interface NodeNetwork {
  describe(): NetworkDescription;
  /**
   * Applies a change of the model. Resolves when the kernel matches this or a later state; the
   * managers then get the version. Calls may overlap. Retries failures, and rejects only when
   * closed.
   */
  apply(change: NetworkChange): Promise<void>;
  /**
   * Returns where to connect a task's container, once its networks are in force. Rejects with
   * TaskRejected if that can never be. Works after an agent's restart, even without managers.
   */
  attach(
    task: Pick<RunnableTask, "task" | "spec">,
    signal: AbortSignal,
  ): Promise<ContainerNetworking>;
  /** Resolves when the engine's networks and the devices that somebody removed are there again. */
  repair?(signal: AbortSignal): Promise<void>;
  /** Tells the capabilities of the container's other networks. */
  beside?(taskId: TaskId, beside: Beside): void;
  /**
   * Programs the container's namespace before the task is RUNNING, and after an agent's restart.
   * Idempotent.
   */
  started(taskId: TaskId, pid: number, signal: AbortSignal): Promise<void>;
  /**
   * Called before the stop signal. Resolves when no node sends new connections to the task, or
   * after a timeout. A site's task also waits for the edges' open requests.
   */
  withdraw(taskId: TaskId, signal: AbortSignal, isSite?: boolean): Promise<void>;
  /** Connects to a task. Without it, the agent's own network namespace has the routes. */
  readonly dial?: Dial | undefined;
  /** Idempotent. */
  release(taskId: TaskId): Promise<void>;
  /** Called when the node leaves its cluster. */
  removeAll(signal: AbortSignal): Promise<void>;
  /** The node's address has changed, is gone, or is back. */
  readdress?(): void;
  diagnose?(): NetworkDiagnosis;
  /** Called when the agent ends; tasks and their networks stay. */
  close(): Promise<void>;
}
