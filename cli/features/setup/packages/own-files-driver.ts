/** Reads the files of this Skep, be it a built checkout or an installed package of any kind. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { outputOf } from "../../../../shared/node/programs/run.ts";
import type { Entry, Tree } from "./archives.ts";
import { SHELLS, type Skep } from "./contents.ts";

/** npm packs them without being told. */
const ALWAYS = ["package.json", "README.md", "LICENSE"];
const HELP_TIMEOUT_MS = 60_000;

export async function readOwnFiles(): Promise<Skep> {
  const manifest: { readonly version: string; readonly files: readonly string[] } = JSON.parse(
    readFileSync(packageFile("package.json"), "utf8"),
  );
  const completions = new Map<string, Entry>();
  for (const [shell, path] of Object.entries(SHELLS)) {
    completions.set(path, { data: Buffer.from(await printedBy("skep", "completion", shell)) });
  }
  return {
    version: manifest.version,
    files: readTree([...ALWAYS, ...manifest.files]),
    help: { skep: await printedBy("skep", "--help"), skepd: await printedBy("skepd", "--help") },
    completions,
  };
}

function printedBy(command: string, ...args: readonly string[]): Promise<string> {
  const script = packageFile(`cli/bin/${command}.js`);
  return outputOf([process.execPath, script, ...args], { limitMs: HELP_TIMEOUT_MS });
}

/** @param patterns as in the `files` of package.json */
function readTree(patterns: readonly string[]): Tree {
  const paths = patterns.flatMap((pattern) => {
    const [, folder = pattern, anyDepth, ending = ""] =
      /^(.*?)\/(\*\*\/)?\*(.*)$/.exec(pattern) ?? [];
    const isDeep = folder === pattern || anyDepth !== undefined;
    return filesAt(folder).filter(
      (path) => path.endsWith(ending) && (isDeep || !path.includes("/", folder.length + 1)),
    );
  });
  return new Map(
    paths.sort().map((path) => {
      const data = readFileSync(packageFile(path));
      // Not by its mode: on a Windows drive under WSL, every file is executable.
      return [path, { data, isProgram: data.toString("latin1", 0, 2) === "#!" }];
    }),
  );
}

function filesAt(path: string): readonly string[] {
  const file = packageFile(path);
  if (!existsSync(file)) return [];
  if (!statSync(file).isDirectory()) return [path];
  return readdirSync(file)
    .filter((name) => !/^(\.DS_Store$|\._|node_modules$)/.test(name))
    .flatMap((name) => filesAt(`${path}/${name}`));
}
