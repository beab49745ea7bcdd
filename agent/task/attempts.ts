/** How often, and how soon, a task tries a failed step again. */

import type { TaskState } from "../../shared/domain/task-state.ts";
import type { Backoff } from "../../shared/util/backoff.ts";
import { TaskRejected } from "../runtime/runtime.ts";
import type { EngineStep } from "./next-step.ts";

/** After this many failures, the engine's error fails the task. */
export const MAX_ATTEMPTS = 3;
/**
 * The same for a new task's first inspection: about 12 s. An engine that restarts is back by then.
 * If it died while its containers run, new tasks must not wait for ever.
 */
const MAX_FIRST_INSPECTIONS = 7;
/** The same for attempts that a clean-up command spoils. One prune can spoil several. */
export const MAX_REMOVALS = 10;
export const AFTER_REMOVAL: Backoff = { firstMs: 100, mostMs: 1_000 };
/** Each attempt may ask a registry, which limits its requests. */
export const WHILE_WAITING: Backoff = { firstMs: 5_000, mostMs: 2 * 60_000 };
export const RETRY: Backoff = { firstMs: 250, mostMs: 10_000 };

/** True if the step's error ends the task. */
export function isFinal(
  { kind }: EngineStep,
  state: TaskState,
  error: unknown,
  failures: number,
): boolean {
  // A network error must not fail a task that was already running.
  const connects = kind === "connect" && state === "starting";
  if (kind === "prepare" || kind === "start" || connects)
    return error instanceof TaskRejected || failures >= MAX_ATTEMPTS;
  return state === "assigned" && failures >= MAX_FIRST_INSPECTIONS;
}
