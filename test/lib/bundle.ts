/** Bundles a test's program as skepd is bundled: a loader for TypeScript would slow it down. */
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { packageFile } from "../../shared/node/package-file.ts";

/** @returns the bundle's path */
export function bundle(source: URL, name: string = basename(source.pathname, ".ts")): string {
  // In dist/, where packageFile finds the root. The package takes no .mjs file.
  const outfile = packageFile(`dist/test/${name}.mjs`);
  buildSync({
    ...{ entryPoints: [fileURLToPath(source)], outfile, bundle: true },
    ...{ format: "esm", platform: "node", packages: "external" },
  });
  return outfile;
}
