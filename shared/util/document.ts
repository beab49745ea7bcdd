/**
 * Validates clients' JSON. As in Swarm, field names match in any case, null means "not given", and
 * unknown fields are kept.
 */

import { cached } from "./cached.ts";
import type { ErrorReason } from "./error-reason.ts";
import { ClusterError, type ErrorCode, messageOf } from "./errors.ts";

declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean });
  decode(bytes: Uint8Array): string;
}

interface IntegerForm {
  readonly kind: "integer";
  readonly min: number;
  readonly max: number;
  /** For errors. */
  readonly expected: string;
}

type Form =
  | { readonly kind: "string" | "boolean" | "number" | "anything" | "base64" }
  | IntegerForm
  /** In any case; "" means "not given". */
  | { readonly kind: "choice"; readonly values: readonly string[] }
  | { readonly kind: "list"; readonly of: Shape }
  | { readonly kind: "map"; readonly of: Shape }
  | { readonly kind: "object"; readonly fields: Fields };

export type Fields = Readonly<Record<string, Shape>>;

export type Shape<Value = unknown> = Form & {
  /** The first API version with this field. */
  readonly since?: string;
  /** The feature level that brought the field. Absent: every node of a cluster knows it. */
  readonly level?: number;
  /** What an absent field means. `conform` does not insert it. */
  readonly default?: unknown;
  /** Only carries the type. */
  readonly is?: Value;
};
export type TypeOf<Of extends Shape> = Of extends { readonly is?: infer Value } ? Value : never;

export const string: Shape<string> = { kind: "string" };
export const boolean: Shape<boolean> = { kind: "boolean" };
export const number: Shape<number> = { kind: "number" };
export const anything: Shape<unknown> = { kind: "anything" };
export const base64: Shape<string> = { kind: "base64" };
export const integer = (
  min: number,
  max: number,
  expected = `a value from ${min} to ${max}`,
): Shape<number> => ({ kind: "integer", min, max, expected });
export const int64: Shape<number> = integer(-(2 ** 63), 2 ** 63 - 1, "a 64-bit integer");
export const uint64: Shape<number> = integer(0, 2 ** 64, "an integer of at least 0");
export const uint32: Shape<number> = integer(0, 2 ** 32 - 1, "an integer of at least 0");
export const choice = <const Values extends readonly string[]>(
  ...values: Values
): Shape<Values[number]> => ({ kind: "choice", values });
export const list = <Item>(of: Shape<Item>): Shape<readonly Item[]> => ({ kind: "list", of });
export const map = <Item>(of: Shape<Item>): Shape<Readonly<Record<string, Item>>> => ({
  kind: "map",
  of,
});
export const object = <const Of extends Fields>(
  fields: Of,
): Shape<{ readonly [Name in keyof Of]?: TypeOf<Of[Name]> }> & { readonly fields: Of } => ({
  kind: "object",
  fields,
});
export const withDefault = <Value>(
  shape: Shape<Value>,
  value: NoInfer<Value>,
): Shape<Value> & { readonly default: Value } => ({ ...shape, default: value });
export const since = <Value>(version: string, shape: Shape<Value>): Shape<Value> => ({
  ...shape,
  since: version,
});
export const atLevel = <Value>(level: number, shape: Shape<Value>): Shape<Value> => ({
  ...shape,
  level,
});

type Defaults<Of extends Fields> = {
  readonly [Name in keyof Of as Of[Name] extends { default: unknown } ? Name : never]: TypeOf<
    Of[Name]
  >;
};

