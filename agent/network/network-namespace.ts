/** Parses the kernel's data for network-namespace-driver.ts. */

/** Boot id and inode of the network namespace. */
export function networkNamespaceId(bootId: string, namespaceInode: number): string {
  return `${bootId.trim()}/${namespaceInode}`;
}

const LISTENS = 0x10000;

/** From /proc/PID/net/unix: `Num RefCount Protocol Flags Type St Inode Path`. */
export function listeningInodes(table: string, paths: readonly string[]): readonly string[] {
  return table.split("\n").flatMap((line) => {
    const match = /^\S+: \S+ \S+ (\S+) \S+ \S+ +(\d+) (.+)$/.exec(line);
    if (match === null) return [];
    const [, flags = "", inode = "", path = ""] = match;
    return (Number.parseInt(flags, 16) & LISTENS) !== 0 && paths.includes(path) ? [inode] : [];
  });
}

/**
 * Returns a thread in the namespace that most of the process's threads are in. /proc/PID shows the
 * main thread, and Podman may leave that one for good in the namespace of a container.
 */
export function typicalThread(
  pid: string,
  threads: readonly string[],
  namespaceOf: (thread: string) => number | undefined,
): string {
  const byNamespace = Map.groupBy(new Set([pid, ...threads]), namespaceOf);
  const living = [...byNamespace].filter(([inode]) => inode !== undefined).map(([, some]) => some);
  return living.sort((a, b) => b.length - a.length)[0]?.[0] ?? pid;
}
