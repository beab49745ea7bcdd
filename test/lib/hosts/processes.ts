/** Reads what the processes of a host use. The processes inside containers are left out. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { Host } from "./host.ts";

/** The unit of CPU times in /proc. */
const TICK_MS = 10;

export interface ProcessUse {
  /** In the host's pid namespace. */
  readonly pid: number;
  /** The program, such as "skepd", "skep-manager" or "dockerd". */
  readonly name: string;
  readonly cpuMs: number;
  /** The CPU time of its children that have exited. The host's init has that of orphans. */
  readonly exitedCpuMs: number;
  /** Pages that it shares, such as its program's text, count in part. */
  readonly pssBytes: number;
  /** The part of `pssBytes` that no file backs. */
  readonly anonymousBytes: number;
  readonly descriptors: number;
}

const NODE_PROGRAMS = [
  ["name-server/main", "name server"],
  ["manager/main", "skep-manager"],
  ["agent/main", "skepd"],
] as const;

export function processesOf(host: Host): readonly ProcessUse[] {
  const proc = host.file("/proc");
  const namespace = readlinkSync(`${proc}/1/ns/pid`);
  return readdirSync(proc)
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        return readlinkSync(`${proc}/${pid}/ns/pid`) === namespace ? [readUse(proc, pid)] : [];
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === "ENOENT" || code === "ESRCH") return []; // it has ended
        throw error;
      }
    });
}

function readUse(proc: string, pid: string): ProcessUse {
  const read = (file: string): string => readFileSync(`${proc}/${pid}/${file}`, "utf8");
  const stat = read("stat");
  const command = stat.slice(stat.indexOf("(") + 1, stat.lastIndexOf(")"));
  // Fields 14 to 17 of proc_pid_stat(5).
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [user = 0, system = 0, exitedUser = 0, exitedSystem = 0] = fields.slice(11, 15).map(Number);
  const memory = read("smaps_rollup");
  const bytesOf = (field: string): number =>
    1024 * Number(new RegExp(`^${field}: +(\\d+) kB`, "m").exec(memory)?.[1] ?? 0);
  const [, name = command] = NODE_PROGRAMS.find(([part]) => isNode(read("cmdline"), part)) ?? [];
  return {
    pid: Number(pid),
    name,
    cpuMs: (user + system) * TICK_MS,
    exitedCpuMs: (exitedUser + exitedSystem) * TICK_MS,
    pssBytes: bytesOf("Pss"),
    anonymousBytes: bytesOf("Pss_Anon"),
    descriptors: readdirSync(`${proc}/${pid}/fd`).length,
  };
}

function isNode(commandLine: string, part: string): boolean {
  const [program = "", ...words] = commandLine.split("\0");
  const script = words.find((word) => !word.startsWith("-")) ?? "";
  return /\bnode(js)?$/.test(program) && script.includes(part);
}
