/** Reads the surface of the metrics. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { projectFiles } from "../../lib/project-files.ts";
import { type Items, literal, type Surface } from "./surface.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/** Takes Prometheus' text format. prom-client's `nodejs_*` follow the version of Node. */
export function servedMetrics(exposition: string): Surface {
  const families = exposition.matchAll(/^# TYPE (?!nodejs_)(\w+) (\w+)\n([^#].*\n)*/gm);
  return Object.fromEntries(
    [...families].map(([text, name, type]) => {
      const gives: Items = { type: literal(type) };
      for (const [, label] of text.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)) {
        gives[`label ${label}`] = "string";
      }
      return [`metric ${name}`, { gives }];
    }),
  );
}

/** Finds the metrics whose names the source spells out. They have their types, and no labels. */
export function spelledMetrics(): Surface {
  const calls = projectFiles(ROOT)
    .filter((file) => /^(agent|manager|shared)\/.*\.ts$/.test(file) && !/test(ing)?\b/.test(file))
    .map((file) => readFileSync(join(ROOT, file), "utf8"))
    .flatMap((text) => [...text.matchAll(/\b(gauge|counter|histogram)\(\s*"(\w+)"/g)]);
  return Object.fromEntries(
    calls.map(([, type, name]) => [`metric ${name}`, { gives: { type: literal(type) } }]),
  );
}
