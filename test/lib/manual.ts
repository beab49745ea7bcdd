/** Reads the manual's blocks of code, so that tests run them as they are written. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export const CHECKOUT = fileURLToPath(new URL("../..", import.meta.url));

/** Returns the text of each block of code in `markdown`, also of those inside a list. */
function blocksIn(markdown: string): readonly string[] {
  return [...markdown.matchAll(/^ *```\w*\n([\s\S]*?)^ *```/gm)].map(([, text = ""]) => text);
}

/**
 * Returns the blocks of a page, or of its section or subsection with that heading. `page` counts
 * from the root.
 */
export function blocksOf(page: string, heading?: string): readonly string[] {
  const text = readFileSync(`${CHECKOUT}${page}`, "utf8");
  if (heading === undefined) return blocksIn(text);
  const sections = [...text.split(/^## /m), ...text.split(/^###? /m)];
  const section = sections.find((one) => one.startsWith(`${heading}\n`));
  const blocks = blocksIn(section ?? "");
  if (blocks.length === 0) throw new Error(`${page} has no commands below "${heading}"`);
  return blocks;
}
