/** Reads how much memory this process may use. */
import { existsSync, readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { getHeapStatistics } from "node:v8";

export interface ProcessMemory {
  readonly heapBytes: number;
  /** The machine's memory, or the lowest limit of this process's cgroups. */
  readonly totalBytes: number;
}

/** @param heapBytes replaces this process's heap limit */
export function processMemory(
  heapBytes: number = getHeapStatistics().heap_size_limit,
): ProcessMemory {
  return {
    heapBytes,
    totalBytes: Math.min(totalmem(), cgroupLimit("/")),
  };
}

/**
 * `process.constrainedMemory()` reads only the process's own cgroup, and so misses the limit of a
 * systemd slice or a pod. Returns Infinity without a limit.
 * @param root the folder that holds proc and sys
 */
export function cgroupLimit(root: string): number {
  const files = textOf(join(root, "proc/self/cgroup"))
    .split("\n")
    .flatMap((line) => {
      const [, controllers, path = ""] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
      const names = path.split("/");
      const folders = names.map((_, at) => names.slice(0, at + 1).join("/"));
      if (controllers === "") return folders.map((folder) => `${folder}/memory.max`);
      if (controllers?.split(",").includes("memory") !== true) return [];
      return folders.map((folder) => `memory/${folder}/memory.limit_in_bytes`);
    });
  const limits = files.map((file) => Number(textOf(join(root, "sys/fs/cgroup", file))));
  // "max" and a missing file are no limit.
  return Math.min(...limits.filter((bytes) => bytes > 0));
}

function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
