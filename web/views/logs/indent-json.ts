/** Indents a line of JSON. It moves only white space: parsing would round a large number. */

import { jsonIn } from "../../../shared/util/json.ts";

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
/** Deeper levels move no further right, so that the text grows only by a factor. */
const MAX_DEPTH = 20;

/** Returns other text unchanged. */
export function indentJson(text: string): string {
  if (!/^\s*[{[]/.test(text) || jsonIn(text) === undefined) return text;
  let depth = 0;
  const breakAt = (level: number): string => `\n${"  ".repeat(Math.min(level, MAX_DEPTH))}`;
  const pieces = Array.from(text.matchAll(TOKEN), ([token]) => {
    if (token === "{" || token === "[") return token + breakAt(++depth);
    if (token === "}" || token === "]") return breakAt(--depth) + token;
    if (token === ",") return token + breakAt(depth);
    return token === ":" ? ": " : token;
  });
  return pieces.join("");
}