export function defaultsOf<Of extends Fields>({ fields }: { readonly fields: Of }): Defaults<Of> {
  const all = Object.entries(fields).map(([name, field]) => [name, field.default]);
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

export const MAX_DEPTH = 32;
/** Also for fields that no shape reads. Some thousand levels overflow `JSON.stringify`. */
export const MAX_BODY_DEPTH = 1_000;
const SHOWN_CHARACTERS = 80;

/** @param field empty if the message needs none */
export function refuse(
  field: string,
  message: string,
  code: ErrorCode = "INVALID_ARGUMENT",
  reason?: ErrorReason,
): never {
  if (field === "") throw new ClusterError(code, message, { reason });
  const ofField = { kind: "bad-field", ...reason, field } as const;
  throw new ClusterError(code, `${field}: ${message}`, { reason: ofField });
}

/** For a text of Docker, which names an object, and says only in words which part is wrong. */
export function refusePart(field: string, part: string, message: string): never {
  refuse(field, message, "INVALID_ARGUMENT", { kind: "bad-field", part });
}

/** Shortens a value for errors. */
export function show(value: unknown): string {
  // The content may be too deep for JSON.stringify.
  if (Array.isArray(value)) return value.length === 0 ? "[]" : "[…]";
  if (typeof value === "object" && value !== null) return "{…}";
  const text = JSON.stringify(value) ?? String(value);
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
}

export function parseJson(bytes: Uint8Array): unknown {
  let document: unknown;
  try {
    document = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (error) {
    // V8 quotes the text around the fault, which may be a password.
    const message = `body: invalid JSON: ${messageOf(error).replace(/, (?:\.\.\.)?".*/s, "")}`;
    throw new ClusterError("INVALID_ARGUMENT", message, { cause: error });
  }
  if (bytes.length > 2 * MAX_BODY_DEPTH && isDeeperThan(document, MAX_BODY_DEPTH)) {
    refuse("body", `expected at most ${MAX_BODY_DEPTH} levels of nesting`);
  }
  return document;
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => isDeeperThan(inner, levels - 1));
}

/**
 * @param path names the value in errors; empty for a whole body
 * @returns a copy with the schema's field names, without nulls
 */
export function conform<Value>(value: unknown, shape: Shape<Value>, path: string): Value {
  return conformAt(value, shape, path, 0) as Value;
}

/** Refuses a field that the shape lacks. A misspelled one could leave a login with more rights. */
export function onlyKnown<Given extends object>(given: Given, fields: Fields): Given {
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(fields, name));
  if (unknown === undefined) return given;
  return refuse(show(unknown), `expected one of ${Object.keys(fields).join(", ")}`);
}

function conformAt(value: unknown, shape: Shape, path: string, depth: number): unknown {
  if (depth > MAX_DEPTH) refuse(path, `expected at most ${MAX_DEPTH} levels of nesting`);
  switch (shape.kind) {
    case "string":
      return typeof value === "string" ? value : mismatch(path, value, "a string");
    case "boolean":
      return typeof value === "boolean" ? value : mismatch(path, value, "true or false");
    case "number":
      return typeof value === "number" ? value : mismatch(path, value, "a number");
    case "base64":
      return conformBase64(value, path);
    case "integer":
      return conformInteger(value, shape, path);
    case "choice":
      return conformChoice(value, shape.values, path);
    case "list":
      if (!Array.isArray(value)) return mismatch(path, value, "a list");
      return conformItems(value, shape.of, path, depth);
    case "map":
      return conformFields(value, { fields: NO_FIELDS, rest: shape.of }, path, depth);
    case "object":
      return conformFields(value, { fields: shape.fields, rest: anything }, path, depth);
    case "anything":
      return conformAnything(value, path, depth);
  }
}

function mismatch(path: string, value: unknown, expected: string): never {
  // In place of a list or an object, a text is often variables or a command, with their passwords.
  const isWhole = typeof value === "string" && /[\s=]/.test(value) && /list|object/.test(expected);
  const shown = isWhole ? "a string" : show(value);
  return refuse(path === "" ? "body" : path, `${shown}: expected ${expected}`);
}

function conformBase64(value: unknown, path: string): string {
  if (
    typeof value !== "string" ||
    !/^[A-Za-z0-9+/]*={0,2}$/.test(value) ||
    value.length % 4 !== 0
  ) {
    // The value is usually a secret.
    return refuse(path, "expected standard base64 with padding");
  }
  return value;
}

function conformInteger(value: unknown, range: IntegerForm, path: string): number {
  if (typeof value !== "number" || !Number.isInteger(value)) {
    return mismatch(path, value, "an integer");
  }
  if (value < range.min || value > range.max) {
    return mismatch(path, value, range.expected);
  }
  // JSON writes -0 as 0, but Object.is tells them apart.
  if (value === 0) return 0;
  // JSON.parse rounds the largest 64-bit numbers ("for ever" in Go's clients) beyond Go's range,
  // which breaks the docker CLI.
  const top = range.max > Number.MAX_SAFE_INTEGER ? floatBelow(range.max + 1) : range.max;
  return Math.max(-top, Math.min(value, top));
}

