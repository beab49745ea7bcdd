/**
 * Defines what the two nodes say on a stream. Each record ends with NUL. The target asks once:
 *
 * - `pass`: the source sends the paths of changed files, an empty record and a `Plan`. From then on
 *   the two rsyncs talk.
 * - `confirm`, after the last pass: the source sends a `Confirmation`.
 *
 * Each node treats the other's records as hostile.
 */
import {
  boolean,
  choice,
  conform,
  integer,
  map,
  object,
  refuse,
  type Shape,
  show,
  string,
} from "../../../../shared/util/document.ts";
import type { VolumeSettings } from "../../../runtime/runtime-volumes.ts";

export interface Request {
  readonly ask: "pass" | "confirm";
  readonly pass: number;
  readonly isLast: boolean;
  /** The plan that the target has last carried out. It is empty if the target knows none. */
  readonly planId: string;
  /** The target has no file yet, so it needs no paths. */
  readonly isEmpty: boolean;
  readonly keepsOwners: boolean;
  /** The id of a container's root on the target. */
  readonly rootUid: number;
}

export interface Plan extends VolumeSettings {
  readonly planId: string;
  /** The room that the whole volume takes. */
  readonly bytes: number;
  readonly changedBytes: number;
  readonly changedLength: number;
  readonly changedFiles: number;
  readonly isSparse: boolean;
  readonly isCompressed: boolean;
}

export interface Confirmation {
  /** Nothing has written to the volume since the plan was made. */
  readonly isUnchanged: boolean;
}

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);

function parser<Message>(
  fields: { readonly [Name in keyof Message]: Shape<Message[Name]> },
): (record: string) => Message {
  const shape = object(fields as Record<string, Shape>);
  return (record) => {
    const message = conform(parseRecord(record), shape, "");
    const absent = Object.keys(fields).find((name) => message[name] === undefined);
    if (absent !== undefined) refuse(absent, "expected a value from the other node");
    return message as Message;
  };
}

function parseRecord(record: string): unknown {
  try {
    return JSON.parse(record);
  } catch {
    return refuse("", `the other node sent ${show(record)}; expected JSON`);
  }
}

/** The result is ASCII, so that it is the same in Latin-1. */
export function encodeMessage(message: Request | Plan | Confirmation): string {
  const escaped = (char: string): string =>
    `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${JSON.stringify(message).replace(/[^ -~]/g, escaped)}\0`;
}

export const parseRequest: (record: string) => Request = parser<Request>({
  ask: choice("pass", "confirm"),
  pass: COUNT,
  isLast: boolean,
  planId: string,
  isEmpty: boolean,
  keepsOwners: boolean,
  rootUid: COUNT,
});

export const parseConfirmation: (record: string) => Confirmation = parser<Confirmation>({
  isUnchanged: boolean,
});

const parsePlanFields = parser<Plan>({
  planId: string,
  bytes: COUNT,
  changedBytes: COUNT,
  changedLength: COUNT,
  changedFiles: COUNT,
  isSparse: boolean,
  isCompressed: boolean,
  labels: map(string),
  options: map(string),
});

export function parsePlan(record: string): Plan {
  const plan = parsePlanFields(record);
  return { ...plan, options: portableOptions(plan.options) };
}

/** `find` would take a path that begins otherwise for an option. */
export function parsePath(record: string): string {
  if (!record.startsWith("./"))
    refuse("path", `${show(record)}; expected a path inside the volume`);
  return record;
}

const OWNER_OPTIONS = /^((uid|gid)=\d+|noquota)(,((uid|gid)=\d+|noquota))*$/;
/** Podman adds these to a volume's options when it reads the option `o`. */
const DERIVED_OPTIONS = ["UID", "GID", "NOQUOTA"];

/**
 * Returns the options with which the target makes the volume, and refuses all others. `device`
 * would give the source any folder of the target, and a rename can't enter a volume with a quota.
 */
export function portableOptions(options: VolumeSettings["options"]): VolumeSettings["options"] {
  const given = Object.entries(options).filter(([name]) => !DERIVED_OPTIONS.includes(name));
  for (const [name, value] of given) {
    if (name === "o" ? OWNER_OPTIONS.test(value) : name === "copy" || name === "nocopy") continue;
    refuse("", `a volume with the option ${show(`${name}=${value}`)} can't move`);
  }
  return Object.fromEntries(given);
}
