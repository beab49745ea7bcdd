/** On the leader: removes the records whose time is over, or for which there is no room. */
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { bytesOf, type Cut, lossesOf, MAX_AUDIT_BYTES, planCuts } from "./expiry.ts";
import { keepMsOf, storeRecord } from "./records.ts";

const PASS_EVERY_MS = 3_600_000;

export function expireRecords(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock } = options;
  let bytes = 0;
  runDuty(options, signal, {
    load: (tx) => {
      bytes = 0;
      tx.each("auditRecord", (record) => {
        bytes += bytesOf(record);
      });
    },
    apply: ({ table, before, after }) => {
      if (table === "cluster") return before?.auditKeepMs !== after?.auditKeepMs;
      if (table !== "auditRecord") return false;
      bytes += (after ? bytesOf(after) : 0) - (before ? bytesOf(before) : 0);
      return after !== undefined && bytes > MAX_AUDIT_BYTES;
    },
    plan: (tx) => {
      const keepMs = keepMsOf(tx);
      if (keepMs === undefined) return undefined;
      const [all, oldestMs] = [[...tx.all("auditRecord")], clock.now() - keepMs];
      const expired = all.flatMap((record): Cut[] => (record.atMs < oldestMs ? [{ record }] : []));
      return { expired, early: planCuts(all.filter(({ atMs }) => atMs >= oldestMs)) };
    },
    execute: async (cuts) => {
      if (cuts === undefined) return null;
      // The loss is stored first, so that no election hides it.
      await updateInParts(store, lossesOf(cuts.early, clock.now()), signal, storeRecord);
      await updateInParts(
        store,
        [...cuts.expired, ...cuts.early],
        signal,
        (tx, { record, shorter }) =>
          shorter ? tx.update("auditRecord", shorter) : tx.remove("auditRecord", record.id),
      );
      return clock.now() + PASS_EVERY_MS;
    },
    failure: "cannot remove old records of the audit yet",
  });
}
