/** Runs parts of the last release's own code in the test's process. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { commitOf, LAST_RELEASE } from "../lib/release.ts";
import { tempFolder } from "../lib/temp-folder.ts";

const CHECKOUT = fileURLToPath(new URL("../..", import.meta.url));

/** Bundles these files of one program from git, with today's packages, and returns their exports. */
export async function loadReleased(program: string, ...files: readonly string[]) {
  const folder = tempFolder();
  const [archive, outfile] = [join(folder, "source.tar"), join(folder, "released.cjs")];
  const sources = [commitOf(LAST_RELEASE), program, "proto", "shared"];
  execFileSync("git", ["-C", CHECKOUT, "archive", "--output", archive, ...sources]);
  execFileSync("tar", ["-xf", archive, "-C", folder]);
  const contents = files.map((file) => `export * from "./${file}";`).join("\n");
  await build({
    stdin: { contents, resolveDir: join(folder, program) },
    nodePaths: [join(CHECKOUT, "node_modules")],
    define: { "import.meta.url": JSON.stringify(pathToFileURL(outfile).href) },
    tsconfigRaw: {},
    bundle: true,
    platform: "node",
    outfile,
  });
  return import(pathToFileURL(outfile).href);
}
