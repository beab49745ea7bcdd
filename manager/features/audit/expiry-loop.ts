/** On the leader: removes the records whose time is over, or for which there is no room. */
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { bytesOf, leavingRecords, MAX_AUDIT_BYTES } from "./expiry.ts";
import { keepMsOf } from "./records.ts";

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
      return keepMs && leavingRecords([...tx.all("auditRecord")], clock.now() - keepMs);
    },
    execute: async (leaving) => {
      if (!leaving) return null;
      await updateInParts(store, leaving, signal, (tx, { id }) => tx.remove("auditRecord", id));
      return clock.now() + PASS_EVERY_MS;
    },
    failure: "cannot remove old records of the audit yet",
  });
}
