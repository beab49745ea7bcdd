/** Says in a few words what a task waits for, or how it ended. */

import { causeOf } from "../task-reasons/cause.ts";
import { exitCauseText, UNSEEN_EXIT_CODE } from "../task-reasons/container.ts";
import { wasUnhealthy } from "../task-reasons/reason.ts";
import { followedBy } from "../task-reasons/words-table.ts";
import { isTerminal } from "../task-state.ts";
import type { TaskFacts } from "./facts.ts";

type Told = Pick<TaskFacts, "state" | "desired" | "message" | "reason">;

/** The result continues a task's name. It leaves a choice of commands to `skep why` and the problems. */
export function describeWait(task: Told, hostname: string): string {
  const { state, desired, reason } = task;
  const message = causeOf(reason)?.replace(/\.$/, "") ?? task.message ?? "";
  if (isTerminal(state)) return describeEnd(task);
  if (state === "new" || state === "pending") return message || "waits for a node";
  if (reason?.kind === "not-healthy-yet") return `is not healthy yet on ${hostname}`;
  if (reason !== undefined)
    return reason.kind === "node-down" || "hostname" in reason
      ? message
      : `${message} (${hostname})`;
  if (state === "running") return `runs on ${hostname}`;
  if (state === "starting") return `starts on ${hostname}`;
  if (state === "assigned") return `waits for ${hostname} to take it`;
  const isHeld = state === "ready" && desired === "ready";
  return isHeld
    ? `is about to start on ${hostname}`
    : `gets its image and container on ${hostname}`;
}

export function isUnhealthy(task: Pick<Told, "message" | "reason">): boolean {
  const { reason } = task;
  return reason?.kind === "not-healthy-yet" || wasUnhealthy(reason);
}

/** The result continues a task's name. */
export function describeEnd(task: Omit<Told, "desired">): string {
  const { state, message = "", reason } = task;
  if (state === "complete") return "exited with code 0";
  if (isUnhealthy(task)) return "failed its health check";
  if (reason?.kind === "no-container") return "lost its container before its exit code was seen";
  if (reason?.kind === "exit" && reason.code === UNSEEN_EXIT_CODE && reason.detail)
    return `ended: ${reason.detail}`;
  if (reason?.kind === "exit")
    return followedBy(`exited with code ${reason.code}`, ": ", exitCauseText(reason));
  if (message === "") return state === "failed" ? "failed" : "was stopped";
  return `${state === "rejected" ? "was rejected" : "ended"}: ${message}`;
}
