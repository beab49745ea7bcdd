/** Measures env files without expanding their variables. */

import { PastLimit, YAML_LIMITS } from "./yaml-limits.ts";

/** A value in quotes may span lines, and one in single quotes is taken as it is. */
export const ASSIGNMENT: RegExp =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:('[^']*')|("[\s\S]*?(?<!\\)"|.*))/gm;
const VARIABLE = /\\\$|\$\$|\$\{?(\w+)/g;

/**
 * Throws PastLimit. Of `${A:-$B}` it counts both variables.
 * @param lengths has the expanded lengths of earlier variables, and gets those of this file
 */
export function measureEnvFile(text: string, lengths: Map<string, number>): void {
  let total = 0;
  for (const [, name = "", literal = "", value = ""] of text.matchAll(ASSIGNMENT)) {
    let length = literal.length + value.length;
    for (const [, used = ""] of value.matchAll(VARIABLE)) length += lengths.get(used) ?? 0;
    lengths.set(name, length);
    total += length;
    if (total > YAML_LIMITS.characters)
      throw new PastLimit(YAML_LIMITS.characters, "characters once its variables are expanded");
  }
}
