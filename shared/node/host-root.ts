/** Lets a skepd that runs in a container reach the files that its engine mounts. */
import { existsSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { join } from "node:path";

/** This is the kernel's limit. */
const MAX_LINKS = 40;

/** Returns the text that precedes each path of the host. It is empty outside of containers. */
export function hostRoot(): string {
  // A skepd in a container has the host's processes, and finds the host's files below the first.
  const isInContainer = existsSync("/.dockerenv") || existsSync("/run/.containerenv");
  return isInContainer && existsSync("/proc/1/root/dev") ? "/proc/1/root" : "";
}

/**
 * Follows the links of a path as its host would, because the kernel would start an absolute link at
 * this process's own root. The result lacks `root`, and its end need not exist.
 */
export async function followLinks(root: string, path: string): Promise<string> {
  if (root === "") return path;
  const left = path.split("/");
  let done = "/";
  for (let links = 0; left.length > 0;) {
    const next = join(done, left.shift() ?? "");
    // A failure means that this is no link. The caller's own look names any other cause.
    const target = await readlink(root + next).catch(() => undefined);
    if (target === undefined || ++links > MAX_LINKS) done = next;
    else {
      left.unshift(...target.split("/"));
      if (target.startsWith("/")) done = "/";
    }
  }
  return done;
}
