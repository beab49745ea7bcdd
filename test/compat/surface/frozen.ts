/** Reads and writes the file with the last release's surface. */
import { readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import type { Surface } from "./surface.ts";

const FILE = new URL("../testdata/surface.yaml", import.meta.url);

export function readFrozen(): { readonly release: string; readonly surface: Surface } {
  // The check for equal keys takes quadratic time.
  const { release, ...surface } = parse(readFileSync(FILE, "utf8"), { uniqueKeys: false });
  return { release, surface };
}

export function freeze(release: string, surface: Surface): void {
  const subjects = Object.keys(surface)
    .sort()
    .map((name) => {
      const parts = Object.entries(surface[name]).filter(([, all]) => Object.keys(all).length > 0);
      return [name, Object.fromEntries(parts)];
    });
  const text = stringify({ release, ...Object.fromEntries(subjects) }, { lineWidth: 0 });
  writeFileSync(
    FILE,
    `# A release's public surface: see ../surface/README.md. Do not edit.\n${text}`,
  );
}
