/** Generates arbitrary well-formed messages from proto/. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import protobuf from "protobufjs";
import { TASK_STATES } from "../../shared/domain/task-state.ts";

const FOLDER = fileURLToPath(new URL("../../proto", import.meta.url));

const root = new protobuf.Root();
root.resolvePath = (_origin, path) => join(FOLDER, basename(path));
root.loadSync(readdirSync(FOLDER).filter((name) => name.endsWith(".proto")));
root.resolveAll();

/** Without these, most messages fail the first check. */
const WORDS = ["process", "docker", "healthy", "tcp", "host", "10.0.0.5", "127.0.0.1", "key/1"];

const LONG = "x".repeat(300_000);
/** Larger than a log entry may be, smaller than a gRPC message. */
const HUGE = "x".repeat(9 << 20);

/** More would take too long to generate. */
const MOST_REPEATED_BYTES = 12 << 20;

const MAX_DEPTH = 6;

/** @param known strings from the cluster, such as ids of others' tasks */
export function messages(name: string, known: readonly string[]): fc.Arbitrary<object> {
  return messageOf(root.lookupType(`skep.v1.${name}`), known, 0);
}

function messageOf(
  type: protobuf.Type,
  known: readonly string[],
  depth: number,
): fc.Arbitrary<object> {
  if (depth > MAX_DEPTH) return fc.constant({});
  const choices = type.oneofsArray.filter(({ fieldsArray }) => fieldsArray.length > 1);
  const chosen = new Set(choices.flatMap(({ fieldsArray }) => fieldsArray));
  const plain = type.fieldsArray.filter((field) => !chosen.has(field));
  const fields = Object.fromEntries(
    plain.map((field) => [field.name, valuesOf(field, known, depth)]),
  );
  const all = fc.record(fields, { requiredKeys: [] });
  const parts = choices.map(({ fieldsArray }) =>
    fc.oneof(
      ...fieldsArray.map((field) => fc.record({ [field.name]: valuesOf(field, known, depth) })),
    ),
  );
  return fc.tuple(all, ...parts).map((found) => Object.assign({}, ...found));
}

function valuesOf(
  field: protobuf.Field,
  known: readonly string[],
  depth: number,
): fc.Arbitrary<unknown> {
  const one = (): fc.Arbitrary<unknown> =>
    field.resolvedType instanceof protobuf.Type
      ? messageOf(field.resolvedType, known, depth + 1)
      : scalarOf(field.type, known);
  if (field.map) return fc.dictionary(textOf(known), one() as fc.Arbitrary<string>, { maxKeys: 5 });
  if (!field.repeated) return one();
  const many = one().chain((item) => {
    const fitting = Math.ceil(MOST_REPEATED_BYTES / JSON.stringify(item).length);
    const max = Math.min(20_000, fitting);
    return fc.integer({ min: Math.min(1_000, max), max }).map((n) => Array(n).fill(item));
  });
  return fc.oneof(
    { weight: 30, arbitrary: fc.array(one(), { maxLength: 5 }) },
    { weight: 1, arbitrary: many },
  );
}

function scalarOf(type: string, known: readonly string[]): fc.Arbitrary<unknown> {
  switch (type) {
    case "string":
      return textOf(known);
    case "bytes":
      return fc.oneof(fc.uint8Array({ maxLength: 64 }), fc.constant(new Uint8Array(32)));
    case "bool":
      return fc.boolean();
    case "double":
      return fc.double();
    case "uint32":
      return fc.oneof(
        { weight: 8, arbitrary: fc.constantFrom(...Object.values(TASK_STATES), 80, 65_535) },
        { weight: 1, arbitrary: fc.integer({ min: 0, max: 0xffff_ffff }) },
      );
    case "int32":
      return fc.integer();
    case "uint64":
      return fc.oneof(fc.nat(1_000), fc.maxSafeNat());
    case "int64":
      return fc.oneof(fc.nat(1_000), fc.maxSafeInteger());
    default:
      throw new Error(`${type}: no values for fields of this type yet`);
  }
}

function textOf(known: readonly string[]): fc.Arbitrary<string> {
  return fc.oneof(
    { weight: 600, arbitrary: fc.constantFrom("", ...WORDS, ...known) },
    { weight: 300, arbitrary: fc.string({ unit: "binary", maxLength: 20 }) },
    { weight: 100, arbitrary: fc.constantFrom(LONG, "\u001b[2J", "__proto__") },
    { weight: 3, arbitrary: fc.constant(HUGE) },
  );
}
