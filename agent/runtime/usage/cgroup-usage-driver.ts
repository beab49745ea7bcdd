/** Reads a task's usage from its cgroup, which is much cheaper than asking an engine. */
import type { TaskId } from "../../../shared/util/ids.ts";
import type { UsageSample } from "../runtime.ts";
import {
  type CgroupPaths,
  containerPaths,
  number,
  parseCpuSeconds,
  parseIo,
  parseMemoryBytes,
  parseMemoryLimit,
  parseNetworkBytes,
  parseProcCgroup,
  usageFiles,
} from "./cgroup.ts";
import { readKernelCounter, readKernelFile } from "./kernel-file-driver.ts";

const CGROUP_ROOT = "/sys/fs/cgroup";
/** For these files the kernel takes a lock that all cgroups share. */
const MAY_WAIT = /(\.stat|\/cgroup)$/;

/**
 * Returns null unless the cgroup of `pid` contains `marker` (a container's id): the pid may be
 * reused, or another host's.
 */
export async function readUsage(
  taskId: TaskId,
  pid: number,
  marker: string,
): Promise<UsageSample | null> {
  if (pid <= 0) return null;
  const [own, network] = await Promise.all([
    readOptional(`/proc/${pid}/cgroup`),
    readOptional(`/proc/${pid}/net/dev`),
  ]);
  if (!own.includes(marker)) return null;
  const paths = containerPaths(parseProcCgroup(own), marker);
  const sample = await readCgroupUsage(taskId, paths);
  const { rx, tx } = parseNetworkBytes(network);
  return sample === null ? null : { ...sample, networkRxBytes: rx, networkTxBytes: tx };
}

export async function readCgroupUsage(
  taskId: TaskId,
  paths: CgroupPaths,
): Promise<UsageSample | null> {
  const files = usageFiles(CGROUP_ROOT, paths);
  if (files === null) return null;
  const [cpu, memory, stat, limit, io, pids] = await Promise.all(
    [files.cpu, files.memory, files.memoryStat, files.memoryLimit, files.io, files.pids].map(
      readOptional,
    ),
  );
  if (memory === "") return null; // the cgroup is gone
  const { read, write } = parseIo(io ?? "");
  return {
    taskId,
    cpuSeconds: parseCpuSeconds(cpu ?? ""),
    memoryBytes: parseMemoryBytes(memory ?? "", stat ?? ""),
    memoryLimitBytes: parseMemoryLimit(limit ?? ""),
    networkRxBytes: 0,
    networkTxBytes: 0,
    ioReadBytes: read,
    ioWriteBytes: write,
    pids: number(pids ?? ""),
  };
}

/**
 * Returns "" for a file that cannot be read. A disabled controller has no file, and counts as 0.
 */
function readOptional(path: string): string | Promise<string> {
  if (MAY_WAIT.test(path)) return readKernelFile(path).catch(() => "");
  try {
    return readKernelCounter(path);
  } catch {
    return "";
  }
}
