/** Asks the kernel whether a signal like SIGSTOP keeps a container from working. */
import { readCounterOrEmpty, readKernelFile } from "../../../runtime/usage/kernel-file-driver.ts";

/** A listening socket whose queue of connections is not empty, as a line of `/proc/net/tcp`. */
const WAITING = / 0A [0-9A-F]{8}:(?!0{8})/;

/**
 * True if all processes are stopped, or if the server is and connections wait for it. The server is
 * the first process, or the second one behind an init or a shell.
 */
export async function isStopped(pid: number, processList: string): Promise<boolean> {
  const listed = readCounterOrEmpty(processList).split("\n").map(Number);
  const pids = [pid, ...listed.filter((one) => one > 0 && one !== pid)];
  if (!pids.slice(0, 2).some((one) => stateOf(one) === "T")) return false;
  if (listed.includes(pid) && pids.every((one) => "TZ".includes(stateOf(one)))) return true;
  const tables = ["tcp", "tcp6"].map((name) =>
    readKernelFile(`/proc/${pid}/net/${name}`).catch(nothing),
  );
  return (await Promise.all(tables)).some((table) => WAITING.test(table));
}

function stateOf(pid: number): string {
  const stat = readCounterOrEmpty(`/proc/${pid}/stat`);
  // The second field may hold spaces and brackets.
  return stat[stat.lastIndexOf(")") + 2] ?? "Z";
}

/** The process may just have ended, the cgroups may be out of sight, or the kernel has no IPv6. */
function nothing(): string {
  return "";
}
