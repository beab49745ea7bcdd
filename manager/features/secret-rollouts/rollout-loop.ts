/** On the leader: starts each rollout when it is due. The services' own update rules apply. */
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import type { Change } from "../../store/types.ts";
import { nextRollout, rollOut } from "./roll-out.ts";

const RETRY_MS = 1_000;

export function startRollouts(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock, logger } = options;
  let isPending = false;
  runDuty(options, signal, {
    // A rollout ends early when the deploy has updated its last service.
    apply: (change) => hasRollout(change) || (isPending && hasNewSpec(change)),
    plan: (tx) => {
      const due = nextRollout(tx, clock.now());
      isPending = due !== null;
      return due;
    },
    execute: async (due) => {
      const now = clock.now();
      if (due === null || due > now) return due;
      const changed = await store.update((tx) => rollOut(tx, now), signal);
      if (changed.length > 0) logger.info({ services: changed }, "new secrets or configs roll out");
      return store.view((tx) => nextRollout(tx, now));
    },
    failure: "cannot roll out new secrets or configs yet",
    neededBy: "cluster",
    retryMs: RETRY_MS,
  });
}

function hasRollout({ table, after }: Change): boolean {
  return (table === "secret" || table === "config") && after?.rolloutAtMs !== undefined;
}

function hasNewSpec({ table, before, after }: Change): boolean {
  return table === "service" && before?.specVersion !== after?.specVersion;
}
