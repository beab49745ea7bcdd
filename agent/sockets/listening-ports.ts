/** Finds the host's listening ports in the kernel's socket tables. */

const STATE: Readonly<Record<string, string>> = { tcp: "0A", udp: "07" };
const SOCKET =
  /^\/proc\/net\/(tcp|udp)6?:\s*\d+: [0-9A-F]+:([0-9A-F]{4}) [0-9A-F]+:([0-9A-F]{4}) ([0-9A-F]{2}) /;

/**
 * Returns keys such as `tcp . 8080`.
 * @param tables lines of `/proc/net/tcp` and similar files, each after its file's name
 */
export function listeningPorts(tables: string): ReadonlySet<string> {
  const ports = tables.split("\n").flatMap((line) => {
    const [, protocol = "", port = "", peer, state] = SOCKET.exec(line) ?? [];
    // A connected datagram socket is not a server.
    if (peer !== "0000" || state !== STATE[protocol]) return [];
    return [`${protocol} . ${Number.parseInt(port, 16)}`];
  });
  return new Set(ports);
}
