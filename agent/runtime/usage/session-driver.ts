/** Measures all processes of a session, for tasks without a cgroup. */
import { readdir, readFile } from "node:fs/promises";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { UsageSample } from "../runtime.ts";

/** The kernel uses this tick rate on all architectures that Node.js runs on. */
const TICKS_PER_SECOND = 100;
const PAGE_BYTES = 4096;

export async function readSessionUsage(
  taskId: TaskId,
  session: number,
): Promise<UsageSample | null> {
  const entries = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
  let [pids, ticks, pages, ownKibibytes, swapKibibytes] = [0, 0, 0, 0, 0];
  for (const entry of entries) {
    const stat = await readFile(`/proc/${entry}/stat`, "utf8").catch(() => "");
    // The list starts at the third field, because the second may hold spaces and brackets.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    if (fields[3] !== String(session)) continue;
    pids++;
    // The last two fields count the time of children that have ended.
    for (const index of [11, 12, 13, 14]) ticks += Number(fields[index] ?? 0);
    pages += Number(fields[21] ?? 0);
    const status = await readFile(`/proc/${entry}/status`, "utf8").catch(() => "");
    for (const [, size] of status.matchAll(/^Rss(?:Anon|Shmem):\s+(\d+)/gm)) {
      ownKibibytes += Number(size);
    }
    swapKibibytes += Number(/^VmSwap:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  }
  if (pids === 0) return null;
  return {
    taskId,
    cpuSeconds: ticks / TICKS_PER_SECOND,
    memoryBytes: pages * PAGE_BYTES,
    ownMemoryBytes: ownKibibytes > 0 ? ownKibibytes * 1024 : undefined,
    ...(swapKibibytes > 0 && { swapBytes: swapKibibytes * 1024 }),
    memoryLimitBytes: 0,
    networkRxBytes: 0,
    networkTxBytes: 0,
    ioReadBytes: 0,
    ioWriteBytes: 0,
    pids,
  };
}
