/** Parses query strings as the API does. Pure. */
import type { Instant } from "../util/clock.ts";
import { ClusterError } from "../util/errors.ts";
import { isObject, jsonIn } from "../util/json.ts";

/** The part of `URLSearchParams` that a handler uses. It reads only the parameters in `Name`. */
export interface QueryReader<Name extends string> {
  readonly get: (name: Name) => string | null;
  readonly getAll: (name: Name) => string[];
  readonly has: (name: Name) => boolean;
}

export function refuse(parameter: string, message: string): never {
  const reason = { kind: "bad-field", field: parameter } as const;
  throw new ClusterError("INVALID_ARGUMENT", `${parameter}: ${message}`, { reason });
}

/** As in Docker, everything else is true. */
export function booleanOf<Name extends string>(
  query: QueryReader<NoInfer<Name>>,
  name: Name,
): boolean {
  const value = (query.get(name) ?? "").toLowerCase().trim();
  return !["", "0", "no", "false", "none"].includes(value);
}

/** Only Go's words for true and false. */
export function strictBooleanOf<Name extends string>(
  query: QueryReader<NoInfer<Name>>,
  name: Name,
): boolean {
  const value = query.get(name) ?? "";
  if (value === "" || ["0", "f", "F", "false", "False", "FALSE"].includes(value)) return false;
  if (["1", "t", "T", "true", "True", "TRUE"].includes(value)) return true;
  return refuse(name, `${JSON.stringify(value.slice(0, 40))}: expected true or false`);
}

export function versionOf(query: QueryReader<"version">, kind: string): number {
  const text = query.get("version") ?? "";
  const value = Number(text);
  if (!/^\d{1,16}$/.test(text) || !Number.isSafeInteger(value)) {
    refuse("version", `invalid ${kind} version '${text.slice(0, 40)}': expected an integer`);
  }
  return value;
}

/** From seconds with decimals, or a date. */
export function instantOf<Name extends string>(
  query: QueryReader<NoInfer<Name>>,
  name: Name,
): Instant | undefined {
  const text = query.get(name) ?? "";
  if (text === "") return undefined;
  const seconds = /^(\d{1,11})(?:\.(\d{1,9}))?$/.exec(text);
  if (seconds !== null) {
    return Number(seconds[1]) * 1000 + Number((seconds[2] ?? "").padEnd(3, "0").slice(0, 3));
  }
  const date = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(date)) {
    refuse(
      name,
      `${JSON.stringify(text.slice(0, 40))}: expected seconds since the epoch or a date`,
    );
  }
  return date;
}

export interface LogRange {
  readonly follow: boolean;
  /** -1 for all. */
  readonly tail: number;
  /** 0: from the start. */
  readonly sinceMs: Instant;
  /** 0: no end. `tail` counts the lines before it. */
  readonly untilMs: Instant;
}

export interface LogRequest extends LogRange {
  readonly stdout: boolean;
  readonly stderr: boolean;
}

export function logRangeOf(query: QueryReader<"follow" | "since" | "tail" | "until">): LogRange {
  const follow = booleanOf(query, "follow");
  const untilMs = instantOf(query, "until") ?? 0;
  if (follow && untilMs > 0) refuse("until", "expected no end for a log that is followed");
  return { follow, tail: tailOf(query), sinceMs: instantOf(query, "since") ?? 0, untilMs };
}

export function logRequestOf(
  query: QueryReader<"follow" | "since" | "stderr" | "stdout" | "tail" | "until">,
): LogRequest {
  const stdout = booleanOf(query, "stdout");
  const stderr = booleanOf(query, "stderr");
  if (!stdout && !stderr) {
    refuse("stdout, stderr", "Bad parameters: you must choose at least one stream");
  }
  return { stdout, stderr, ...logRangeOf(query) };
}

/** -1 for all. */
function tailOf(query: QueryReader<"tail">): number {
  const text = query.get("tail") ?? "";
  if (text === "" || text === "all") return -1;
  if (!/^\d{1,9}$/.test(text)) {
    // Docker's clients send these for "all".
    if (/^-\d{1,9}$/.test(text)) return -1;
    refuse("tail", `${JSON.stringify(text.slice(0, 40))}: expected a number of lines, or all`);
  }
  return Number(text);
}

export type Filters = ReadonlyMap<string, readonly string[]>;

/** `{"name":["a"]}` or `{"name":{"a":true}}`. Leaves out a filter without values. */
export function filtersOf(
  query: QueryReader<"filters">,
  accepted: readonly string[] | undefined,
): Filters {
  const given = parsedFilters(query, accepted, (isOn) => isOn);
  return new Map([...given].filter(([, values]) => values.length > 0));
}

/**
 * Leaves nothing out, for filters that are passed on or that delete. To Docker's prune,
 * `{"label!":{"a":false}}` spares the label, and `{"label!":[]}` spares everything.
 */
export function givenFiltersOf(
  query: QueryReader<"filters">,
  accepted: readonly string[] | undefined,
): Filters {
  return parsedFilters(query, accepted, () => true);
}

function parsedFilters(
  query: QueryReader<"filters">,
  accepted: readonly string[] | undefined,
  counts: (isOn: boolean) => boolean,
): Filters {
  const text = query.get("filters") ?? "";
  const filters = new Map<string, readonly string[]>();
  if (text === "") return filters;
  for (const [name, given] of Object.entries(parseFilters(text))) {
    if (accepted !== undefined && !accepted.includes(name)) {
      refuse("filters", `invalid filter '${name.slice(0, 40)}': expected ${accepted.join(", ")}`);
    }
    const values = valuesOf(given, counts);
    if (values === undefined) {
      refuse("filters", `${name.slice(0, 40)}: expected a list of strings`);
    }
    filters.set(name, values);
  }
  return filters;
}

function parseFilters(text: string): object {
  const parsed = jsonIn(text);
  // Go's clients encode an empty set as null.
  if (parsed === null) return {};
  if (isObject(parsed)) return parsed;
  return refuse("filters", `${JSON.stringify(text.slice(0, 40))}: expected a JSON object`);
}

function valuesOf(
  given: unknown,
  counts: (isOn: boolean) => boolean,
): readonly string[] | undefined {
  if (Array.isArray(given)) {
    return given.every((value) => typeof value === "string") ? given : undefined;
  }
  if (typeof given !== "object" || given === null) return undefined;
  const entries = Object.entries(given);
  if (!entries.every(([, on]) => typeof on === "boolean")) return undefined;
  return entries.filter(([, on]) => counts(on)).map(([value]) => value);
}
