/**
 * Chooses the next step for one task. States and messages are Swarm's: errors reject a task before
 * STARTING, and fail it from then on. An exited container never starts again.
 */

import { UNSEEN_EXIT_CODE } from "../../shared/domain/task-reasons/container.ts";
import { readEngineError } from "../../shared/domain/task-reasons/engine-error.ts";
import type { TaskReason } from "../../shared/domain/task-reasons/reason.ts";
import { otherError, type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import type { DesiredState, TaskState } from "../../shared/domain/task-state.ts";
import { isTerminal, taskStateNumber } from "../../shared/domain/task-state.ts";
import { INTERRUPTED, KILLED } from "../../shared/domain/tasks/interrupted.ts";
import type { Observed } from "../runtime/runtime.ts";

/**
 * The task's networks. "unmanaged": the agent has none; "attached": prepared, or unknown after a
 * restart; "connected": virtual addresses and routes are in place; "released": removed.
 */
export type Networking = "unmanaged" | "attached" | "connected" | "released";

/**
 * What a shutdown of the machine means for a task. "waits": it starts nothing, and runs on until its
 * turn. "stops-silently": the managers hear of its end only after the boot, so that they wait for
 * its node as for any that is down.
 */
export type Shutdown = "waits" | "stops" | "stops-silently";

export interface TaskView {
  readonly state: TaskState;
  readonly desired: DesiredState;
  /** "unasked": not inspected since the agent's start. Undefined: no container. */
  readonly observed: Observed | undefined | "unasked";
  /** Permanent, because a stopped container loses its health. */
  readonly unhealthy: boolean;
  /** The service gives a new task time to become healthy, and that time has not passed. */
  readonly mayBeSlow: boolean;
  /** The manager removed the task, so nothing of it may stay. */
  readonly gone: boolean;
  readonly networking: Networking;
  /** The managers know that the task is about to stop. */
  readonly withdrawn: boolean;
  /**
   * When a container that was removed before its start is made again. "later": when the managers
   * have said how far the task got. "never": it may have run, or too many attempts have failed.
   */
  readonly remake: "now" | "later" | "never";
  /** The engine has chosen a port's number, which the managers need at once to keep it private. */
  readonly owesPorts?: boolean;
  readonly shutdown?: Shutdown | undefined;
  /** This agent or an earlier one has announced that the task stops for a shutdown. */
  readonly isInterrupted?: boolean;
}

export interface Verdict extends Partial<TaskError> {
  readonly state: TaskState;
  readonly message: string;
}

export interface EngineSteps {
  readonly inspect: object;
  /** `isRemake`: the task was prepared before, so no volume or folder may be made. */
  readonly prepare: { readonly isRemake?: true };
  readonly start: object;
  /** Connects the running container to its networks. */
  readonly connect: object;
  readonly stop: { readonly because: "shutdown" | "unhealthy" | "gone" };
  readonly remove: object;
  /** Releases the task's networks. */
  readonly release: object;
}

export type EngineStep = {
  [K in keyof EngineSteps]: { readonly kind: K } & EngineSteps[K];
}[keyof EngineSteps];

export type TaskStep =
  | EngineStep
  /** Waits until something changes. */
  | { readonly kind: "wait" }
  /** Waits until something changes, or the time for a slow start has passed. */
  | { readonly kind: "await-health" }
  | { readonly kind: "become"; readonly verdict: Verdict }
  /** Tells the managers that the task is about to stop. */
  | { readonly kind: "announce"; readonly isShutdown?: true }
  | { readonly kind: "forget" };

const WAIT: TaskStep = { kind: "wait" };
const NO_CONTAINER = taskError({ kind: "no-container" });
export const NODE_SHUTS_DOWN: TaskError = taskError({ kind: "node-shutdown" });

export function nextStep(view: TaskView): TaskStep {
  const { state, desired, observed, gone } = view;
  if (observed === "unasked") return { kind: "inspect" };
  if (gone) return stepsToNothing(view, observed);
  if (isTerminal(state)) {
    // The agent died before it could stop the container.
    if (observed?.state === "running") return { kind: "stop", because: "shutdown" };
    return isHeld(view) ? { kind: "release" } : WAIT;
  }
  if (desired === "shutdown" || desired === "remove") {
    if (observed?.state === "running") return { kind: "stop", because: "shutdown" };
    return become("shutdown", "shutdown");
  }
  const forShutdown = stepForShutdown(view, observed);
  if (forShutdown !== undefined) return forShutdown;
  // These finish, even beyond the desired state.
  if (state === "preparing") {
    return observed === undefined ? { kind: "prepare" } : become("ready", "prepared");
  }
  const remake =
    state === "ready" || state === "starting" ? stepToRemake(view, observed) : undefined;
  if (remake !== undefined) return remake;
  if (state === "starting") return stepOfStarting(view, observed);
  if (state === "running") return stepOfRunning(view, observed);
  if (taskStateNumber(state) >= taskStateNumber(desired)) return WAIT;
  switch (state) {
    case "new":
    case "pending":
    case "assigned":
      return become("accepted", "accepted");
    case "accepted":
      return become("preparing", "preparing");
    case "ready":
      return become("starting", "starting");
    default:
      return WAIT;
  }
}

/** A task that has ended by itself takes the usual steps. */
function stepForShutdown(view: TaskView, observed: Observed | undefined): TaskStep | undefined {
  const { shutdown } = view;
  if (view.isInterrupted) {
    if (observed?.state === "running") return { kind: "stop", because: "shutdown" };
    if (shutdown === "stops-silently") return WAIT;
    const err = observed === undefined ? NO_CONTAINER : exitError(view, observed);
    return become("failed", INTERRUPTED, err ?? NODE_SHUTS_DOWN);
  }
  if (shutdown === undefined || view.unhealthy || observed?.state === "exited") return undefined;
  if (observed?.state !== "running") return view.state === "running" ? undefined : WAIT;
  return shutdown === "waits" ? undefined : { kind: "announce", isShutdown: true };
}

function isHeld({ networking }: TaskView): boolean {
  return networking === "attached" || networking === "connected";
}

function stepsToNothing(view: TaskView, observed: Observed | undefined): TaskStep {
  if (observed === undefined) return isHeld(view) ? { kind: "release" } : { kind: "forget" };
  return observed.state === "running" ? { kind: "stop", because: "gone" } : { kind: "remove" };
}

/** Docker's clean-up commands take a container that waits for its start for garbage. */
function stepToRemake({ remake }: TaskView, observed: Observed | undefined): TaskStep | undefined {
  if (remake === "never" || (observed !== undefined && !observed.isUnusable)) return undefined;
  if (remake === "later") return WAIT;
  return observed === undefined ? { kind: "prepare", isRemake: true } : { kind: "remove" };
}

function stepOfStarting(view: TaskView, observed: Observed | undefined): TaskStep {
  if (observed === undefined) return become("failed", INTERRUPTED, NO_CONTAINER);
  if (observed.state === "created") {
    return observed.error === ""
      ? { kind: "start" }
      : become("failed", "starting", engineError(`starting container failed: ${observed.error}`));
  }
  if (observed.state === "exited") {
    // Without a health check it was briefly RUNNING, which orchestrators rely on.
    if (observed.health === "none" && !view.unhealthy) return become("running", "started");
    const err = exitError(view, observed);
    return err === undefined ? become("running", "started") : failed(view, observed, err);
  }
  const fails = observed.health === "unhealthy";
  if (view.unhealthy || (fails && !view.mayBeSlow)) return { kind: "stop", because: "unhealthy" };
  if (view.owesPorts) return become("starting", "starting");
  if (view.networking === "attached") return { kind: "connect" };
  if (fails) return { kind: "await-health" };
  return observed.health === "starting" ? WAIT : become("running", "started");
}

function stepOfRunning(view: TaskView, observed: Observed | undefined): TaskStep {
  if (observed === undefined) return become("failed", INTERRUPTED, NO_CONTAINER);
  if (observed.state === "created")
    return become("failed", INTERRUPTED, otherError("container is not running"));
  if (observed.state === "exited") {
    const err = exitError(view, observed);
    if (err !== undefined) return failed(view, observed, err);
    return become("complete", observed.wasKilled === true ? KILLED : "finished");
  }
  if (observed.health === "unhealthy" || view.unhealthy) {
    // Other nodes must stop using its name and address first.
    const told = view.withdrawn || view.networking === "unmanaged";
    return told ? { kind: "stop", because: "unhealthy" } : { kind: "announce" };
  }
  return view.networking === "attached" ? { kind: "connect" } : WAIT;
}

function failed(view: TaskView, observed: Observed, err: TaskError): TaskStep {
  const phase = view.state === "starting" ? "starting" : "started";
  if (view.unhealthy || observed.oomKilled) return become("failed", phase, err);
  if (observed.engineEndedSince === true) return become("failed", INTERRUPTED, err);
  return become("failed", observed.wasKilled === true ? KILLED : phase, err);
}

/** Undefined for a success. */
function exitError(view: TaskView, observed: Observed): TaskError | undefined {
  const exit = { kind: "exit", code: observed.exitCode } as const;
  // A process that exits with 0 on the stop signal may still have failed.
  if (view.unhealthy) return taskError({ ...exit, cause: "unhealthy" });
  if (exit.code === 0)
    return observed.engineEndedSince === true ? taskError({ kind: "engine-ended" }) : undefined;
  if (observed.error !== "") return taskError({ ...exit, detail: observed.error });
  if (observed.engineEndedSince === true && exit.code === UNSEEN_EXIT_CODE)
    return taskError({ ...exit, detail: "its machine or its engine went down" });
  return taskError(observed.oomKilled ? { ...exit, cause: "out-of-memory" } : exit);
}

function become(state: TaskState, message: string, error?: TaskError): TaskStep {
  return { kind: "become", verdict: { state, message, ...error } };
}

function engineError(err: string): TaskError {
  return { err, reason: readEngineError(err) };
}

/**
 * The task's state after a permanent error.
 * @param reason absent if the error is in the engine's words
 */
export function verdictOfError(
  { state, message }: Verdict,
  err: string,
  reason: TaskReason = readEngineError(err),
): Verdict {
  const started = taskStateNumber(state) >= taskStateNumber("starting");
  return { state: started ? "failed" : "rejected", message, err, reason };
}
