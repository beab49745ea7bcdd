/** Measures what some work costs the hosts: bytes received, CPU time, and the growth of memory. */
import { readFileSync, writeFileSync } from "node:fs";
import { processesOf } from "../../lib/hosts/processes.ts";
import type { Host } from "../../lib/hosts.ts";

const WATCHED = ["skepd", "skep-manager"];

export interface HostCost {
  readonly receivedBytes: number;
  /** By program, with its children that have exited. */
  readonly cpuMs: ReadonlyMap<string, number>;
  /** Of skepd and the manager: the most resident memory, less that at the start. */
  readonly growthBytes: ReadonlyMap<string, number>;
}

function receivedBytes(host: Host): number {
  return Number(/eth0: *(\d+)/.exec(readFileSync(host.file("/proc/1/net/dev"), "utf8"))?.[1]);
}

function mostBytes(host: Host, pid: number): number {
  const status = readFileSync(host.file(`/proc/${pid}/status`), "utf8");
  return 1024 * Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1]);
}

/** @returns a function that tells the cost since this call */
export function watchCost(host: Host): () => HostCost {
  const [received, before] = [receivedBytes(host), processesOf(host)];
  const watched = before
    .filter(({ name }) => WATCHED.includes(name))
    .map(({ name, pid }) => {
      // Resets VmHWM to the present size: see proc_pid_clear_refs(5).
      writeFileSync(host.file(`/proc/${pid}/clear_refs`), "5");
      return { name, pid, bytes: mostBytes(host, pid) };
    });
  return () => {
    const cpuMs = new Map<string, number>();
    const add = (name: string, ms: number): unknown => cpuMs.set(name, (cpuMs.get(name) ?? 0) + ms);
    for (const one of before) add(one.name, -one.cpuMs - one.exitedCpuMs);
    for (const one of processesOf(host)) add(one.name, one.cpuMs + one.exitedCpuMs);
    const growthBytes = new Map(
      watched.map(({ name, pid, bytes }) => [name, mostBytes(host, pid) - bytes]),
    );
    return { receivedBytes: receivedBytes(host) - received, cpuMs, growthBytes };
  };
}
