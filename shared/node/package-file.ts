/** Finds the package's own files, such as its programs, from the sources and from a bundle. */
import { fileURLToPath } from "node:url";

/** False where the sources run, as in unit tests. Threads and helpers start only from a build. */
export const IS_BUILT: boolean = !import.meta.url.endsWith(".ts");

const ROOT = IS_BUILT
  ? import.meta.url.slice(0, import.meta.url.lastIndexOf("/dist/") + 1)
  : new URL("../../", import.meta.url);

/**
 * Use this instead of import.meta.url, because a bundle mixes modules of many folders.
 *
 * @param path from the package's root, such as "dist/agent/main.js"
 */
export function packageFile(path: string): string {
  return fileURLToPath(new URL(path, ROOT));
}
