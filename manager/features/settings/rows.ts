/** Makes the rows of one group of settings, and words their values. */

import type { Setting, SettingGroup } from "../../../shared/domain/api/settings-report.ts";
import type { Labels } from "../../../shared/domain/spec.ts";
import { labelsWithoutValues } from "../../../shared/domain/specs/private-fields.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { formatExactDuration } from "../../../shared/util/duration.ts";
import { formatTrimmedBytes } from "../../../shared/util/size.ts";

/** A value that is false, 0 or empty gets no row, and neither does such an item of a list. */
type Value = string | number | boolean | undefined | readonly (string | 0 | false | undefined)[];
type Marks = Pick<Setting, "IsLiteral" | "IsPrivate">;

export const LITERAL: Marks = { IsLiteral: true };
export const PRIVATE: Marks = { IsLiteral: true, IsPrivate: true };

export type Row = Omit<Setting, "Group">;

export function row(Name: string, value: Value, marks: Marks = {}): readonly Row[] {
  const items = [value].flat().filter(Boolean);
  const Value = items.map((item) => (item === true ? "Yes" : item)).join("\n");
  return items.length === 0 ? [] : [{ Name, Value, ...marks }];
}

/** Rows of the same name become one, such as those of a secret that is mounted twice. */
export function group(Group: SettingGroup, ...rows: (readonly Row[])[]): readonly Setting[] {
  const merged = new Map<string, Setting>();
  for (const one of rows.flat()) {
    const first = merged.get(one.Name);
    const Value = first === undefined ? one.Value : `${first.Value}\n${one.Value}`;
    merged.set(one.Name, { Group, ...first, ...one, Value });
  }
  return [...merged.values()];
}

export function byName(rows: readonly Row[]): readonly Row[] {
  return rows.toSorted((a, b) => compareNames(a.Name, b.Name));
}

export function labelRows(labels: Labels): readonly Row[] {
  const open = labelsWithoutValues(labels);
  const rows = Object.entries(labels).map(([Name, Value]) => ({
    Name,
    Value,
    ...(open[Name] === Value ? LITERAL : PRIVATE),
  }));
  return byName(rows);
}

/** Lists fields that have no words of their own as `Path.To.Field=value`, in a defined order. */
export function fieldsOf(value: unknown, path = ""): readonly string[] {
  if (typeof value !== "object" || value === null) return value ? [`${path}=${value}`] : [];
  if (Array.isArray(value)) return value.length > 0 ? [`${path}=${JSON.stringify(value)}`] : [];
  return Object.entries(value)
    .flatMap(([name, inner]) => fieldsOf(inner, path === "" ? name : `${path}.${name}`))
    .sort();
}

export function pairsOf(map: Readonly<Record<string, string>> = {}): readonly string[] {
  return Object.entries(map)
    .map(([name, value]) => `${name}=${value}`)
    .sort();
}

/** Quotes as a shell would need it, so that the arguments can be told apart. */
export function commandText(words: readonly string[] = []): string {
  return words.map(quoted).join(" ");
}

function quoted(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (word.includes("'") && !/["$`\\]/.test(word)) return `"${word}"`;
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** Empty for 0. */
export function durationText(nanos = 0): string {
  return nanos === 0 ? "" : formatExactDuration(nanos / 1e6);
}

/** Empty for 0. */
export function sizeText(bytes = 0): string {
  return bytes === 0 ? "" : formatTrimmedBytes(bytes);
}
