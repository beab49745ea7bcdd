/** The server and the clients of these scenarios. They are the hosts' own Node.js. */
import { runCommand } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { outputOf } from "../../../lib/hosts/lan.ts";
import type { Host, Station } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { type Site, WAIT_MS } from "../site.ts";

/**
 * Answers `NAME:PORT` on each port, by TCP and UDP. A TCP client says how many milliseconds to wait
 * before the answer, and how many bytes to send at once.
 */
const SERVER = `
  const [name, ...ports] = process.argv.slice(1);
  for (const port of ports.map(Number)) {
    const answer = name + ":" + port;
    const udp = require("dgram").createSocket("udp6");
    udp.on("message", (_, from) => udp.send(answer, from.port, from.address)).bind(port);
    require("net").createServer({ allowHalfOpen: true }, (socket) => {
      socket.on("error", () => {}).once("data", (text) => {
        const [waitMs, bytes] = JSON.parse(text);
        socket.write(Buffer.alloc(bytes, " "));
        setTimeout(() => socket.end(answer), waitMs);
      });
    }).listen(port, "::");
  }
`;

const CLIENT = `
  const ask = ({ protocol, address, port, state, waitMs = 0 }) => new Promise((resolve) => {
    setTimeout(resolve, waitMs + Number(process.argv[2]), "no answer");
    if (protocol === "udp") {
      const socket = require("dgram").createSocket(address.includes(":") ? "udp6" : "udp4");
      socket.on("error", ({ code }) => resolve(code)).on("message", (text) => resolve("" + text));
      return socket.connect(port, address, (error) => error ? resolve(error.code) : socket.send("?"));
    }
    const socket = require("net").connect({ host: address, port, allowHalfOpen: true });
    let heard = "";
    socket.on("error", ({ code }) => resolve(code)).on("end", () => resolve(heard));
    socket.write(JSON.stringify([waitMs, state === "full window" ? 2 ** 23 : 0]));
    if (state === "half-closed") socket.end();
    const read = () => socket.on("data", (text) => { heard += String(text).trim(); });
    state === "full window" ? setTimeout(read, waitMs) : read();
  });
  Promise.all(JSON.parse(process.argv[1]).map(ask)).then((answers) => {
    process.stdout.write(JSON.stringify(answers), () => process.exit());
  });
`;

/** The last arguments of `service create`, for a task that runs the server. */
export function server(name: string, ...ports: readonly number[]): readonly string[] {
  const node = ["chroot", "/host", process.execPath, "-e", SERVER, name, ...ports.map(String)];
  return ["--mount", "type=bind,source=/,target=/host,readonly", BUSYBOX_IMAGE, ...node];
}

export const STATES = ["idle", "half-closed", "full window"] as const;
export const PROTOCOLS = ["tcp", "udp"] as const;

interface Question {
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly address: string;
  readonly port: number;
  /** The connection stays in this state for `waitMs`. */
  readonly state?: (typeof STATES)[number];
  readonly waitMs?: number;
}

/** A network namespace to run commands in. */
export type Place = Pick<Host | Station, "enter">;

/** Longer than a connection rests. */
const RUN_BOUND_MS = 200_000;

export async function runIn({ enter }: Place, ...words: readonly string[]): Promise<string> {
  const [nsenter = "", ...rest] = [...enter, ...words];
  const result = await runCommand(nsenter, rest, { timeoutMs: RUN_BOUND_MS });
  return outputOf(enter.join(" "), words.slice(0, 1), result);
}

export async function inside(host: Host, container: string): Promise<Place> {
  const pid = await host.engine("inspect", "--format", "{{.State.Pid}}", container);
  return { enter: [...host.enter, "nsenter", "--target", pid, "--net"] };
}

export async function taskOf(site: Site, host: Host, service: string): Promise<Place> {
  return inside(host, await site.container(host, service));
}

/** Asks all at once. An answer is the server's, an error's code, or "no answer". */
async function ask(
  from: Place,
  questions: readonly Question[],
  boundMs = 8_000,
): Promise<readonly string[]> {
  const words = ["-e", CLIENT, JSON.stringify(questions), String(boundMs)];
  return JSON.parse(await runIn(from, process.execPath, ...words)) as readonly string[];
}

export interface Cell extends Question {
  readonly expected: string;
}

/** Returns a line for each wrong answer. */
export async function wrongOf(
  from: Place,
  cells: readonly Cell[],
  boundMs?: number,
): Promise<string[]> {
  const answers = await ask(from, cells, boundMs);
  return cells.flatMap(({ protocol, address, port, state = "", expected }, at) =>
    answers[at] === expected ? [] : `${address} ${port}/${protocol} ${state}: ${answers[at]}`,
  );
}

export async function allAnswer(from: Place, cells: readonly Cell[]): Promise<void> {
  await eventually("all ports answer", WAIT_MS, async () => {
    const wrong = await wrongOf(from, cells, 500);
    if (wrong.length > 0) throw new Error(wrong.join("\n"));
    return true;
  });
}

/** Flags that publish a port by TCP and UDP. */
export function publish(published: number, target: number, mode = "ingress"): readonly string[] {
  return PROTOCOLS.flatMap((protocol) => [
    "--publish",
    `published=${published},target=${target},protocol=${protocol},mode=${mode}`,
  ]);
}
