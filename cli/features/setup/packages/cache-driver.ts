/** The folder in which the CLI keeps Node's archives and the packages that it has built. */
import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

export function cacheFolder(env: NodeJS.ProcessEnv, platform: string = process.platform): string {
  const chosen = env["XDG_CACHE_HOME"] ?? "";
  if (isAbsolute(chosen)) return join(chosen, "skep");
  return join(
    env["HOME"] || homedir(),
    platform === "darwin" ? "Library/Caches" : ".cache",
    "skep",
  );
}

export function sha256Of(data: Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}
