/** A process's resource usage, from /proc. */
import { readFileSync } from "node:fs";

export interface Usage {
  readonly cpuMs: number;
  readonly rssMiB: number;
}

/** USER_HZ is 100 on every Linux architecture that Node supports. */
const MS_PER_TICK = 10;

export function usageOf(pid: number): Usage {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  // The command's name may contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const ticks = Number(fields[11]) + Number(fields[12]);
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const rssKiB = Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  return { cpuMs: ticks * MS_PER_TICK, rssMiB: Math.round(rssKiB / 1024) };
}
