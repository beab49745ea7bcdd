/** Parses what the kernel says of the machine's memory. */
import { field } from "../../runtime/usage/proc.ts";

export interface MachineMemory {
  readonly totalBytes: number;
  /** Without free swap, which is no room. */
  readonly availableBytes: number;
}

/**
 * Returns undefined if the kernel does not tell what is available.
 * @param arcStats of ZFS, whose cache shrinks on demand although /proc/meminfo counts it as used
 */
export function parseMachineMemory(memInfo: string, arcStats = ""): MachineMemory | undefined {
  const bytes = (name: string): number => (field(memInfo, name) ?? 0) * 1024;
  if (field(memInfo, "MemAvailable") === undefined) return undefined;
  const arc = (name: string): number => field(arcStats, `${name} +4`) ?? 0;
  const totalBytes = bytes("MemTotal");
  const cacheBytes = Math.max(0, arc("size") - arc("c_min"));
  return {
    totalBytes,
    availableBytes: Math.min(totalBytes, bytes("MemAvailable") + cacheBytes),
  };
}
