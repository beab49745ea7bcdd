/** Says in a few words what a task waits for, or how it ended. */

import { NOT_HEALTHY_YET } from "../labels/start-timeout.ts";
import { isTerminal } from "../task-state.ts";
import { NO_CONTAINER } from "../tasks/interrupted.ts";
import type { TaskFacts } from "./facts.ts";

type Told = Pick<TaskFacts, "state" | "desired" | "message">;

/** The result continues a task's name. */
export function describeWait(task: Told, hostname: string): string {
  const { state, desired, message = "" } = task;
  if (isTerminal(state)) return describeEnd(task);
  if (state === "new" || state === "pending") return message || "waits for a node";
  if (message === NOT_HEALTHY_YET) return `is not healthy yet on ${hostname}`;
  if (message !== "") return message.includes(hostname) ? message : `${message} (${hostname})`;
  if (state === "running") return `runs on ${hostname}`;
  if (state === "starting") return `starts on ${hostname}`;
  if (state === "assigned") return `waits for ${hostname} to take it`;
  const isHeld = state === "ready" && desired === "ready";
  return isHeld
    ? `is about to start on ${hostname}`
    : `gets its image and container on ${hostname}`;
}

export function isUnhealthy({ message = "" }: Pick<Told, "message">): boolean {
  return message === NOT_HEALTHY_YET || message.includes("unhealthy container");
}

/** The result continues a task's name. */
export function describeEnd({ state, message = "" }: Omit<Told, "desired">): string {
  if (state === "complete") return "exited with code 0";
  if (isUnhealthy({ message })) return "failed its health check";
  if (message === NO_CONTAINER) return "lost its container before its exit code was seen";
  const [, code, cause = ""] = /^task: non-zero exit \((-?\d+)\)(.*)$/s.exec(message) ?? [];
  if (code !== undefined) return `exited with code ${code}${cause}`;
  if (message === "") return state === "failed" ? "failed" : "was stopped";
  return `${state === "rejected" ? "was rejected" : "ended"}: ${message}`;
}
