/** The routes of `skep audit`, and the one for skepd's notes. */

import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../../shared/domain/api/refusals.ts";
import type { AuditRecord } from "../../../shared/domain/objects.ts";
import { taskName } from "../../../shared/domain/tasks/task-name.ts";
import {
  AUDIT_NOTE_PATH,
  AUDIT_PATH,
  type AuditEntry,
} from "../../../shared/features/audit/api.ts";
import { instantOf, strictBooleanOf } from "../../../shared/node/docker-query.ts";
import { conform, object, parseJson, refuse, show, string } from "../../../shared/util/document.ts";
import { acting } from "../../api/ask-leader.ts";
import { timestamp } from "../../api/json.ts";
import { empty, type Handler, type HandlerOf, json, type Route, read } from "../../api/route.ts";
import { findTask } from "../../task-streams/find-task.ts";
import { keepMsOf } from "./records.ts";

const DEFAULT_LIMIT = 100;

const listRecords: HandlerOf<"GET /skep/v1/audit"> = ({ query, signal }, ports) => {
  const [stack, who, limit] = (["stack", "who", "limit"] as const).map(
    (name) => query.get(name) || undefined,
  );
  if (limit !== undefined && !/^[1-9]\d{0,5}$/.test(limit)) {
    refuse("limit", `${show(limit)}: expected 1 to 999999`);
  }
  const sinceMs = instantOf(query, "since") ?? 0;
  const untilMs = instantOf(query, "until") ?? Number.POSITIVE_INFINITY;
  const wantsRefusals = strictBooleanOf(query, "refused");
  const matches = (record: AuditRecord): boolean =>
    record.atMs >= sinceMs &&
    record.atMs <= untilMs &&
    (stack === undefined || record.stacks.includes(stack)) &&
    (who === undefined || record.who === who) &&
    (!wantsRefusals || record.refusal !== undefined);
  return read(ports, signal, (tx) => {
    const keepMs = keepMsOf(tx);
    const found = [...tx.all("auditRecord")].filter(matches);
    const Records = found.slice(-Number(limit ?? DEFAULT_LIMIT)).map(entryOf);
    const Older = found.length - Records.length;
    return json({
      ...(keepMs && { KeepSeconds: keepMs / 1_000 }),
      Records,
      Older,
    });
  });
};

function entryOf(record: AuditRecord): AuditEntry {
  const { refusal, omitted } = record;
  return {
    ID: record.id,
    Time: timestamp(record.atMs),
    Who: record.who,
    From: record.from,
    Action: record.action,
    Subject: record.subject ?? "",
    Stacks: record.stacks,
    Changes: record.changes.map(({ verb, kind, name, fields }) => ({
      Verb: verb,
      Kind: kind,
      Name: name,
      Fields: fields,
    })),
    ...(refusal !== undefined && { Refusal: refusal }),
    ...(omitted !== undefined && { Omitted: omitted }),
  };
}

const NOTE = object({ Action: string, Container: string, Subject: string, Refusal: string });

/** It passes no read barrier, since it must work without a quorum. A plan passes on no header. */
const takeNote: Handler = async ({ header, body }, { store, audit }) => {
  if (header(AGENT_HEADER) === undefined) throw noRoute();
  const { Action = "", Container, Subject, Refusal } = conform(parseJson(body), NOTE, "");
  const task = Container && store.view((tx) => findTask(tx, Container, { taskIds: true }));
  audit?.({
    action: Action,
    subject: [task ? taskName(task) : Container, Subject].filter(Boolean).join(" "),
    ...(task && { serviceId: task.serviceId }),
    ...(Refusal && { refusal: Refusal }),
  });
  return empty(204);
};

export const AUDIT_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: AUDIT_PATH,
    access: "read",
    handler: listRecords,
    page: true,
    about:
      "Lists who did what (`skep audit`). It takes `stack`, `who`, `since`, `until`, `refused` and `limit`.",
  },
  {
    method: "POST",
    path: AUDIT_PATH,
    access: "admin",
    handler: acting("set-audit"),
    about:
      'Turns the audit on, and keeps its records for `{"KeepSeconds": N}` (`skep audit --keep`).',
  },
  { method: "POST", path: AUDIT_NOTE_PATH, access: "read", isPublic: true, handler: takeNote },
];
