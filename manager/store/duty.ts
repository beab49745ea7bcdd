/** Runs a duty of the leader: loads its view of the store, then reconciles after each change. */

import { Reconciler } from "../../shared/node/reconciler.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Change, ReadTx, Store } from "./types.ts";

const RETRY_MS = 200;

export interface DutyOptions {
  readonly store: Store;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface Duty<Plan> {
  /** Replaces the view. Absent if `plan` reads only the store. */
  readonly load?: (tx: ReadTx) => void;
  /** Adds a change to the view. Returns whether the duty must plan again. */
  readonly apply: (change: Change) => boolean;
  /** @param clockWentBack earlier due times may be too far ahead */
  readonly plan: (tx: ReadTx, clockWentBack: boolean) => Plan;
  /** Resolves with the time of the next plan if nothing changes; null for never. */
  readonly execute: (plan: Plan) => Promise<Instant | null>;
  /**
   * Plans a little work that need not wait until `underWay` is executed; undefined if there is none.
   * The two plans must not depend on each other, because either may be written first.
   */
  readonly overtake?: (underWay: Plan) => Plan | undefined;
  /** The warning after an error. `skep status` shows it if the errors go on for a minute. */
  readonly failure: string;
  /** Makes that a problem instead of a notice. */
  readonly neededBy?: "cluster";
  readonly retryMs?: number;
}

/** Runs until the signal aborts. Returns a function that requests a plan. */
export function runDuty<Plan>(
  { store, clock, logger }: DutyOptions,
  signal: AbortSignal,
  duty: Duty<Plan>,
): () => void {
  const { load = () => {}, apply, plan, execute, overtake, failure, retryMs = RETRY_MS } = duty;
  const onFailure = (error: unknown): void => logger.warn({ error: messageOf(error) }, failure);
  const options = { clock, signal, retryMs, onFailure };
  let underWay: Plan | undefined;
  let overtaking: Promise<unknown> | undefined;
  const reconciler = new Reconciler({
    ...options,
    loop: { name: failure, neededBy: duty.neededBy },
    pass: async (clockWentBack) => {
      // INVARIANT: a plan sees the outcome of every earlier plan.
      if (overtaking !== undefined) await Promise.allSettled([overtaking]);
      overtaking = undefined;
      underWay = store.view((tx) => plan(tx, clockWentBack));
      try {
        return await execute(underWay);
      } finally {
        underWay = undefined;
      }
    },
  });
  const overtaker =
    overtake &&
    new Reconciler({
      ...options,
      loop: null,
      pass: async () => {
        const small = underWay === undefined ? undefined : overtake(underWay);
        if (small === undefined) return null;
        // The next plan takes over what this one leaves, and its timers.
        reconciler.wake();
        overtaking = execute(small);
        await overtaking;
        return null;
      },
    });
  const { subscription } = store.watch(load, ({ reset, changes }) => {
    if (reset) store.view(load);
    let hasWork = reset;
    for (const change of changes) hasWork = apply(change) || hasWork;
    if (hasWork) reconciler.wake();
    if (hasWork && underWay !== undefined) overtaker?.wake();
  });
  signal.addEventListener("abort", () => subscription.close(), { once: true });
  reconciler.wake();
  return () => reconciler.wake();
}
