/**
 * Finds the network namespace of this node's data plane: the engine's, which may differ from the
 * agent's, or the agent's own if there is no engine.
 */
import { readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { listeningInodes, networkNamespaceId, typicalThread } from "./network-namespace.ts";

export interface NetworkNamespace {
  /** As in NodeDescription.networkHost. */
  readonly id: string;
  /** Of the engine or one of its threads, if its namespace is not the agent's. */
  readonly pid: string | undefined;
}

const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/** @param engine `unix://…` or `tcp://…`; empty if there is none */
export function networkNamespaceOf(engine: string): NetworkNamespace {
  const path = engine.startsWith("unix://") ? engine.slice("unix://".length) : "";
  const own = namespaceInode("self");
  const listener = path === "" ? undefined : processListeningOn(path);
  const threads = listener && ifAny(() => readdirSync(`/proc/${listener}/task`));
  const pid = listener && threads ? typicalThread(listener, threads, namespaceInode) : undefined;
  const inode = pid === undefined ? undefined : namespaceInode(pid);
  const bootId = readFileSync(BOOT_ID, "utf8");
  if (pid === undefined || inode === undefined || inode === own) {
    return { id: networkNamespaceId(bootId, own ?? 0), pid: undefined };
  }
  return { id: networkNamespaceId(bootId, inode), pid };
}

/** Undefined: the process is gone. */
export function namespaceInode(pid: string | number): number | undefined {
  return ifAny(() => statSync(`/proc/${pid}/ns/net`).ino);
}

/** Processes end, and files vanish, while they are read. */
function ifAny<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** A process sees only its own namespace's sockets. */
function processListeningOn(path: string): string | undefined {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const names = namesOf(path);
  for (const [inode, members] of Map.groupBy(pids, namespaceInode)) {
    if (inode === undefined) continue;
    const sockets = listeningInodes(firstTable(members), names).map((one) => `socket:[${one}]`);
    if (sockets.length === 0) continue;
    const holders = pids.filter((pid) => holdsAny(pid, sockets));
    // With socket activation, init also holds the socket.
    return holders.find((pid) => pid !== "1") ?? holders[0];
  }
  return undefined;
}

function namesOf(path: string): readonly string[] {
  const folder = ifAny(() => realpathSync(dirname(path))) ?? dirname(path);
  const names = [path, join(folder, basename(path)), ifAny(() => realpathSync(path)) ?? path];
  // Systems may link /var/run to /run.
  return [...names, ...names.map((name) => name.replace(/^\/run\//, "/var/run/"))];
}

/** The processes share a namespace, and some may have ended. */
function firstTable(pids: readonly string[]): string {
  for (const pid of pids) {
    const table = ifAny(() => readFileSync(`/proc/${pid}/net/unix`, "utf8"));
    if (table !== undefined) return table;
  }
  return "";
}

function holdsAny(pid: string, sockets: readonly string[]): boolean {
  const files = ifAny(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return files.some((fd) =>
    sockets.includes(ifAny(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""),
  );
}
