/**
 * A capability is what a node in a cluster does beyond its core, such as serving names. Each has a
 * folder of its own and a line in ../daemon/capabilities.ts.
 */

import type { Finding } from "../../shared/domain/api/node-reports.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { MetricFamily } from "../../shared/util/metrics.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { JoinedNode, StopReason } from "../membership/lifecycle.ts";
import type { Beside } from "../network/beside.ts";
import type { KernelAccess } from "../network/choose-network-driver.ts";
import type { DoctorFacts } from "../network/doctor/findings.ts";
import type { NetworkChange, NetworkModel } from "../network/model.ts";
import type { NodeNetwork } from "../network/network.ts";
import type { ContainerNetworking, RunnableTask, Runtime } from "../runtime/runtime.ts";
import type { AgentSession } from "../session/agent-session-loop.ts";
import type { TaskStreamClient } from "../session/task-streams.ts";
import type { TaskHooks } from "../task/task-hooks.ts";
import type { TaskWorker } from "../task/worker-loop.ts";

export interface Capability<Running extends RunningCapability = RunningCapability> {
  /** Names the capability in the log, as `part`. */
  readonly name: string;
  /**
   * Called each time the node enters its cluster, before the node has restored any network or task.
   * Returns undefined if the capability does not apply to this node. An error keeps the node from
   * starting, so a capability that the node can do without reports its trouble in `diagnose`.
   */
  start(node: CapabilityNode): Running | undefined | Promise<Running | undefined>;
}

/** What the node's core offers to a capability. */
export interface CapabilityNode {
  readonly config: SkepdConfig;
  readonly hostname: string;
  readonly membership: JoinedNode;
  readonly runtime: Runtime;
  /** The managers' latest state of this node's networks. */
  readonly model: NetworkModel;
  readonly network: NodeNetwork;
  /** Undefined unless the node has overlay networks in its kernel. */
  readonly kernel: KernelAccess | undefined;
  /**
   * Delays the stop signal of a leaving task, on whichever node it runs, until the returned release
   * is called or 30 s have passed. Call it before the `apply` ends in which the task's member stops
   * being ready. Other acknowledgements don't wait for the release.
   */
  readonly holdStop: (taskId: TaskId) => () => void;
  readonly worker: Pick<
    TaskWorker,
    | "running"
    | "described"
    | "withSpec"
    | "known"
    | "withContainers"
    | "statuses"
    | "onStatus"
    | "unknownTasks"
    | "mountsOf"
    | "pidOf"
    | "lastSeenOf"
  >;
  readonly session: Pick<
    AgentSession,
    | "askLeader"
    | "connected"
    | "leaderAddr"
    | "advertisedLeaderAddr"
    | "keepsAnonymousVolumes"
    | "onConnected"
    | "reportWritten"
    | "sendUsage"
    | "topics"
  >;
  readonly streams: Pick<TaskStreamClient, "toImages" | "toTransfer" | "reaches">;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Aborts before the first capability's `stop`. */
  readonly signal: AbortSignal;
}

/** A capability implements only the members that it needs. */
export interface RunningCapability {
  /**
   * Does the capability's lasting work until the node's signal aborts. Called when the node has
   * restored its networks and tasks from disk.
   */
  run?(): Promise<void>;
  /** Called when the model has a change that the kernel does not have yet. */
  beforeApply?(change: NetworkChange): void;
  /**
   * Called when the kernel has the change. The managers get their acknowledgement when this has
   * finished. Calls may overlap, and the model may already have later changes.
   */
  apply?(change: NetworkChange): void | Promise<void>;
  readonly containers?: Partial<ContainerHooks>;
  readonly tasks?: Partial<TaskHooks>;
  /** Returns the capability's lines of `skep network doctor`, given the doctor's measurements. */
  diagnose?(facts: DoctorFacts): readonly Finding[] | Promise<readonly Finding[]>;
  /** Returns the capability's part of /metrics. */
  metrics?(): readonly MetricFamily[];
  /**
   * Called first when the node stops, while its session and its tasks still work. The node waits
   * for it, so it must end within 20 s.
   */
  prepareStop?(why: StopReason): void | Promise<void>;
  /**
   * Unless the reason is "leave", the tasks keep running, and what they need must stay in place.
   */
  stop?(why: StopReason): void | Promise<void>;
}

/** Follows a container, of a task or of `docker run`, through its time on the node's networks. */
export interface ContainerHooks {
  /** Called when the container's networks are in force, before the container is created. */
  attached(task: Pick<RunnableTask, "task" | "spec">, networking: ContainerNetworking): void;
  /** Called when the container's other networks are known, and when they change. */
  beside(taskId: TaskId, beside: Beside): void;
  /** Called when the virtual addresses work in the container's namespace. */
  started(taskId: TaskId): void;
  /** Called before the network forgets the container. */
  released(taskId: TaskId): void;
}
