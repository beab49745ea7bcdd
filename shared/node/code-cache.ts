/**
 * Runs the build's bundles from V8's bytecode, which saves a third of a manager's start. Node's own
 * cache leaves out the functions that have not run, and `vm` takes a cache only for scripts. So
 * build.mjs makes each bundle a script.
 *
 * INVARIANT: a bundle's name contains a hash of its text. V8 checks only the text's length.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Script } from "node:vm";

/** What a bundle's text evaluates to. */
type Program = (require: NodeJS.Require, url: string) => Promise<void>;

/** Releases of Node.js patch V8 without changing the version that V8 checks. */
const cacheOf = (bundle: string): string => `${bundle}.${process.version}-${process.arch}.cache`;

function readCache(bundle: string): { readonly cachedData?: Buffer } {
  try {
    return { cachedData: readFileSync(cacheOf(bundle)) };
  } catch {
    return {}; // the bundle only starts more slowly
  }
}

/** V8 ignores a cache that was made with other flags, and compiles the text. */
function load(bundle: string, filename: string): Script {
  return new Script(readFileSync(bundle, "utf8"), { filename, ...readCache(bundle) });
}

function hasUsableCache(bundle: string): boolean {
  // Under another name, or V8 would reuse this lazy compilation for the new cache.
  return existsSync(cacheOf(bundle)) && load(bundle, "trial").cachedDataRejected === false;
}

/** @param bundle an absolute path */
export function runBundle(bundle: string): Promise<void> {
  const url = pathToFileURL(bundle).href;
  const program: Program = load(bundle, url).runInThisContext();
  return program(createRequire(bundle), url);
}

/**
 * Compiles all bundles below a folder for the Node.js that calls it.
 * @returns the bundles whose cache was missing or unusable
 */
export async function writeCaches(folder: string): Promise<readonly string[]> {
  // Here, because every thread's start loads this file.
  const { setFlagsFromString } = await import("node:v8");
  const { writeFileAtomic } = await import("./atomic-file.ts");
  const stale = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".js"))
    .map((name) => join(folder, name))
    .filter((bundle) => !hasUsableCache(bundle));
  for (const bundle of stale) {
    // All functions, not only the outermost. The cache records the flags, so they go back first.
    setFlagsFromString("--no-lazy");
    const script = new Script(readFileSync(bundle, "utf8"), {
      filename: pathToFileURL(bundle).href,
    });
    setFlagsFromString("--lazy");
    // V8 has no checksum, so a cache must be whole before it has its name.
    await writeFileAtomic(cacheOf(bundle), script.createCachedData(), 0o644);
  }
  return stale;
}
