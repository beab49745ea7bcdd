/** On the leader: forgets the versions of removed stacks, whose specs may hold passwords. */
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import { MEMBER_KINDS } from "./members.ts";
import { endedOrigins } from "./origin.ts";
import { forgetVersions, removedStacks } from "./version-writes.ts";

export function forgetRemovedStacks(options: DutyOptions, signal: AbortSignal): void {
  runDuty(options, signal, {
    apply: ({ table, kind }) =>
      kind === "remove" && [...MEMBER_KINDS, "mountRecord", "volumeCopy"].includes(table),
    plan: (tx) => removedStacks(tx).length + endedOrigins(tx).length > 0,
    execute: async (hasWork) => {
      if (!hasWork) return null;
      await options.store.update((tx) => {
        for (const stack of removedStacks(tx)) forgetVersions(tx, stack);
        for (const { id } of endedOrigins(tx)) tx.remove("stackOrigin", id);
      }, signal);
      return null;
    },
    failure: "cannot forget the versions of a removed stack yet",
  });
}
