/** Bundles a test's program as skepd is bundled: a loader for TypeScript would slow it down. */
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

/** @returns the bundle's path */
export function bundle(source: URL): string {
  const name = basename(source.pathname, ".ts");
  const cache = new URL(`../../node_modules/.cache/skep/${name}.mjs`, import.meta.url);
  const outfile = fileURLToPath(cache);
  buildSync({
    ...{ entryPoints: [fileURLToPath(source)], outfile, bundle: true },
    ...{ format: "esm", platform: "node", packages: "external" },
  });
  return outfile;
}
