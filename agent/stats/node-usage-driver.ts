/** Reads the machine's usage from /proc. */
import { readKernelFile } from "../runtime/usage/kernel-file-driver.ts";
import { type CpuTicks, coresUsed, parseCpuTicks, parseMemInfo } from "../runtime/usage/proc.ts";
import type { NodeUsage } from "./container-metrics.ts";

export class NodeUsageReader {
  #last: CpuTicks | undefined;

  /** Measures the cores in use since the last call. */
  async read(): Promise<NodeUsage> {
    const [stat, memInfo] = await Promise.all([
      readKernelFile("/proc/stat"),
      readKernelFile("/proc/meminfo"),
    ]);
    const ticks = parseCpuTicks(stat);
    const cpuRatio = this.#last === undefined ? 0 : coresUsed(this.#last, ticks);
    this.#last = ticks;
    const { totalBytes, usedBytes } = parseMemInfo(memInfo);
    return { cpuRatio, cpus: ticks.cpus, memoryBytes: usedBytes, memoryTotalBytes: totalBytes };
  }
}
