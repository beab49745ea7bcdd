/**
 * Finds the running values that unset variables would empty. Compose names such variables, but not
 * their places. A second reading, in which each variable has a mark as its value, shows those.
 */
import type { StackSpec } from "../../../../shared/domain/api/stack.ts";

/** Values by their place, like "the variable KEY of shop_web". */
export type Values = ReadonlyMap<string, string>;

const VARIABLE = "the variable ";
/** The leader and the placing of paths rewrite these. A label has the image as the file names it. */
const REWRITTEN = ["Image", "Mounts", "Networks"];
const FILES_WORDS = new Map([
  ["Args", "the command"],
  ["Command", "the entrypoint"],
  ["Dir", "working_dir"],
  ["User", "the user"],
  ["Hostname", "the hostname"],
  ["PublishedPort", "a published port"],
  ["com.docker.stack.image", "the image"],
]);
const CONTEXT_LENGTH = 40;

export function valuesOf({ Services, Configs }: Pick<StackSpec, "Services" | "Configs">): Values {
  const values = new Map<string, string>();
  const visit = (owner: string, path: readonly string[], value: unknown): void => {
    const key = path.at(-1) ?? "";
    const add = (what: string, text: string) => values.set(`${what} of ${owner}`, text);
    if (typeof value !== "object" || value === null) {
      const field = path.at(-2) === "Labels" ? `the label ${key}` : path.slice(-3).join(".");
      const what = FILES_WORDS.get(key) ?? field;
      add(key === "PublishedPort" ? `${what} for ${path.at(-2)}` : what, String(value ?? ""));
    } else if (!Array.isArray(value)) {
      for (const [name, one] of Object.entries(value))
        if (!REWRITTEN.includes(name)) visit(owner, [...path, name], one);
    } else if (key === "Env") {
      for (const [name, ...rest] of value.map((one) => one.split("=")))
        if (rest.length > 0) add(VARIABLE + name, rest.join("="));
    } else if (typeof value[0] === "string") visit(owner, path, value.join(" "));
    else
      for (const [at, one] of value.entries()) visit(owner, [...path, one.TargetPort ?? at], one);
  };
  for (const spec of Services) visit(spec.Name ?? "", [], spec);
  for (const { Name, Data = "" } of Configs) values.set(`the content of ${Name}`, atob(Data));
  return values;
}

/** Returns the variables that are worth a second reading. An unchanged deploy has none. */
export function suspects(warnings: string, running: Values, next: Values): readonly string[] {
  // The file says nothing of the fields that only the running spec has, unless it can drop them.
  const mayDrop = (place: string): boolean =>
    [VARIABLE, "the content", ...FILES_WORDS.values()].some((words) => place.startsWith(words));
  const changed = [...running].flatMap(([place, value]) =>
    value !== "" && value !== (next.get(place) ?? (mayDrop(place) ? "" : value)) ? place : [],
  );
  const warned = [...warnings.matchAll(/The \\?"(\w+)\\?" variable is not set/g)];
  // Compose says nothing of a `KEY` without a value, which passes the shell's variable on.
  const passed = changed.flatMap((place) =>
    next.has(place) ? [] : (new RegExp(`^${VARIABLE}(\\w+) `).exec(place)?.[1] ?? []),
  );
  return changed.length === 0
    ? []
    : [...new Set([...warned.map(([, name = ""]) => name), ...passed])];
}

/** The values of a second reading, and the variable for which each mark stands. */
export interface Marked {
  readonly values: Values;
  readonly marks: ReadonlyMap<string, string>;
}

/** Returns one doubt for each variable. It quotes no value. */
export function emptiedValues(
  running: Values,
  next: Values,
  { values, marks }: Marked,
): readonly string[] {
  const anyMark = new RegExp(`(${[...marks.keys()].join("|")})`);
  const lost = [...values].flatMap(([place, marked]) => {
    const parts = marked.split(anyMark);
    const texts = parts.map((part) => (marks.has(part) ? "" : part));
    const [was, becomes] = [dense(running.get(place) ?? ""), dense(next.get(place) ?? "")];
    // If the value is more than the text around the marks, a default has taken their place.
    if (was === "" || was === becomes || dense(texts.join("")) !== becomes) return [];
    return parts.flatMap((part, at) =>
      marks.has(part) && hasTextBetween(was, texts.slice(0, at), texts.slice(at))
        ? { mark: part, place }
        : [],
    );
  });
  return [...marks].flatMap(([mark, name]) => {
    const places = [...new Set(lost.flatMap((one) => (one.mark === mark ? one.place : [])))];
    if (places.length === 0) return [];
    const advice = "Set it in .env or the shell, to an empty value if you mean that";
    return `${name} is not set, so its value would be missing from ${places.join(", ")}. ${advice}`;
  });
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
