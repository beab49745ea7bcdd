/** Asks the kernel which ports of this machine are in use. */
import { readFile } from "node:fs/promises";
import type { BoundPort } from "../../shared/domain/network/port-bindings.ts";
import { isListening, type ListeningPorts, listeningPorts } from "./listening-ports.ts";

/**
 * True if a program listens on one of the ports.
 * @param pid is a process of the network namespace in question
 */
export async function isAnyPortTaken(
  ports: readonly Pick<BoundPort, "protocol" | "publishedPort" | "address">[],
  pid = "self",
): Promise<boolean> {
  const protocols = [...new Set(ports.map(({ protocol }) => protocol))];
  const files = protocols.flatMap((protocol) => [protocol, `${protocol}6`]);
  const listening = await listeningIn(pid, files);
  return ports.some((port) => isListening(listening, port));
}

async function listeningIn(pid: number | string, files: string[]): Promise<ListeningPorts> {
  const tables = files.map(async (file) => {
    // The process may have ended, and a system may lack IPv6 or /proc.
    const text = await readFile(`/proc/${pid}/net/${file}`, "utf8").catch(() => "");
    return text.replaceAll(/^/gm, `/proc/net/${file}:`);
  });
  return listeningPorts((await Promise.all(tables)).join("\n"));
}

/** False for an engine in a virtual machine, whose numbers name other processes here. */
export async function seesProcess(pid: number, containerId: string): Promise<boolean> {
  return (await readFile(`/proc/${pid}/cgroup`, "utf8").catch(() => "")).includes(containerId);
}

/** Returns a text that changes with the number of TCP sockets in a process's network namespace. */
export async function tcpSocketCountsOf(pid: number): Promise<string> {
  const counts = ["sockstat", "sockstat6"].map(async (name) => {
    // The process may have ended, or the kernel has no IPv6.
    const text = await readFile(`/proc/${pid}/net/${name}`, "utf8").catch(() => "");
    return /^TCP6?: inuse \d+/m.exec(text)?.[0];
  });
  return (await Promise.all(counts)).join();
}

/** Returns the TCP ports of a process's network namespace. */
export async function tcpPortsOf(pid: number): Promise<ListeningPorts> {
  return listeningIn(pid, ["tcp", "tcp6"]);
}
