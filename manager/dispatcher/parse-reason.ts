/** Validates the reason that an agent sends beside a task's error. */

import { utf8Text } from "../../shared/domain/api/json-bytes.ts";
import type { ReasonKind, TaskReason } from "../../shared/domain/task-reasons/reason.ts";
import { jsonIn } from "../../shared/util/json.ts";
import { plainLine } from "../../shared/util/plain-text.ts";

const MAX_REASON_BYTES = 2_048;

type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === "string" && value === plainLine(value);
const integer: Check = Number.isSafeInteger;
const amount: Check = (value) => Number.isFinite(value) && Number(value) >= 0;

function oneOf(...values: readonly unknown[]): Check {
  return (value) => values.includes(value);
}

function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.length > 0 && value.every(check);
}

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

const volumes = listOf(text);
/** Skep advises deleting this file, so a node can't name just any. */
const noteFile: Check = (value) =>
  text(value) && /^\/.*\/mounts\/[\w.%-]+-[0-9a-f]{12}$/.test(String(value));

/** The kinds that nodes know, with the fields that they may set. */
const FIELDS: {
  readonly [Kind in ReasonKind]?: {
    readonly [Field in keyof (TaskReason & { readonly kind: Kind })]?: Check;
  };
} = {
  pulling: { bytes: amount, size: amount },
  unpacking: {},
  exit: {
    code: integer,
    cause: optional(oneOf("unhealthy", "out-of-memory")),
    detail: optional(text),
  },
  "no-image": { image: text, detail: optional(text) },
  "port-taken": { port: optional(integer) },
  "silent-path": { path: text },
  "slow-engine": { call: oneOf("start", "stop"), mounts: listOf(text) },
  "device-in-use": { task: text },
  "start-period": { ms: amount },
  "not-healthy-yet": {},
  "no-container": {},
  "engine-ended": {},
  "node-shutdown": {},
  "not-listening": {
    port: integer,
    address: optional(text),
    otherPorts: optional(listOf(integer)),
  },
  "volume-fault": {
    volumes,
    fault: oneOf("missing", "replaced"),
    hostname: text,
    noteFile: optional(noteFile),
    unmounted: optional(text),
  },
  "earlier-writer": { volumes, task: text },
  "leftover-writer": {
    volumes,
    writer: text,
    hostname: optional(text),
    swarmService: optional(text),
  },
  other: {},
};

/**
 * Drops unknown fields. Returns undefined for a reason that is too large, invalid or of an unknown
 * kind. The status still counts then, and its text tells the reason.
 */
export function parseReason(json: Uint8Array | null | undefined): TaskReason | undefined {
  if (!json?.length || json.length > MAX_REASON_BYTES) return undefined;
  const given: Readonly<Record<string, unknown>> = Object(jsonIn(utf8Text(json)));
  const { kind } = given;
  if (typeof kind !== "string" || !Object.hasOwn(FIELDS, kind)) return undefined;
  const fields = Object.entries<Check>(FIELDS[kind as ReasonKind] ?? {});
  if (!fields.every(([name, check]) => check(given[name]))) return undefined;
  const known = fields.flatMap(([name]) => (name in given ? [[name, given[name]]] : []));
  return { kind, ...Object.fromEntries(known) };
}
