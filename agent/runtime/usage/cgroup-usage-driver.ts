/** Reads a task's usage from its cgroup, which is much cheaper than asking an engine. */
import type { TaskId } from "../../../shared/util/ids.ts";
import type { UsageSample } from "../runtime.ts";
import {
  type CgroupPaths,
  containerFiles,
  number,
  ownMemoryOf,
  parseCpuSeconds,
  parseIo,
  parseMemoryBytes,
  parseMemoryLimit,
  parseNetworkBytes,
  parseOomKills,
  parseProcCgroup,
  parseSwapBytes,
  type UsageFiles,
  usageFiles,
} from "./cgroup.ts";
import { readCounterOrEmpty, readKernelFile } from "./kernel-file-driver.ts";
import { field } from "./proc.ts";

const CGROUP_ROOT = "/sys/fs/cgroup";
/** For these files the kernel takes a lock that all cgroups share. */
const MAY_WAIT = /(\.stat|\/cgroup)$/;

/**
 * Returns null unless the cgroup of `pid` contains `marker` (a container's id): the pid may be
 * reused, or another host's.
 */
export async function findUsageFiles(pid: number, marker: string): Promise<UsageFiles | null> {
  const own = await readOptional(`/proc/${pid}/cgroup`);
  if (!own.includes(marker)) return null;
  return containerFiles(CGROUP_ROOT, parseProcCgroup(own), marker);
}

/** Returns undefined for an engine in a virtual machine, whose numbers name other processes here. */
export async function findProcessList(
  pid: number,
  containerId: string,
): Promise<string | undefined> {
  const text = await readOptional(`/proc/${pid}/cgroup`);
  if (!text.includes(containerId)) return undefined;
  const { v1, v2 } = parseProcCgroup(text);
  return `${CGROUP_ROOT}${v1.has("pids") ? `/pids${v1.get("pids")}` : v2}/cgroup.procs`;
}

/** Adds the traffic of the process's network. Returns null if the process or the cgroup is gone. */
export async function readUsage(
  taskId: TaskId,
  pid: number,
  files: UsageFiles,
): Promise<UsageSample | null> {
  const network = readCounterOrEmpty(`/proc/${pid}/net/dev`);
  return network === "" ? null : await readFiles(taskId, files, network);
}

export async function readCgroupUsage(
  taskId: TaskId,
  paths: CgroupPaths,
): Promise<UsageSample | null> {
  const files = usageFiles(CGROUP_ROOT, paths);
  return files && (await readFiles(taskId, files, ""));
}

async function readFiles(
  taskId: TaskId,
  files: UsageFiles,
  network: string,
): Promise<UsageSample | null> {
  const [cpu, memory, stat, limit, io, pids] = await Promise.all(
    [files.cpu, files.memory, files.memoryStat, files.memoryLimit, files.io, files.pids].map(
      readOptional,
    ),
  );
  if (memory === "") return null; // the cgroup is gone
  const { read, write } = parseIo(io ?? "");
  const { rx, tx } = parseNetworkBytes(network);
  const oomKills = parseOomKills(readCounterOrEmpty(files.memoryEvents));
  const swap = files.swap === files.memoryStat ? stat : readCounterOrEmpty(files.swap);
  const swapBytes = parseSwapBytes(swap ?? "");
  return {
    taskId,
    cpuSeconds: parseCpuSeconds(cpu ?? ""),
    memoryBytes: parseMemoryBytes(memory ?? "", stat ?? ""),
    ownMemoryBytes: ownMemoryOf((name) => field(stat ?? "", name)),
    ...(swapBytes > 0 && { swapBytes }),
    memoryLimitBytes: parseMemoryLimit(limit ?? ""),
    networkRxBytes: rx,
    networkTxBytes: tx,
    ioReadBytes: read,
    ioWriteBytes: write,
    pids: number(pids ?? ""),
    ...(oomKills !== undefined && { oomKills }),
  };
}

/**
 * Returns "" for a file that cannot be read. A disabled controller has no file, and counts as 0.
 */
function readOptional(path: string): string | Promise<string> {
  return MAY_WAIT.test(path) ? readKernelFile(path).catch(() => "") : readCounterOrEmpty(path);
}
