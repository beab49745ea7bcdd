/** Why a node does not get a task's container to run, and how the container ended. */

import { formatGoDuration } from "../../util/duration.ts";
import { megabytesOf } from "../../util/size.ts";
import { START_TIMEOUT_LABEL } from "../labels/start-timeout.ts";
import { silentPathText } from "../nodes/silent-path.ts";
import { followedBy, taskTitle, type WordsTable, waitsForEndOf } from "./words-table.ts";

export type PullReason =
  | { readonly kind: "pulling"; readonly bytes: number; readonly size: number }
  | { readonly kind: "unpacking" };

export interface ExitReason {
  readonly kind: "exit";
  /** 0 only for an unhealthy container that obeyed its stop signal. */
  readonly code: number;
  readonly cause?: "unhealthy" | "out-of-memory";
  /** The engine's own words, if there is no cause. */
  readonly detail?: string;
}

export type ContainerReason =
  | PullReason
  | ExitReason
  /** `detail` is the answer of the engine or the registry. */
  | { readonly kind: "no-image"; readonly image: string; readonly detail?: string }
  /** Another program has a host-mode port of the task. */
  | { readonly kind: "port-taken"; readonly port?: number }
  | { readonly kind: "silent-path"; readonly path: string }
  | {
      readonly kind: "slow-engine";
      readonly call: "start" | "stop";
      readonly mounts: readonly string[];
    }
  | { readonly kind: "device-in-use"; readonly task?: string }
  /** Only a task's node knows the health check of its image. */
  | { readonly kind: "start-period"; readonly ms: number }
  /** The health check fails, but the task has time left. */
  | { readonly kind: "not-healthy-yet" }
  /** The container was gone before its node saw how it ended. */
  | { readonly kind: "no-container" }
  | { readonly kind: "engine-ended" }
  /** Its node stops the task, or has stopped it. */
  | { readonly kind: "node-shutdown" };

/** Docker gives this code to a container that it finds dead at its start, as after a power cut. */
export const UNSEEN_EXIT_CODE = 255;

const CAUSES = { unhealthy: "dockerexec: unhealthy container", "out-of-memory": "out of memory" };

/** Returns "" if the exit code is all that is known. */
export function exitCauseText({ cause, detail = "" }: ExitReason): string {
  return cause === undefined ? detail : CAUSES[cause];
}

/** Exits and missing objects are in Swarm's words. `docker service ps` shows 30 characters. */
export const CONTAINER_WORDS: WordsTable<ContainerReason> = {
  pulling: ({ bytes, size }) => `pulling image: ${megabytesOf(bytes, size)}`,
  unpacking: () => "pulling image: unpacking",
  exit: (exit) =>
    exit.code === 0
      ? exitCauseText(exit)
      : followedBy(`task: non-zero exit (${exit.code})`, ": ", exitCauseText(exit)),
  "no-image": ({ image, detail }) =>
    `No such image: ${image}${detail === undefined ? "" : ` (${detail})`}`,
  "port-taken": (_, engineText) => engineText,
  "silent-path": ({ path }) => silentPathText(path),
  "slow-engine": ({ call, mounts }) =>
    `waits for the engine to ${call} its container. Check that these mounts answer: ${mounts.join(", ")}`,
  "device-in-use": ({ task }) =>
    `${waitsForEndOf(taskTitle(task))}, which may still use its device`,
  "start-period": ({ ms }) => `waits for its health check, which may take ${formatGoDuration(ms)}`,
  "not-healthy-yet": () => `not healthy yet; waits up to ${START_TIMEOUT_LABEL.name}`,
  "no-container": () => "No such container",
  "engine-ended": () => "the container engine stopped it as it ended",
  "node-shutdown": () => "shutdown of its machine",
};
