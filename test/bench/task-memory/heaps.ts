/** Asks a program that has loaded probe.mjs for its use of memory. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { eventually } from "../../lib/wait.ts";

export const PROBE: string = new URL("./probe.mjs", import.meta.url).href;
const WAIT_MS = 120_000;

/**
 * Returns the use of each thread, the main thread's first.
 * @param memoryFile the program's `MEMORY_FILE`
 * @param snapshot each thread also writes a heap snapshot, whose path begins with this
 */
export async function memoryOf(
  pid: number,
  memoryFile: string,
  snapshot = "",
): Promise<readonly NodeJS.MemoryUsage[]> {
  rmSync(memoryFile, { force: true });
  writeFileSync(`${memoryFile}.snapshot`, snapshot);
  process.kill(pid, "SIGUSR2");
  await eventually("the program reports its memory", WAIT_MS, () => existsSync(memoryFile));
  return JSON.parse(readFileSync(memoryFile, "utf8"));
}

export function mib(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
