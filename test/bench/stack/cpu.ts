/** Reads processor time, and keeps the processors busy. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { processesOf } from "../../lib/hosts/processes.ts";
import type { Host } from "../../lib/hosts.ts";
import type { Run } from "../../programs/program.ts";

const TICK_MS = 10;
const NAMED = ["skepd", "skep-manager", "dockerd", "containerd"];
/** "others" are the CLI, shims, runc, iptables and whatever else the programs start. */
export const PROGRAMS = [...NAMED, "others"];

/** Returns their process ids. */
export function startBusy(count: number, run: Run): readonly number[] {
  return Array.from({ length: count }, () => {
    // The kernel may share the processors by session.
    const child = spawn("sh", ["-c", "while :; do :; done"], { stdio: "ignore", detached: true });
    run.atEnd(() => child.kill("SIGKILL"));
    return child.pid;
  });
}

/** All that the machine has computed so far, without this process and the busy ones. */
export function machineCpuMs(busy: readonly number[]): number {
  const [user, nice, system, , , irq, softirq] = fieldsOf("/proc/stat", "cpu ");
  const own = [process.pid, ...busy].flatMap((pid) =>
    fieldsOf(`/proc/${pid}/stat`, ") ").slice(11, 13),
  );
  return TICK_MS * own.reduce((left, one) => left - one, user + nice + system + irq + softirq);
}

function fieldsOf(file: string, after: string): readonly number[] {
  const [line] = readFileSync(file, "utf8").split("\n");
  return line.split(after).at(-1).trim().split(" ").map(Number);
}

export function programsCpuMs(hosts: readonly Host[]): ReadonlyMap<string, number> {
  const sums = new Map(PROGRAMS.map((name) => [name, 0]));
  const add = (name: string, ms: number) => sums.set(name, sums.get(name) + ms);
  for (const { name, cpuMs, exitedCpuMs } of hosts.flatMap(processesOf)) {
    add(NAMED.includes(name) ? name : "others", cpuMs);
    add("others", exitedCpuMs);
  }
  return sums;
}
