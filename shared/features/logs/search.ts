/**
 * The messages of a search of logs. A manager sends each node a `LogSearch`. Nodes answer, and the
 * manager answers its client, with one `LogEntry` a line, as JSON.
 */

import type { Instant } from "../../util/clock.ts";
import {
  boolean,
  conform,
  int64,
  list,
  object,
  refuse,
  string,
  uint64,
} from "../../util/document.ts";

/** A manager serves GET to clients. A node serves POST to managers, on a stream that it opens. */
export const LOG_SEARCH_PATH = "/skep/v1/logs";
export const KEPT_LOGS_LIFE_MS: number = 7 * 24 * 3_600_000;
/** Results show this much of a task's id. */
export const SHORT_ID_LENGTH = 12;
export const MAX_PATTERN_LENGTH = 1_000;

export interface LogPattern {
  /** A regular expression in RE2's syntax. The empty one matches every line. */
  readonly grep: string;
  /** `grep` is plain text. */
  readonly isFixed: boolean;
  readonly ignoresCase: boolean;
}

export interface RequestFilter {
  /** Such as `404` or `5xx`. The empty list admits all. */
  readonly statuses: readonly string[];
  /** 0 admits all. */
  readonly slowerMs: number;
}

/** A task is searched if its service, its stack, its id or the id's first 12 characters are listed. */
export interface LogSearch extends LogPattern {
  readonly services: readonly string[];
  readonly stacks: readonly string[];
  readonly tasks: readonly string[];
  /** Set for a limited caller: the tasks of other services are left out, whatever their names. */
  readonly serviceIds?: readonly string[];
  /** Leaves out the tasks of other slots. -1: none is left out. */
  readonly slot: number;
  /** Leaves out the logs that only a container has. */
  readonly isKeptOnly: boolean;
  readonly sinceMs: Instant;
  /** 0: no end. */
  readonly untilMs: Instant;
  /** How many of each task's last matching lines are wanted. -1: all. */
  readonly tail: number;
  /** The same for each node. */
  readonly last: number;
  /** Set for a search of the edges' access logs. Without any name, that one covers all sites. */
  readonly requests?: RequestFilter;
}

export interface LogTask {
  readonly id: string;
  readonly service: string;
  /** Tells the service from a later one of the same name. */
  readonly serviceId: string;
  /** For a one-off run, the service that it is a copy of. Otherwise empty. */
  readonly runOf: string;
  /** Empty for a service without a stack. */
  readonly stack: string;
  readonly slot: number;
  /** The version of the service's spec. */
  readonly version: number;
  /** By the managers' clock. */
  readonly createdMs: Instant;
}

/** The manager adds these facts, so that no node can speak for another. */
export interface PlacedTask extends LogTask {
  readonly node: string;
  readonly host: string;
  /** The cluster no longer lists the task. */
  readonly isRemoved: boolean;
}

export interface FoundLine {
  readonly kind: "line";
  /** Has nine decimals and ends with Z, so that times compare as text. */
  readonly time: string;
  readonly task: string;
  readonly stream: "stdout" | "stderr";
  readonly text: string;
}

export interface LogRemark {
  /** "dropped": lines are gone for good. "missing": lines exist, but the search lacks them. */
  readonly kind: "dropped" | "missing";
  readonly text: string;
}

/** A task comes before its first line. An answer that lacks the end was cut off. */
export type LogEntry =
  | { readonly kind: "start"; readonly nowMs: Instant }
  | ({ readonly kind: "task" } & PlacedTask)
  | FoundLine
  | LogRemark
  | { readonly kind: "end" };

/** A node's answer begins with "start" or "refused". Empty lines show that it still works. */
export type NodeEntry =
  /** `names` has the listed services, stacks and tasks that the node has any log of. */
  | { readonly kind: "start"; readonly names: readonly string[] }
  | { readonly kind: "refused"; readonly text: string }
  | ({ readonly kind: "task" } & LogTask)
  | FoundLine
  | LogRemark
  | { readonly kind: "end" };

export const WHOLE_LOGS: LogSearch = {
  services: [],
  stacks: [],
  tasks: [],
  slot: -1,
  isKeptOnly: false,
  sinceMs: 0,
  untilMs: 0,
  tail: -1,
  last: -1,
  grep: "",
  isFixed: false,
  ignoresCase: false,
};

const SEARCH = object({
  services: list(string),
  stacks: list(string),
  tasks: list(string),
  serviceIds: list(string),
  slot: int64,
  isKeptOnly: boolean,
  sinceMs: uint64,
  untilMs: uint64,
  tail: int64,
  last: int64,
  grep: string,
  isFixed: boolean,
  ignoresCase: boolean,
  requests: object({ statuses: list(string), slowerMs: uint64 }),
});

export function parseLogSearch(document: unknown): LogSearch {
  const { requests, ...given } = conform(document, SEARCH, "");
  const filter = requests && { requests: { statuses: [], slowerMs: 0, ...requests } };
  return { ...WHOLE_LOGS, ...given, ...filter };
}

const TASK = object({
  id: string,
  service: string,
  serviceId: string,
  runOf: string,
  stack: string,
  slot: uint64,
  version: uint64,
  createdMs: uint64,
});

export function parseLogTask(document: unknown): LogTask {
  const given = conform(document, TASK, "task");
  const { id = "", service = "", serviceId = "", stack = "" } = given;
  const { runOf = "", slot = 0, version = 0, createdMs = 0 } = given;
  for (const [field, name] of Object.entries({ id, service, serviceId })) {
    if (!/^\w[\w.-]{0,254}$/.test(name)) refuse(`task.${field}`, "expected a name or an id");
  }
  return {
    id,
    service,
    serviceId,
    runOf: runOf.slice(0, 255),
    stack: stack.slice(0, 255),
    slot,
    version,
    createdMs,
  };
}

const LAST_MS = Date.UTC(9999, 11, 31);

/** Formats a time as `FoundLine.time`. `nanos` counts below the millisecond. */
export function logTime(ms: Instant, nanos = 0): string {
  const date = new Date(Math.min(Math.max(ms, 0), LAST_MS) || 0).toISOString();
  return `${date.slice(0, -1)}${String(nanos % 1e6).padStart(6, "0")}Z`;
}

export function encodeEntries(entries: readonly (LogEntry | NodeEntry)[]): string {
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join("");
}

/** JSON may write each byte of the longest line as six characters. */
const MAX_ENTRY_LENGTH = 2 << 20;

/** Parses an answer that arrives in pieces of any size. */
export class EntryParser {
  #rest = "";

  push(text: string): readonly unknown[] {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    if (this.#rest.length > MAX_ENTRY_LENGTH) refuse("entry", "expected at most 2 MB");
    return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
  }
}
