/** The requests and answers of `skep run`. */

import type { StackDeploy, StackResult } from "../../domain/api/stack.ts";
import type { RunEnd } from "../../domain/labels/run-label.ts";
import type { Labels, Mount } from "../../domain/spec.ts";
import type { TaskReason } from "../../domain/task-reasons/reason.ts";
import type { TaskState } from "../../domain/task-state.ts";

export const RUNS_PATH = "/skep/v1/runs";

/** How a run differs from its service. */
export interface RunRequest {
  /** With `client`, the command starts only at `POST /skep/v1/runs/ID/start`. */
  readonly End: RunEnd;
  /** Replaces the entrypoint, and drops the service's arguments. */
  readonly Command?: readonly string[];
  readonly Args?: readonly string[];
  /** Each is `NAME=VALUE`, and holds no template. */
  readonly Env?: readonly string[];
  readonly User?: string;
  readonly Dir?: string;
  /** Of the container. */
  readonly Labels?: Labels;
  /** Each replaces the service's mount at its target. */
  readonly Mounts?: readonly Mount[];
  readonly CapabilityAdd?: readonly string[];
  readonly CapabilityDrop?: readonly string[];
  readonly TTY?: boolean;
  readonly OpenStdin?: boolean;
  /** The run may also write what the service's own task writes. */
  readonly WriteVolumes?: boolean;
}

/** The answer to `POST /skep/v1/runs?service=NAME`. */
export interface CreatedRun {
  readonly ID: string;
  readonly Name: string;
  readonly TaskID: string;
  /** The run is a process of a node's machine, which has neither a terminal nor input. */
  readonly IsProcess: boolean;
  /** The paths that the run can't write, because another task does. */
  readonly ReadOnly: readonly string[];
  /** The service's other runs that have not ended. */
  readonly Others: readonly { readonly Name: string; readonly IsStopping: boolean }[];
}

/** The body of `POST /skep/v1/stacks/NAME/run`. `Spec` has one service, which is not deployed. */
export interface FileRunRequest extends StackDeploy {
  readonly Run: RunRequest;
}

export interface FileRunResult extends StackResult {
  readonly Run: CreatedRun;
}

/** The answer to `POST /skep/v1/runs/ID/watch`. */
export interface RunStatus {
  /** With `?after=MARK` the answer waits some seconds for another status. */
  readonly Mark: string;
  readonly State: TaskState;
  /** What the task waits for, or why it has failed. May be empty. */
  readonly Reason: string;
  /** The same as a value, like a task's. */
  readonly SkepReason?: TaskReason;
  /** Set once the command has exited, unless the cluster has stopped it. */
  readonly ExitCode?: number;
}
