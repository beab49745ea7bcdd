/** Says what a public surface is, and finds what a later one breaks. See README.md. */

/** Maps a flag, a field or a label to its text from `typeText`. */
export type Items = Record<string, string>;

export interface Subject {
  /** What a program may send. */
  readonly takes?: Items;
  /** What a program may read. */
  readonly gives?: Items;
}

/** By names such as `skep service ls`, `metric skep_problems` and `GET /skep/v1/problems`. */
export type Surface = Record<string, Subject>;

/** @param types words such as `string` and `any`, or single values as JSON */
export function typeText(types: readonly string[], isRequired: boolean): string {
  return `${isRequired ? "" : "optional "}${[...new Set(types)].sort().join(" | ")}`;
}

export const literal = (value: string | number): string => JSON.stringify(value);

export function typesIn(text: string): readonly string[] {
  return text.replace(/^optional /, "").match(/"(?:[^"\\]|\\.)*"|[^\s|]+/g) ?? [];
}

const isRequired = (text: string): boolean => !text.startsWith("optional ");

function kindOf(type: string): string {
  return type.startsWith('"') ? "string" : /^-?\d/.test(type) ? "number" : type;
}

function covers(wide: readonly string[], narrow: readonly string[]): boolean {
  return narrow.every((type) => [type, kindOf(type), "any"].some((one) => wide.includes(one)));
}

/** All that was accepted must still be accepted. */
function takesStill(before: string, now: string): boolean {
  return covers(typesIn(now), typesIn(before)) && (isRequired(before) || !isRequired(now));
}

/** A field may get more values, such as a new kind of problem, but no other type. */
function givesStill(before: string, now: string): boolean {
  const [was, is] = [typesIn(before), typesIn(now)];
  const values = was.filter((type) => type !== kindOf(type));
  return (
    covers(was.map(kindOf), is) && covers(is, values) && (isRequired(now) || !isRequired(before))
  );
}

function changesOf(before: Items, now: Items, holds: typeof takesStill): readonly string[] {
  return Object.entries(before).flatMap(([name, was]) => {
    if (!Object.hasOwn(now, name)) return parentIn(now, name) ? [`${name} is gone`] : [];
    return holds(was, now[name]) ? [] : [`${name} was ${was}, and is ${now[name]}`];
  });
}

/** False for `body.Spec.Name` if these items lack `body.Spec`. */
function parentIn(items: Items, name: string): boolean {
  const [, parent] = /^((?:body|answer).*)(?:\.[^.[]*|\[\])$/.exec(name) ?? [];
  return parent === undefined || Object.hasOwn(items, parent);
}

function newlyRequired(before: Items, now: Items): readonly string[] {
  return Object.keys(now)
    .filter((name) => !Object.hasOwn(before, name) && isRequired(now[name]))
    .filter((name) => parentIn(before, name))
    .map((name) => `${name} is new, and required`);
}

/** Returns a line for each change that could break a program that was written against `before`. */
export function breaksOf(before: Surface, now: Surface): readonly string[] {
  return Object.entries(before).flatMap(([name, { takes = {}, gives = {} }]) => {
    const subject = now[name];
    if (subject === undefined) return [`${name} is gone`];
    return [
      ...changesOf(takes, subject.takes ?? {}, takesStill),
      ...newlyRequired(takes, subject.takes ?? {}),
      ...changesOf(gives, subject.gives ?? {}, givesStill),
    ].map((change) => `${name}: ${change}`);
  });
}
