/** Watches what `ps` would show on some systems. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const EVERY_MS = 100;

/** Returns a function that ends the watch, and gives every command line and environment seen. */
export function watchProcessLists(
  systems: readonly { file(path: string): string }[],
): () => readonly string[] {
  const seen = new Set<string>();
  const timer = setInterval(() => {
    for (const proc of systems.map((system) => system.file("/proc"))) {
      for (const pid of readdirSync(proc).filter((name) => /^\d+$/.test(name))) {
        const line = read(join(proc, pid, "cmdline"));
        if (!seen.has(line)) seen.add(line).add(read(join(proc, pid, "environ")));
      }
    }
  }, EVERY_MS);
  return () => {
    clearInterval(timer);
    return [...seen].map((line) => line.replaceAll("\0", " "));
  };
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return ""; // it has ended
    throw error;
  }
}
