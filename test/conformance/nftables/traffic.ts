/** Sends TCP and UDP requests; reports the server's name and the client address that it saw. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";
import type { Station } from "../../lib/hosts/lan.ts";

export interface Answer {
  readonly name: string;
  readonly client: string;
  readonly port: string;
}

const SERVER = `
  const [port, name] = process.argv.slice(1);
  const answer = (address) =>
    JSON.stringify({ name, port, client: address.replace("::ffff:", "") });
  const tcp = require("net").createServer((socket) => {
    socket.on("error", () => {});
    socket.end(answer(socket.remoteAddress ?? ""));
  });
  const udp = require("dgram").createSocket("udp6");
  udp.on("message", (_, { address, port: to }) => udp.send(answer(address), to, address));
  udp.bind(Number(port), () => tcp.listen(Number(port), "::", () => console.log("bound")));
`;

const CLIENT = `
  const [protocol, address, port, count, from] = process.argv.slice(1);
  const ask = () => new Promise((resolve) => {
    const family = address.includes(":") ? "udp6" : "udp4";
    const isUdp = protocol === "udp";
    const socket = isUdp
      ? require("dgram").createSocket(family)
      : require("net").connect(Number(port), address);
    let heard = "";
    const end = () => {
      clearTimeout(timer);
      if (heard !== "") console.log(heard);
      isUdp ? socket.close() : socket.destroy();
      resolve();
    };
    const timer = setTimeout(end, 1500);
    socket.on("error", end);
    if (!isUdp) return socket.on("data", (text) => { heard += text; }).on("end", end);
    socket.on("message", (text) => { heard = String(text); end(); });
    socket.bind(Number(from));
    socket.send("?", Number(port), address);
  });
  (async () => { for (let n = 0; n < Number(count); n++) await ask(); })();
`;

const ECHO = `
  const echo = (socket) => socket.on("error", () => {}).pipe(socket);
  require("net").createServer(echo).listen(Number(process.argv[1]), "::", () => console.log("bound"));
`;

const PIPE = `
  const [host, port, from] = process.argv.slice(1);
  const socket = require("net").connect({ host, port: Number(port), localPort: Number(from) });
  process.stdin.pipe(socket).pipe(process.stdout);
  socket.on("error", ({ code }) => process.send(code));
`;
const ECHO_MS = 5_000;

function start({ enter }: Station, script: string, ...args: readonly (string | number)[]) {
  const [nsenter = "", ...words] = [...enter, process.execPath, "-e", script, ...args.map(String)];
  return spawn(nsenter, words, { stdio: ["pipe", "pipe", "inherit", "ipc"] });
}

export type Asker = Pick<Station, "run">;

export const nobodyOn = (station: Station): Asker => userOn(station, 65_534);

/** The client gives up root after its start, since Node may be root's own. */
export function userOn(station: Station, uid: number): Asker {
  return {
    run: (node, flag, script, ...args) =>
      station.run(node, flag, `process.setuid(${uid}); ${script}`, ...args),
  };
}

/** @param folder marks the process as the sandbox's */
export async function serve(
  station: Station,
  port: number,
  folder: string,
  kind: "answer" | "echo" = "answer",
): Promise<void> {
  const child = start(station, kind === "echo" ? ECHO : SERVER, port, station.name, folder);
  await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
}

/** Holds a connection to an echo server until the test ends. Returns a check that it works. */
export function hold(
  who: Station,
  address: string,
  port: number,
  sourcePort: number,
): (() => Promise<boolean>) & { close(): void; failure(): Promise<string> } {
  const child = start(who, PIPE, address, port, sourcePort);
  const close = (): void => void child.kill();
  onTestFinished(close);
  const works = (): Promise<boolean> => {
    child.stdin.write("?");
    return once(child.stdout, "data", { signal: AbortSignal.timeout(ECHO_MS) }).then(
      () => true,
      () => false,
    );
  };
  /** Sends a byte, and returns the code of the error that follows. */
  const failure = async (): Promise<string> => {
    child.stdin.write("?");
    const [code] = await once(child, "message", { signal: AbortSignal.timeout(ECHO_MS) });
    return code;
  };
  return Object.assign(works, { close, failure });
}

/** @param sourcePort of datagrams; any by default */
export async function ask(
  who: Asker,
  protocol: "tcp" | "udp",
  address: string,
  port: number,
  count: number,
  sourcePort = 0,
): Promise<readonly Answer[]> {
  const words = ["-e", CLIENT, protocol, address, ...[port, count, sourcePort].map(String)];
  const { stdout } = await who.run(process.execPath, ...words);
  return stdout
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Answer);
}

/**
 * Runs `action` while the station has one more nftables rule.
 * @param nft the version that wrote the station's tables, since an older one may crash on them
 */
export async function whileRule(
  nft: string,
  station: Station,
  hook: string,
  rule: string,
  action: () => Promise<unknown>,
): Promise<void> {
  const chain = `chain fault { type filter hook ${hook}; ${rule}; }`;
  await station.runOk(nft, `table inet fault { ${chain}; }`);
  try {
    await action();
  } finally {
    await station.runOk(nft, "delete table inet fault");
  }
}
