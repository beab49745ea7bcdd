/** Reads docker's long form of a flag's value: `type=bind,source=/a,"volume-opt=o=a,b",readonly`. */
import { parseSwitch } from "../../shared/util/typed-text.ts";
import { type Parse, parsePair, usageError } from "../base/units.ts";
import { type Document, getAt, setAt } from "./document-path.ts";

/** Names the field that a key sets. `parsePair` adds to a map, and `parseItem` to a list. */
export type KeyRule = readonly [path: string, parse?: Parse];

export const parseItem: Parse = (value) => [value];

/** Go also reads `t` and `f` as booleans. */
export const parseBoolean: Parse = (value, flag) => {
  const isOn = /^[tf]$/i.test(value) ? /t/i.test(value) : parseSwitch(value);
  if (isOn === undefined) throw usageError(flag, value, "true or false");
  return isOn;
};

export const oneOf =
  (...choices: readonly string[]): Parse =>
  (value, flag) => {
    const choice = choices.find((one) => one === value.toLowerCase());
    if (choice === undefined) throw usageError(flag, value, `one of ${choices.join(", ")}`);
    return choice;
  };

/** @param expected continues "expected …" in the refusal of an unknown key */
export function longForm(
  value: string,
  flag: string,
  keys: Readonly<Record<string, KeyRule>>,
  expected: string,
): Document {
  const rules = new Map(Object.entries(keys));
  const document: Document = {};
  for (const field of csvFields(value, flag)) {
    const [, key = "", given] = /^([^=]*)(?:=(.*))?$/s.exec(field) ?? [];
    if (key !== key.trim()) throw usageError(flag, key, "a key without spaces around it");
    const [path, parse] = rules.get(key.toLowerCase()) ?? [];
    if (path === undefined) throw usageError(flag, key, expected);
    if (given === undefined && parse !== parseBoolean) throw usageError(flag, key, `${key}=VALUE`);
    const parsed = parse === undefined ? given : parse(given ?? "true", flag);
    setAt(document, path, merged(getAt(document, path), parsed, parse));
  }
  return document;
}

function merged(before: unknown, added: unknown, parse: Parse | undefined): unknown {
  if (parse === parseItem) return [before ?? [], added].flat();
  return parse === parsePair ? Object.assign({}, before, added) : added;
}

/** A field in double quotes may hold commas, and two quotes in it stand for one. */
function csvFields(line: string, flag: string): readonly string[] {
  const fields = [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^",]*)),/gy)];
  if (fields.map(([whole]) => whole).join("") !== `${line},`) {
    throw usageError(flag, line, 'quotes only around a whole field, like "key=a,b"');
  }
  return fields.map(([, quoted, plain = ""]) => quoted?.replaceAll('""', '"') ?? plain);
}
