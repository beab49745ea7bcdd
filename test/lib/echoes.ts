/** Sends a TCP stream, and datagrams around an MTU of 1280, to a server that echoes them. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { runCommand } from "./cluster.ts";
import { outputOf } from "./hosts/lan.ts";

const SERVER = `
  const port = Number(process.argv[1]);
  const tcp = require("net").createServer((socket) => socket.on("error", () => {}).pipe(socket));
  const udp = require("dgram").createSocket("udp6");
  udp.on("message", (bytes, from) => udp.send(bytes, from.port, from.address));
  udp.bind(port, () => tcp.listen(port, "::", () => console.log("bound")));
`;

const CLIENT = `
  const [host, port] = [process.argv[1], Number(process.argv[2])];
  const isIpv6 = host.includes(":");
  const echoes = (protocol, size) => new Promise((resolve) => {
    setTimeout(resolve, 3000, false);
    let heard = 0;
    const hear = ({ length }) => (heard += length) === size && resolve(true);
    const bytes = Buffer.alloc(size, 7);
    if (protocol === "tcp") return require("net").connect(port, host).on("data", hear).write(bytes);
    const socket = require("dgram").createSocket(isIpv6 ? "udp6" : "udp4").on("message", hear);
    socket.send(bytes, port, host);
    // A client on a wider link learns the path's MTU from its first datagram, as at any router.
    if (size > 1280) setTimeout(() => socket.send(bytes, port, host), 200);
  });
  (async () => {
    for (const size of [1280, 1231, 1200, 4000]) {
      if (!(await echoes("udp", size - (isIpv6 ? 48 : 28)))) console.log("udp " + size);
    }
    if (!(await echoes("tcp", 200000))) console.log("tcp");
    process.exit();
  })();
`;

/**
 * @param enter the command prefix that enters a network
 * @param folder marks the process as the sandbox's
 */
export async function serveEchoes(
  enter: readonly string[],
  port: number,
  folder: string,
): Promise<void> {
  const [command, ...words] = [...enter, process.execPath, "-e", SERVER, String(port), folder];
  const child = spawn(command, words, { stdio: ["ignore", "pipe", "inherit"] });
  await once(child.stdout, "data", { signal: AbortSignal.timeout(30_000) });
}

/** Lists what did not come back, such as "tcp" or "udp 1280". */
export async function lostEchoes(
  enter: readonly string[],
  address: string,
  port: number,
): Promise<readonly string[]> {
  const [command, ...words] = [...enter, process.execPath, "-e", CLIENT, address, String(port)];
  return outputOf("echoes", [address], await runCommand(command, words))
    .split("\n")
    .filter(Boolean);
}
