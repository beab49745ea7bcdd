/** Compares two documents of the API, field by field. */

import type { FieldChange } from "../../../shared/domain/api/plan-report.ts";
import { HIDDEN, withoutValues } from "../../../shared/domain/specs/private-fields.ts";
import { type Change, changesBetween } from "../../../shared/util/changes.ts";
import type { Shape } from "../../../shared/util/document.ts";

type Value = string | number | boolean;
type Words = readonly string[];
type Document = Readonly<Record<string, unknown>>;

/** Lists of objects are compared by these, so that a new port is not a change of all ports. */
const NAMES = ["Target", "SecretName", "ConfigName", "Name", "TargetPort"] as const;

/** For these fields, 0 or false means something else than no value. */
const ZERO_COUNTS = /\.(?:Init|MemorySwappiness|SwapBytes)$/;
/** In these maps a key counts without a value, such as a network's option `encrypted`. */
const EMPTY_COUNTS = /(?:^|\.)(?:Labels|Options|DriverOpts|Sysctls)\./;

export function fieldChanges(before: object, after: object): readonly FieldChange[] {
  return changesBetween(flatten(before), flatten(after), isSame)
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name: Field, from, to }) => {
      // Two lists may have the same words, split differently.
      const isAmbiguous = shown(from) === shown(to);
      const [From, To] = [from, to].map((one) => (isAmbiguous ? JSON.stringify(one) : shown(one)));
      return { Field, ...(From !== undefined && { From }), ...(To !== undefined && { To }) };
    });
}

/**
 * Compares the whole specs, and marks the fields that differ from their hidden form.
 * @param showsValues false to return that form in place of such a field's values
 */
export function shownChanges<Spec extends object>(
  before: Spec,
  after: Spec,
  shape: Shape<Spec>,
  showsValues: boolean,
): readonly FieldChange[] {
  const [old, next] = [before, after].map((spec) => ({
    whole: flatten(spec),
    open: flatten(withoutValues(spec, shape)),
  }));
  return fieldChanges(before, after).map((change) => {
    const { Field } = change;
    const isOpen = [old, next].every(
      (side) => JSON.stringify(side?.whole.get(Field)) === JSON.stringify(side?.open.get(Field)),
    );
    if (isOpen) return change;
    if (showsValues) return { ...change, IsPrivate: true };
    const [From, To] = [old, next].map((side) =>
      side?.whole.has(Field) ? (shown(side.open.get(Field)) ?? HIDDEN) : undefined,
    );
    // An item of a list that has no name is named by its JSON, which has the values too.
    const isNamed = old?.open.has(Field) || next?.open.has(Field);
    return {
      Field: isNamed ? Field : Field.replace(/\.\{.*/s, ""),
      ...(From !== undefined && { From }),
      ...(To !== undefined && { To }),
      IsPrivate: true,
    };
  });
}

/** As in Go's encoder, a zero, false, and an empty string, list or object are the same as none. */
function isSame({ name, from, to }: Change<Value | Words>): boolean {
  if (JSON.stringify(from) === JSON.stringify(to)) return true;
  return isNone(from) && isNone(to) && !ZERO_COUNTS.test(name);
}

function shown(value: Value | Words | undefined): Value | undefined {
  return typeof value === "object" ? value.join(" ") : value;
}

function isNone(value: Value | Words | undefined): boolean {
  return value === undefined || value === 0 || value === false;
}

function flatten(document: object): ReadonlyMap<string, Value | Words> {
  const values = new Map<string, Value | Words>();
  const visit = (path: string, value: unknown): void => {
    if (value === undefined || value === null) return;
    if (value === "" && !EMPTY_COUNTS.test(path)) return;
    if (Array.isArray(value)) visitList(path, value);
    else if (typeof value === "object") {
      for (const [key, inner] of Object.entries(value)) visit(`${path}${path && "."}${key}`, inner);
    } else values.set(path, value as Value);
  };
  const visitList = (path: string, list: readonly unknown[]): void => {
    if (path.endsWith(".Env")) {
      for (const text of list.map(String)) {
        const at = text.indexOf("=");
        values.set(`${path}.${at < 0 ? text : text.slice(0, at)}`, text.slice(at + 1));
      }
      return;
    }
    if (!list.every((item) => typeof item === "object" && item !== null)) {
      if (list.length > 0) values.set(path, list.map(String));
      return;
    }
    const names = (list as readonly Document[]).map((item) => nameOf(item));
    const distinct = new Set(names).size === names.length;
    list.forEach((item, at) => {
      visit(`${path}.${distinct ? names[at] : at}`, item);
    });
  };
  visit("", document);
  return values;
}

function nameOf(item: Document): unknown {
  const key = NAMES.find((name) => item[name] !== undefined);
  return key === undefined ? JSON.stringify(item) : item[key];
}
