/** The entries of the table of Compose's fields, and the remarks that follow from the table. */
import { lettersOf, nearestTo } from "../../../shared/util/spelling.ts";
import type { Remark } from "../remark.ts";

export type Field =
  /** convert/ reads the field. It may still refuse some values, which `note` names. */
  | { readonly use: "applied"; readonly note?: string }
  /** `docker compose` handles the field with all that is below it, before Skep sees the project. */
  | { readonly use: "resolved" }
  | { readonly use: "no-effect"; readonly why: string }
  /** Applied without the field, the application would be another. */
  | { readonly use: "lost"; readonly why: string; readonly instead: string }
  /** An object, or a list of objects. The name `*` stands for the user's names. */
  | { readonly use: "fields"; readonly fields: Fields };

export type Fields = Readonly<Record<string, Field>>;

export const APPLIED: Field = { use: "applied" };
export const RESOLVED: Field = { use: "resolved" };

export const appliedSo = (note: string): Field => ({ use: "applied", note });
export const noEffect = (why: string): Field => ({ use: "no-effect", why });
export const lost = (why: string, instead: string): Field => ({ use: "lost", why, instead });
export const within = (fields: Fields): Field => ({ use: "fields", fields });
export const eachNamed = (fields: Fields): Field => within({ "*": within(fields) });

/** @param names separated by spaces */
export function all(field: Field, names: string): Fields {
  return Object.fromEntries(names.split(" ").map((name) => [name, field]));
}

const UNKNOWN = "this version of Skep does not know the field. Remove it, or upgrade Skep";

/** Returns a remark for each field of `value` that is set and is not applied. */
export function remarksOn(value: unknown, field: Field, path: Remark["path"] = []): Remark[] {
  if (isUnset(value) || field.use === "applied" || field.use === "resolved") return [];
  if (field.use === "no-effect") return [{ verdict: "no-effect", path, message: field.why }];
  if (field.use === "lost") {
    return [{ verdict: "lost", path, message: `${field.why}. ${field.instead}` }];
  }
  if (Array.isArray(value))
    return value.flatMap((item, at) => remarksOn(item, field, [...path, at]));
  if (typeof value !== "object") return [];
  const { fields } = field;
  return Object.entries(value as object).flatMap(([name, inner]): Remark[] => {
    const known = fields["*"] ?? (Object.hasOwn(fields, name) ? fields[name] : undefined);
    if (known !== undefined) return remarksOn(inner, known, [...path, name]);
    if (name.startsWith("x-") || isUnset(inner)) return [];
    return [{ ...remarkOnUnknown(name, fields), path: [...path, name] }];
  });
}

/** A misspelt field is no field of a later Compose, and may be a protection such as `internal`. */
function remarkOnUnknown(name: string, fields: Fields): Omit<Remark, "path"> {
  const known = Object.keys(fields).map((field) => ({ field, name: lettersOf(field) }));
  const meant = nearestTo(lettersOf(name), known)?.field;
  return meant === undefined
    ? { verdict: "lost", message: UNKNOWN }
    : { verdict: "refused", message: `unknown field: did you mean ${meant}?` };
}

/** Compose prints some fields that the file does not have. */
export function isUnset(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  return typeof value === "object" && Object.keys(value).length === 0;
}
