/**
 * Finds the running values that unset variables would empty, and the new credentials that they
 * would leave empty. Compose names such variables, but not their places. A second reading, in which
 * each variable has a mark as its value, shows those.
 */
import type { StackSpec } from "../../../../shared/domain/api/stack.ts";
import {
  namesCredential,
  precedesCredential,
} from "../../../../shared/domain/specs/credentials.ts";
import type { UnsetVariable } from "../../../api/project-rules.ts";
import { unsetIn } from "../../../project/read/printed.ts";

interface Value {
  readonly text: string;
  /** True if a spec lacks it once it is empty. Any other that only runs is the leader's default. */
  readonly mayVanish: boolean;
  /** Its name in the service's environment. */
  readonly variable?: string;
  /** The name of its service or its config. */
  readonly owner: string;
}

/** Values by their place, like "the variable KEY of shop_web". */
export type Values = ReadonlyMap<string, Value>;

/** The leader and the placing of paths rewrite these. A label has the image as the file names it. */
const REWRITTEN = ["Image", "Mounts", "Networks"];
const FILES_WORDS = new Map([
  ["Args", "the command"],
  ["Command", "the entrypoint"],
  ["Dir", "working_dir"],
  ["User", "the user"],
  ["Hostname", "the hostname"],
  ["com.docker.stack.image", "the image"],
]);
const CONTEXT_LENGTH = 40;

export function valuesOf({ Services, Configs }: Pick<StackSpec, "Services" | "Configs">): Values {
  const values = new Map<string, Value>();
  const visit = (owner: string, path: readonly string[], value: unknown): void => {
    const key = path.at(-1) ?? "";
    if (typeof value !== "object" || value === null) {
      const field = path.at(-2) === "Labels" ? `the label ${key}` : path.slice(-3).join(".");
      const what =
        key === "PublishedPort" ? `a published port for ${path.at(-2)}` : FILES_WORDS.get(key);
      values.set(`${what ?? field} of ${owner}`, {
        text: String(value ?? ""),
        mayVanish: !!what,
        owner,
      });
    } else if (!Array.isArray(value)) {
      for (const [name, one] of Object.entries(value))
        if (!REWRITTEN.includes(name)) visit(owner, [...path, name], one);
    } else if (key === "Env") {
      for (const [variable, ...rest] of value.map((one) => one.split("="))) {
        const one = { text: rest.join("="), mayVanish: true, variable, owner };
        if (rest.length > 0) values.set(`the variable ${variable} of ${owner}`, one);
      }
    } else if (typeof value[0] === "string") visit(owner, path, value.join(" "));
    else
      for (const [at, one] of value.entries()) visit(owner, [...path, one.TargetPort ?? at], one);
  };
  for (const spec of Services) visit(spec.Name ?? "", [], spec);
  for (const { Name = "", Data = "" } of Configs)
    values.set(`the content of ${Name}`, { text: atob(Data), mayVanish: true, owner: Name });
  return values;
}

/**
 * Returns the variables that are worth a second reading. An unchanged deploy has none.
 * @param passedOn those that new services take from the shell, which lacks them
 */
export function suspects(
  warnings: string,
  running: Values,
  next: Values,
  passedOn: readonly string[],
): readonly string[] {
  const changed = [...running].filter(
    ([place, { text, mayVanish }]) =>
      text !== "" && (next.has(place) ? next.get(place)?.text !== text : mayVanish),
  );
  const hasNew = [...next].some(([place, { mayVanish }]) => mayVanish && !running.has(place));
  if (changed.length === 0 && !hasNew) return [];
  // Compose says nothing of a `KEY` without a value, which passes the shell's variable on.
  const passed = changed.flatMap(([place, { variable = [] }]) => (next.has(place) ? [] : variable));
  return [...new Set([...unsetIn(warnings), ...passed, ...passedOn.filter(namesCredential)])];
}

/** Returns the running credentials whose variables are gone, and not moved into a file. */
export function droppedCredentials(running: Values, next: Values): readonly string[] {
  return [...running].flatMap(([place, { text, variable = "" }]) => {
    const isKept =
      next.has(place) || next.has(place.replace(` ${variable} `, ` ${variable}_FILE `));
    return text !== "" && !isKept && namesCredential(variable) ? place : [];
  });
}

/** The values of a second reading, and the variable for which each mark stands. */
interface Marked {
  readonly values: Values;
  readonly marks: ReadonlyMap<string, string>;
}

/** Returns the unset variables that do harm. The result quotes no value. */
export function emptiedValues(
  running: Values,
  next: Values,
  { values, marks }: Marked,
): readonly UnsetVariable[] {
  const anyMark = new RegExp(`(${[...marks.keys()].join("|")})`);
  const owners = new Set([...running.values()].map(({ owner }) => owner));
  const lost = [...values].flatMap(([place, { text, variable = "", owner }]) => {
    const parts = text.split(anyMark);
    const texts = parts.map((part) => (marks.has(part) ? "" : part));
    const [was, becomes] = [
      dense(running.get(place)?.text ?? ""),
      dense(next.get(place)?.text ?? ""),
    ];
    // If the value is more than the text around the marks, a default has taken their place.
    if (dense(texts.join("")) !== becomes) return [];
    // A running service that lacks the value before and after has done without it so far.
    const isNew = !running.has(place) && (next.has(place) || !owners.has(owner));
    return parts.flatMap((mark, at) => {
      const name = marks.get(mark);
      if (name === undefined) return [];
      const [before, after] = [texts.slice(0, at), texts.slice(at)];
      const isLost = isNew
        ? isCredential(name, becomes === "" ? variable : "", before.join(""))
        : was !== "" && was !== becomes && hasTextBetween(was, before, after);
      return isLost ? { mark, place, isNew } : [];
    });
  });
  return [...marks].flatMap(([mark, name]) => {
    const own = lost.filter((one) => one.mark === mark);
    if (own.length === 0) return [];
    const places = [...new Set(own.map(({ place }) => place))];
    return { name, places, isNew: own.every(({ isNew }) => isNew) };
  });
}

/**
 * @param filled the service's variable, if the unset one is all of its value
 * @param before the text before the unset variable
 */
function isCredential(unset: string, filled: string, before: string): boolean {
  if (filled.endsWith("_FILE")) return false;
  return namesCredential(unset) || namesCredential(filled) || precedesCredential(before);
}

/** An empty variable in a command takes its word along, so spaces don't count. */
function dense(text: string): string {
  return text.replace(/\s/g, "");
}

/** Compares only the nearest words, because the rest of the value may have been edited. */
function hasTextBetween(was: string, before: readonly string[], after: readonly string[]): boolean {
  const whole = `\0${was}\0`;
  const left = (before.findLast(dense) ?? "\0").slice(-CONTEXT_LENGTH);
  const [word = "", signs = ""] = /^(\W*)\w*/.exec(after.find(dense) ?? "\0") ?? [];
  const start = dense(/\w*\W*$/.exec(left)?.[0] ?? "");
  const end = dense(whole.includes(dense(word)) ? word : signs) || dense(word);
  return whole.includes(start) && !whole.includes(start + end);
}
