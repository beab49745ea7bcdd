/** The leader's actions for `skep notify`. */

import { createHash } from "node:crypto";
import type { Receiver } from "../../../shared/domain/objects.ts";
import { SEVERITIES } from "../../../shared/domain/verdict/problem.ts";
import { MESSAGE_FORMATS } from "../../../shared/features/notify/message.ts";
import type {
  AddedReceiver,
  ReceiverFormat,
} from "../../../shared/features/notify/receiver-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  boolean,
  choice,
  conform,
  object,
  onlyKnown,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx } from "../../store/types.ts";
import { parseRoots } from "../sites/certificates/pem-bundle.ts";
import { SECRET_PREFIX } from "./formats.ts";
import { emptyOutbox, noteAttempt } from "./outbox.ts";
import { checkUrlFits, guessFormat, parseUrl } from "./receiver-url.ts";

const SETTINGS = object({
  URL: string,
  Name: string,
  Format: choice(...MESSAGE_FORMATS),
  Severity: choice(...SEVERITIES),
  Deploys: boolean,
  Logs: boolean,
  CA: string,
  Heartbeat: boolean,
});
const ONLY_FOR_MESSAGES = ["Format", "Severity", "Deploys", "Logs"] as const;

const NAME = /^[a-z0-9][\w.-]{0,63}$/i;
const MAX_RECEIVERS = 16;

export const addReceiver: AnsweringAction<AddedReceiver> = (document) => {
  const settings = onlyKnown(conform(document, SETTINGS, ""), SETTINGS.fields);
  const { Name, Severity = "warning", Deploys = false, Logs = false, CA } = settings;
  const url = parseUrl(settings.URL ?? "");
  const isHeartbeat = settings.Heartbeat === true;
  const useless = ONLY_FOR_MESSAGES.find((field) => isHeartbeat && settings[field]);
  if (useless !== undefined) refuse(useless, "a heartbeat gets no messages, so leave this out");
  const format = isHeartbeat ? "json" : (settings.Format ?? guessFormat(url));
  const Format = isHeartbeat ? "heartbeat" : format;
  checkUrlFits(url, format);
  if (Name !== undefined && !NAME.test(Name)) {
    refuse("Name", `${showName(Name)}: expected at most 64 letters, digits, dots, - and _`);
  }
  const caPem = CA === undefined ? undefined : parseReceiverRoots(CA, url);
  return (tx, _now, { newId }) => {
    const others = [...tx.all("receiver")];
    const name = Name ?? freeName(others, Format);
    checkIsNew(others, name, url);
    // Two ids come from the system's random source, and hold more than 256 bits.
    const key = createHash("sha256")
      .update(newId() + newId())
      .digest("base64");
    const secret = Format === "json" ? SECRET_PREFIX + key : undefined;
    tx.create("receiver", {
      id: newId(),
      meta: newMeta(),
      name,
      url: url.href,
      format,
      severity: Severity,
      wantsDeploys: Deploys,
      wantsLogs: Logs,
      outbox: emptyOutbox(tx.index),
      ...(secret !== undefined && { secret }),
      ...(caPem !== undefined && { caPem }),
      ...(isHeartbeat && { isHeartbeat }),
    });
    const answer: AddedReceiver = { Name: name, Format, ...(secret && { Secret: secret }) };
    return { answer };
  };
};

function checkIsNew(others: readonly Receiver[], name: string, url: URL): void {
  const twin = others.find((other) => other.url === url.href);
  if (twin !== undefined) {
    const remedy = `To change it, remove it first: ${sh`skep notify rm ${twin.name}`}`;
    refuse("", `the receiver ${twin.name} has this URL already. ${remedy}`, "ALREADY_EXISTS");
  }
  if (others.some((other) => other.name === name)) {
    refuse("Name", `${show(name)}: another receiver has this name`, "ALREADY_EXISTS");
  }
  if (others.length >= MAX_RECEIVERS) {
    const most = `a cluster has at most ${MAX_RECEIVERS} receivers`;
    refuse("", `${most}. Remove one with \`skep notify rm\``, "FAILED_PRECONDITION");
  }
}

/** The host is no good as a name, because some services put the secret there. */
function freeName(others: readonly Receiver[], format: ReceiverFormat): string {
  const stem = format === "json" ? "webhook" : format;
  const taken = new Set(others.map(({ name }) => name));
  let name: string = stem;
  for (let number = 2; taken.has(name); number++) name = `${stem}-${number}`;
  return name;
}

function parseReceiverRoots(text: string, url: URL): string {
  if (url.protocol !== "https:") refuse("CA", "expected it only with an https:// URL");
  return parseRoots(text, "receiver");
}

/** A user may have given the URL in place of the name. */
function showName(name: string): string {
  return name.includes("/") ? "(a URL)" : show(name);
}

export function findReceiver(tx: ReadTx, name: string): Receiver {
  const found = [...tx.all("receiver")].find((receiver) => receiver.name === name);
  const hint = "`skep notify ls` lists the names";
  return found ?? refuse("", `no receiver is named ${showName(name)}. ${hint}`, "NOT_FOUND");
}

export const removeReceiver: AnsweringAction<Pick<AddedReceiver, "Name">> =
  () =>
  (tx, _now, { subject }) => {
    const { id, name } = findReceiver(tx, subject);
    tx.remove("receiver", id);
    return { answer: { Name: name } };
  };

const TEST = object({ isDelivered: boolean, reason: string });

/** The subject is the receiver's id. */
export const noteTest: ClusterAction = (document) => {
  const { isDelivered = false, reason = "" } = conform(document, TEST, "");
  return (tx, now, { subject }) => {
    const receiver = tx.get("receiver", subject);
    if (receiver === undefined) return [];
    const outbox = noteAttempt(receiver.outbox, { isDelivered, reason }, now);
    tx.update("receiver", { ...receiver, outbox });
    return [];
  };
};
