/** On the leader: stores the audit's records, and its setting. */
import { type ApiCaller, namedAsClient } from "../../../shared/domain/api/api-caller.ts";
import type { AuditRecord } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { conform, integer, object, refuse } from "../../../shared/util/document.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { DAY_SECONDS } from "../../../shared/util/time-units.ts";
import type { ClusterAction } from "../../api/action.ts";
import type { ClientWrite } from "../../api/feature.ts";
import { newMeta } from "../../store/new-meta.ts";
import { onlyCluster, theCluster } from "../../store/the-cluster.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import { concernedByChanges } from "./concerned.ts";
import { describeChanges, nameOfChange } from "./describe.ts";

export type NewRecord = Omit<AuditRecord, "meta">;

const MAX_TEXT = 200;

/** Undefined while the audit is off. */
export function keepMsOf(tx: ReadTx): number | undefined {
  return theCluster(tx)?.auditKeepMs;
}

/** Returns what every record begins with. Its id sorts by time. */
export function headOf(
  { name, from }: ApiCaller,
  what: { readonly action: string; readonly subject: string },
  atMs: Instant,
  randomId: string,
): Pick<AuditRecord, "id" | "who" | "from" | "action" | "subject" | "atMs"> {
  return {
    id: Math.floor(atMs).toString(36).padStart(9, "0") + randomId.slice(0, 12),
    who: plainLine(name, MAX_TEXT),
    from: plainLine(from, MAX_TEXT),
    action: plainLine(what.action, MAX_TEXT),
    subject: plainLine(what.subject, MAX_TEXT),
    atMs,
  };
}

/** The record is part of the write's own entry, so no election can lose it or double it. */
export function recordWrite<R>(tx: WriteTx, asked: ClientWrite, write: (tx: WriteTx) => R): R {
  const result = write(tx);
  const { call, name, caller, now } = asked;
  if (caller.kind === "skep" || keepMsOf(tx) === undefined) return result;
  // A deploy that changes nothing still takes its place in the order of deploys.
  const changes = tx.changes().filter(({ table }) => table !== "stackCommand");
  if (changes.length === 0) return result;
  const action = call.endsWith("action") ? name : `${call} ${name}`;
  const target = changes.find(({ before, after }) => (after ?? before).id === asked.subject);
  const subject = target && nameOfChange(target);
  const stored = (): string | undefined =>
    tx.get("service", asked.subject as never)?.spec.Name ?? tokenName(changes, asked.subject);
  tx.create("auditRecord", {
    ...headOf(
      namedAsClient(caller, asked.client),
      { action, subject: subject ?? stored() ?? asked.subject },
      now,
      asked.newId(),
    ),
    ...concernedByChanges(tx, changes),
    changes: describeChanges(changes),
    meta: newMeta(),
  });
  return result;
}

/** The page's tokens are a part of the cluster's object. */
function tokenName(changes: readonly Change[], id: string): string | undefined {
  return changes
    .flatMap(({ table, before, after }) => (table === "cluster" ? [before, after] : []))
    .flatMap((cluster) => cluster?.uiTokens ?? [])
    .find((token) => token.id === id)?.name;
}

/** Stores the notes of a manager, which sends them again until it has an answer. No route calls it. */
export const storeNotes: ClusterAction = (document) => (tx) => {
  for (const record of document as readonly NewRecord[]) storeRecord(tx, record);
  return [];
};

export function storeRecord(tx: WriteTx, record: NewRecord): void {
  if (!tx.get("auditRecord", record.id)) tx.create("auditRecord", { ...record, meta: newMeta() });
}

const SETTING = object({ KeepSeconds: integer(DAY_SECONDS, 3_660 * DAY_SECONDS) });

export const setAuditKeep: ClusterAction = (document) => {
  const { KeepSeconds = refuse("KeepSeconds", "expected a value") } = conform(
    document,
    SETTING,
    "",
  );
  return (tx) => {
    const cluster = onlyCluster(tx);
    const auditKeepMs = KeepSeconds * 1_000;
    if (cluster.auditKeepMs !== auditKeepMs) tx.update("cluster", { ...cluster, auditKeepMs });
    return [];
  };
};
