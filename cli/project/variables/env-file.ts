/** Writes env files that Compose reads back exactly, and finds the names in one. */

import { namesIn, type Values } from "../../../shared/domain/specs/interpolation.ts";
import { ASSIGNMENT } from "../read/env-limits.ts";

export interface EnvFileNames {
  readonly defined: readonly string[];
  /** Those whose values the file reads. It may have a few too many, as from comments. */
  readonly used: readonly string[];
}

const PLAIN = /^[\w@%+=:,./-]*$/;
const ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", $: "$$" };
/** A line without a value passes on the variable of that name. */
const BARE = /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*\r?$/gm;

export function envFileText(values: Values): string {
  const quoted = (value: string): string =>
    `"${value.replace(/[\\"$\n\r]/g, (char) => ESCAPES[char] ?? `\\${char}`)}"`;
  return [...values]
    .map(([name, value]) => `${name}=${PLAIN.test(value) ? value : quoted(value)}\n`)
    .join("");
}

export function envFileNames(text: string): EnvFileNames {
  const assignments = [...text.matchAll(ASSIGNMENT)];
  const bare = [...text.replace(ASSIGNMENT, "").matchAll(BARE)].map(([, name = ""]) => name);
  return {
    defined: [...assignments.map(([, name = ""]) => name), ...bare],
    used: [...assignments.flatMap(([, , , value = ""]) => namesIn(value)), ...bare],
  };
}
