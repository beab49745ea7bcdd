/**
 * Parses the kernel's cgroup files. Version 1 has a tree for each controller, version 2 a single
 * one. Hosts with both ("hybrid") have the controllers in version 1.
 */
import { field } from "./proc.ts";

export interface CgroupPaths {
  readonly v1: ReadonlyMap<string, string>;
  readonly v2: string | null;
}

/** Parses `/proc/PID/cgroup`. Its lines are `id:controllers:path`, or `0::path` in version 2. */
export function parseProcCgroup(text: string): CgroupPaths {
  const v1 = new Map<string, string>();
  let v2: string | null = null;
  for (const line of text.split("\n")) {
    const [id, controllers, ...rest] = line.split(":");
    if (id === undefined || controllers === undefined) continue;
    const path = rest.join(":");
    if (id === "0" && controllers === "") v2 = path;
    else for (const controller of controllers.split(",")) v1.set(controller, path);
  }
  return { v1, v2 };
}

/**
 * Finds the container's own cgroup, which has its limits. Its first process may be in one below it:
 * crun uses `…/container`, systemd `…/init.scope`.
 */
export function containerPaths({ v1, v2 }: CgroupPaths, containerId: string): CgroupPaths {
  const cut = (path: string): string => {
    const parts = path.split("/");
    const own = parts.findIndex((part) => part.includes(containerId));
    return own < 0 ? path : parts.slice(0, own + 1).join("/");
  };
  return {
    v1: new Map([...v1].map(([controller, path]) => [controller, cut(path)])),
    v2: v2 === null ? null : cut(v2),
  };
}

/** In version 1, each controller has its own tree. */
const FILES = {
  cpu: { controller: "cpuacct", v1: "cpuacct.usage", v2: "cpu.stat" },
  memory: { controller: "memory", v1: "memory.usage_in_bytes", v2: "memory.current" },
  memoryStat: { controller: "memory", v1: "memory.stat", v2: "memory.stat" },
  swap: { controller: "memory", v1: "memory.stat", v2: "memory.swap.current" },
  memoryLimit: { controller: "memory", v1: "memory.limit_in_bytes", v2: "memory.max" },
  memoryEvents: { controller: "memory", v1: "memory.oom_control", v2: "memory.events" },
  io: { controller: "blkio", v1: "blkio.throttle.io_service_bytes_recursive", v2: "io.stat" },
  pids: { controller: "pids", v1: "pids.current", v2: "pids.current" },
} as const;

export type UsageFiles = Readonly<Record<keyof typeof FILES, string>>;

export function usageFiles(root: string, paths: CgroupPaths): UsageFiles | null {
  const memory = paths.v1.get("memory");
  if (memory === undefined && paths.v2 === null) return null;
  const files = Object.entries(FILES).map(([name, { controller, v1, v2 }]) => [
    name,
    memory === undefined
      ? `${root}${paths.v2 === "/" ? "" : paths.v2}/${v2}`
      : `${root}/${controller}${paths.v1.get(controller) ?? memory}/${v1}`,
  ]);
  return Object.fromEntries(files) as UsageFiles;
}

/** @param paths of the container's first process */
export function containerFiles(
  root: string,
  paths: CgroupPaths,
  containerId: string,
): UsageFiles | null {
  const files = usageFiles(root, containerPaths(paths, containerId));
  // Version 1 counts a kill only in the cgroup of the killed process, and not in those above it.
  const innermost = paths.v1.has("memory") ? usageFiles(root, paths) : null;
  return files && innermost ? { ...files, memoryEvents: innermost.memoryEvents } : files;
}

/** Parses `memory.events` or `memory.oom_control`. Returns undefined if the kernel has no count. */
export function parseOomKills(text: string): number | undefined {
  return field(text, "oom_kill");
}

/** Parses `cpu.stat`, which counts microseconds, or `cpuacct.usage`, which counts nanoseconds. */
export function parseCpuSeconds(text: string): number {
  const micros = field(text, "usage_usec");
  return micros === undefined ? number(text) / 1e9 : micros / 1e6;
}

/** The entries of `memory.stat` that the kernel can't drop. The first two include tmpfs. */
const OWN_MEMORY = [
  "active_anon",
  "inactive_anon",
  "unevictable",
  "kernel_stack",
  "pagetables",
  "slab_unreclaimable",
  "sock",
];

/**
 * Returns the memory without the caches of files and of folder entries, which grow up to the limit
 * whatever the load is.
 * @param entry returns a value of `memory.stat`. In version 1, the totals include cgroups below.
 */
export function ownMemoryOf(entry: (name: string) => number | undefined): number | undefined {
  const parts = OWN_MEMORY.flatMap((name) => entry(`total_${name}`) ?? entry(name) ?? []);
  return parts.length === 0 ? undefined : parts.reduce((sum, bytes) => sum + bytes);
}

/** Parses `memory.swap.current`, or version 1's `memory.stat`. */
export function parseSwapBytes(text: string): number {
  return field(text, "total_swap") ?? number(text);
}

/** Returns the memory in use without the inactive file cache, as the docker CLI does. */
export function parseMemoryBytes(usage: string, stat: string): number {
  const inactive = field(stat, "total_inactive_file") ?? field(stat, "inactive_file") ?? 0;
  return Math.max(0, number(usage) - inactive);
}

/**
 * Returns 0 if there is no limit, which version 1 writes as a number beyond any machine's memory.
 */
export function parseMemoryLimit(text: string): number {
  const limit = number(text);
  return limit > 2 ** 60 ? 0 : limit;
}

/** Adds up lines like `8:0 rbytes=1 wbytes=2 …` (version 2) or `8:0 Read 1` (version 1). */
export function parseIo(text: string): { readonly read: number; readonly write: number } {
  const sum = (pattern: RegExp): number =>
    [...text.matchAll(pattern)].reduce((bytes, [, more]) => bytes + Number(more), 0);
  return { read: sum(/ (?:rbytes=|Read )(\d+)/g), write: sum(/ (?:wbytes=|Write )(\d+)/g) };
}

/** Adds up the bytes of all devices in `/proc/PID/net/dev`, except the loopback device. */
export function parseNetworkBytes(text: string): { readonly rx: number; readonly tx: number } {
  let [rx, tx] = [0, 0];
  for (const [, name, columns = ""] of text.matchAll(/^ *([^:\s]+): *(.*)$/gm)) {
    if (name === "lo") continue;
    const counts = columns.split(/\s+/).map(Number);
    rx += counts[0] ?? 0;
    tx += counts[8] ?? 0;
  }
  return { rx, tx };
}

/** Returns 0 for "max" and for an empty file. */
export function number(text: string): number {
  const value = Number(text.trim());
  return Number.isFinite(value) ? value : 0;
}