/** The next float below a power of two. */
function floatBelow(power: number): number {
  return power * (1 - Number.EPSILON / 2);
}

function conformChoice(value: unknown, values: readonly string[], path: string): unknown {
  if (value === "") return undefined;
  const found =
    typeof value === "string" ? values.find((v) => v === value.toLowerCase()) : undefined;
  return found ?? mismatch(path, value, `one of ${values.join(", ")}`);
}

/** Saves building a path for text. */
function isPlain(value: unknown, { kind }: Shape): boolean {
  return typeof value === "string" && (kind === "string" || kind === "anything");
}

function conformItems(
  items: readonly unknown[],
  of: Shape,
  path: string,
  depth: number,
): readonly unknown[] {
  return items.map((item, i) =>
    isPlain(item, of) ? item : conformAt(item, of, `${path}[${i}]`, depth + 1),
  );
}

const NO_FIELDS: Fields = {};

function conformFields(
  value: unknown,
  { fields, rest }: { readonly fields: Fields; readonly rest: Shape },
  path: string,
  depth: number,
): object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return mismatch(path, value, "an object");
  }
  const out: Record<string, unknown> = {};
  for (const [given, item] of Object.entries(value)) {
    const name = Object.hasOwn(fields, given)
      ? given
      : (namesOf(fields).get(lower(given)) ?? given);
    const at = (): string => (path === "" ? name : `${path}.${name}`);
    if (name === "__proto__") refuse(at(), "expected another name");
    if (item === null) continue;
    const shape = Object.hasOwn(fields, name) ? (fields[name] ?? anything) : rest;
    const conformed = isPlain(item, shape) ? item : conformAt(item, shape, at(), depth + 1);
    if (conformed !== undefined) out[name] = conformed;
  }
  return out;
}

const lower = (name: string): string => name.toLowerCase();
const namesByFields = new WeakMap<Fields, ReadonlyMap<string, string>>();

function namesOf(fields: Fields): ReadonlyMap<string, string> {
  const byLowerCase = () => new Map(Object.keys(fields).map((name) => [lower(name), name]));
  return cached(namesByFields, fields, byLowerCase);
}

function conformAnything(value: unknown, path: string, depth: number): unknown {
  if (Array.isArray(value)) return conformItems(value, anything, path, depth);
  if (typeof value === "object" && value !== null) {
    return conformFields(value, { fields: NO_FIELDS, rest: anything }, path, depth);
  }
  return value;
}

/**
 * Removes fields newer than an API version, which an old client would otherwise set by accident.
 */
export function dropYoungerFields(
  document: unknown,
  shape: Shape,
  isYounger: (since: string) => boolean,
): void {
  if (typeof document !== "object" || document === null) return;
  if (shape.kind === "list" && Array.isArray(document)) {
    for (const item of document) dropYoungerFields(item, shape.of, isYounger);
  }
  if (shape.kind !== "object") return;
  const values = document as Record<string, unknown>;
  for (const given of Object.keys(values)) {
    const field = shape.fields[namesOf(shape.fields).get(lower(given)) ?? given];
    if (field?.since !== undefined && isYounger(field.since)) delete values[given];
    else if (field !== undefined) dropYoungerFields(values[given], field, isYounger);
  }
}

export function versionsOf(shape: Shape): ReadonlySet<string> {
  const inner =
    shape.kind === "object" ? Object.values(shape.fields) : shape.kind === "list" ? [shape.of] : [];
  const own = shape.since === undefined ? [] : [shape.since];
  return new Set([...own, ...inner.flatMap((one) => [...versionsOf(one)])]);
}

/** `--label-rm` could not name an empty key. */
export function checkLabels(
  labels: Readonly<Record<string, string>> | undefined,
  field: string,
): void {
  if (labels !== undefined && Object.hasOwn(labels, "")) {
    refuse(field, 'label with key "": expected a key');
  }
}
