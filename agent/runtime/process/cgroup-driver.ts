/**
 * Manages process tasks' cgroups, `skep/<task>` below each root: for limits, usage, and the list of
 * a task's processes. Where skepd can't use cgroups, a task has none and the calls do nothing.
 */
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { readOrEmpty } from "../../../shared/node/optional-files.ts";
import type { CgroupPaths } from "../usage/cgroup.ts";
import type { Launch, LaunchLimits } from "./launch.ts";
import { killGroup, namespaceInit, sendSignal } from "./task-folder-driver.ts";

const ROOT = "/sys/fs/cgroup";
const PARENT = "skep";
const V1_CONTROLLERS = ["memory", "cpu", "cpuacct", "pids", "blkio"] as const;
const V2_CONTROLLERS = ["memory", "cpu", "pids", "io"] as const;
const CPU_PERIOD_US = 100_000;

const isVersion2 = existsSync(`${ROOT}/cgroup.controllers`);

export function hasCgroups(): boolean {
  if (process.getuid?.() !== 0) return false;
  const root = isVersion2 ? ROOT : `${ROOT}/memory`;
  try {
    accessSync(root, constants.W_OK);
    mkdirSync(`${root}/${PARENT}`, { recursive: true });
    return true;
  } catch {
    return false;
  }
}

export function cgroupFolders(taskId: string): readonly string[] {
  if (isVersion2) return [`${ROOT}/${PARENT}/${taskId}`];
  return V1_CONTROLLERS.filter((name) => existsSync(`${ROOT}/${name}`)).map(
    (name) => `${ROOT}/${name}/${PARENT}/${taskId}`,
  );
}

export function cgroupPaths(taskId: string): CgroupPaths {
  const path = `/${PARENT}/${taskId}`;
  if (isVersion2) return { v1: new Map(), v2: path };
  return { v1: new Map(V1_CONTROLLERS.map((name) => [name, path])), v2: null };
}

export function ensureCgroup(taskId: string, limits: LaunchLimits): void {
  if (isVersion2) {
    mkdirSync(`${ROOT}/${PARENT}`, { recursive: true });
    for (const parent of [ROOT, `${ROOT}/${PARENT}`]) {
      const wanted = controllersToEnable(readFileSync(`${parent}/cgroup.controllers`, "utf8"));
      if (wanted !== "") writeFileSync(`${parent}/cgroup.subtree_control`, wanted);
    }
  }
  for (const folder of cgroupFolders(taskId)) mkdirSync(folder, { recursive: true });
  for (const [file, value] of limitFiles(taskId, limits)) writeFileSync(file, String(value));
}

/** The kernel refuses the whole line if one controller is missing. */
export function controllersToEnable(offered: string): string {
  const names = offered.trim().split(" ");
  return V2_CONTROLLERS.filter((name) => names.includes(name))
    .map((name) => `+${name}`)
    .join(" ");
}

function limitFiles(
  taskId: string,
  { memoryBytes, memoryReservationBytes, nanoCpus, pids }: LaunchLimits,
): readonly (readonly [string, string | number])[] {
  const quotaUs = Math.max(1_000, Math.round((nanoCpus / 1e9) * CPU_PERIOD_US));
  const task = `${PARENT}/${taskId}`;
  const files: readonly (readonly [number, string, string | number])[] = isVersion2
    ? [
        [memoryBytes, `${task}/memory.max`, memoryBytes],
        [memoryReservationBytes, `${task}/memory.low`, memoryReservationBytes],
        [pids, `${task}/pids.max`, pids],
        [nanoCpus, `${task}/cpu.max`, `${quotaUs} ${CPU_PERIOD_US}`],
      ]
    : [
        [memoryBytes, `memory/${task}/memory.limit_in_bytes`, memoryBytes],
        [
          memoryReservationBytes,
          `memory/${task}/memory.soft_limit_in_bytes`,
          memoryReservationBytes,
        ],
        [pids, `pids/${task}/pids.max`, pids],
        [nanoCpus, `cpu/${task}/cpu.cfs_period_us`, CPU_PERIOD_US],
        [nanoCpus, `cpu/${task}/cpu.cfs_quota_us`, quotaUs],
      ];
  return files
    .filter(([limit]) => limit > 0)
    .map(([, file, value]) => [`${ROOT}/${file}`, value] as const);
}

export function wasOomKilled(taskId: string): boolean {
  const tail = `${PARENT}/${taskId}`;
  const file = isVersion2
    ? `${ROOT}/${tail}/memory.events`
    : `${ROOT}/memory/${tail}/memory.oom_control`;
  return /^oom_kill [1-9]/m.test(readOrEmpty(file));
}

/** @param pid the task's first process */
export function killTask({ taskId, namespaces }: Launch, pid: number): void {
  const init = namespaces ? namespaceInit(pid) : null;
  // The kernel then kills the whole pid namespace.
  if (init !== null) sendSignal(init, "SIGKILL");
  else killGroup(pid);
  killCgroup(taskId);
}

/** Repeats, because a process may fork before it dies. */
export function killCgroup(taskId: string): void {
  const [folder = ""] = cgroupFolders(taskId);
  for (let round = 0; round < 10; round++) {
    const pids = processesOf(folder);
    if (pids.length === 0) return;
    for (const pid of pids) sendSignal(pid, "SIGKILL");
  }
}

function processesOf(folder: string): readonly number[] {
  return readOrEmpty(`${folder}/cgroup.procs`).split("\n").filter(Boolean).map(Number);
}

/** False while a dying process still holds it. */
export function removeCgroup(taskId: string): boolean {
  let clean = true;
  for (const folder of cgroupFolders(taskId)) {
    try {
      rmdirSync(folder);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") clean = false;
    }
  }
  return clean;
}
