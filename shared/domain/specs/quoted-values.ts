/**
 * Takes a spec's private values out of a text that another program has written, such as an engine's
 * error or a hook's output. private-fields.ts says which values those are.
 */
import { SERVICE_SPEC, type ServiceSpec } from "../spec.ts";
import { credentialsIn, namesCredential } from "./credentials.ts";
import { HIDDEN, withoutValues } from "./private-fields.ts";

/** Shorter values, such as `true` or `8080`, are ordinary words of a text too. */
const MIN_LENGTH = 8;
const MIN_CREDENTIAL_LENGTH = 3;

const COMMAND_FIELD = /(?:ContainerSpec\.(?:Command|Args)|\.Cmd|Healthcheck\.Test)$/;
const PROGRAM = /^[\w./+-]+$/;
const FLAG = /^--?[a-z][a-z-]*$/;
const ASSIGNMENT = /^([\w.-]+)=(.*)$/s;
const LETTER_OR_DIGIT = /[a-z\d]/i;

/** Keeps what says why a task has failed: the name of a program, and the address of a share. */
export function hideValues(text: string, spec: ServiceSpec): string {
  if (text === "") return text;
  const values: string[] = [];
  const open = withoutValues(spec, SERVICE_SPEC, (field, words) => {
    values.push(...valuesIn(field, words));
    return HIDDEN;
  });
  // A variable may repeat a name or a path that everybody sees.
  const openText = JSON.stringify(open);
  const quoted = values.flatMap(spellingsOf).filter((value) => text.includes(value));
  const hidden = quoted.filter((value) => !openText.includes(value));
  return replaceValues(text, new Map(hidden.map((value) => [value, HIDDEN])));
}

/** Returns what is worth hiding of a named value: itself, and the passwords inside it. */
export function tellingParts(name: string, value: string): readonly string[] {
  const credentials = [...(namesCredential(name) ? [value] : []), ...credentialsIn(value).values()];
  return [
    ...(value.length >= MIN_LENGTH ? [value] : []),
    ...credentials.filter(({ length }) => length >= MIN_CREDENTIAL_LENGTH),
  ];
}

/** Replaces the longest values first, and a short one only where it is a whole word. */
export function replaceValues(text: string, replacements: ReadonlyMap<string, string>): string {
  let result = text;
  for (const [value, replacement] of [...replacements].sort(([a], [b]) => b.length - a.length)) {
    result = result.replaceAll(value, (_, at: number, whole: string) => {
      const neighbours = (whole[at - 1] ?? "") + (whole[at + value.length] ?? "");
      return value.length < MIN_LENGTH && LETTER_OR_DIGIT.test(neighbours) ? value : replacement;
    });
  }
  return result;
}

function valuesIn(field: string, words: readonly string[]): readonly string[] {
  const isCommand = COMMAND_FIELD.test(field);
  if (!isCommand && !field.endsWith(".o"))
    return words.flatMap(withLines).flatMap((one) => tellingParts(field, one));
  return words.flatMap((word, at) => {
    if ((isCommand && at === 0 && PROGRAM.test(word)) || FLAG.test(word)) return [];
    const [, name = words[at - 1] ?? "", value = word] = ASSIGNMENT.exec(word) ?? [];
    return name === "addr" ? [] : withLines(value).flatMap((one) => tellingParts(name, one));
  });
}

/** A log comes line by line, and may have only the end of a key in PEM. */
function withLines(value: string): readonly string[] {
  return value.includes("\n") ? [value, ...value.split("\n").map((line) => line.trim())] : [value];
}

/** Go quotes a text much as JSON does. */
function spellingsOf(value: string): readonly string[] {
  return [value, JSON.stringify(value).slice(1, -1)];
}
