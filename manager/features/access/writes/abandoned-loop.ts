/** On the leader: ends a team's hold on a stack's name once nothing is left of the stack. */
import { type DutyOptions, runDuty } from "../../../store/duty.ts";
import { abandonedStacks, releaseStack } from "./owned-stacks.ts";

export function releaseAbandonedStacks(options: DutyOptions, signal: AbortSignal): void {
  runDuty(options, signal, {
    apply: ({ table, before, after }) =>
      table === "access" ||
      (before !== undefined && "owner" in before && before.owner !== Object(after).owner),
    plan: (tx) => abandonedStacks(tx).length > 0,
    execute: async (hasWork) => {
      if (!hasWork) return null;
      await options.store.update((tx) => {
        for (const stack of abandonedStacks(tx)) releaseStack(tx, stack);
      }, signal);
      return null;
    },
    failure: "cannot release the name of a removed stack yet",
  });
}
