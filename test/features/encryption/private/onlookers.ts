/** What others can see of a cluster: on the wire, from the internet, and in a chat. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Machines } from "../../../lib/hosts/machines.ts";

export interface Capture {
  /** Ends the capture, and returns those of the texts that it has. */
  found(texts: readonly string[]): Promise<readonly string[]>;
}

/** Records every packet from one of the machines to another. */
export async function captureBetween({
  machines,
  folder,
  enterRouter,
}: Machines): Promise<Capture> {
  const file = join(folder, "between.pcap");
  const addresses = machines.flatMap(({ station }) => [station.address, station.address6]);
  const [from, to] = ["src", "dst"].map((end) =>
    addresses.map((one) => `${end} ${one}`).join(" or "),
  );
  const flags = ["-Z", "root", "-i", "any", "-Q", "in", "-B", "400000", "-w", file];
  const [command, ...args] = [...enterRouter, "tcpdump", ...flags, `(${from}) and (${to})`];
  const tcpdump = spawn(command, args);
  let said = "";
  tcpdump.stderr.on("data", (chunk) => {
    said += chunk;
  });
  while (!said.includes("listening on")) await once(tcpdump.stderr, "data");
  return {
    async found(texts) {
      tcpdump.kill();
      await once(tcpdump, "close");
      if (!said.includes("\n0 packets dropped by kernel")) throw new Error(`tcpdump: ${said}`);
      const packets = readFileSync(file);
      return texts.filter((text) => packets.includes(text));
    },
  };
}

const TRY_PORTS = `
const [, host] = process.argv;
let next = 1;
const tryPort = (port) => new Promise((done) => {
  const socket = require("net").connect({ host, port, timeout: 5000 }, () => console.log(port));
  for (const event of ["connect", "timeout"]) socket.on(event, () => socket.destroy());
  socket.on("error", () => {}).on("close", done);
});
for (let lane = 0; lane < 64; lane++) (async () => { while (next < 65536) await tryPort(next++); })();`;

/** Tries all TCP ports of the address from the laptop, which is on another network. */
export async function openPorts({ laptop }: Machines, address: string): Promise<readonly number[]> {
  const lines = await laptop.runOk("node", "-e", TRY_PORTS, address);
  return lines
    .split("\n")
    .map(Number)
    .toSorted((one, other) => one - other);
}

const RECEIVE = `
require("http").createServer((request, answer) => {
  request.pipe(require("fs").createWriteStream(process.argv[1], { flags: "a" }));
  request.on("end", () => answer.end());
}).listen(9000, () => console.log("listening"));`;

/** Starts a receiver of notifications on the laptop. It ends with the machines. */
export async function startChat({ laptop, folder }: Machines) {
  const file = join(folder, "chat");
  const [command, ...args] = [...laptop.enter, "node", "-e", RECEIVE, file];
  await once(spawn(command, args).stdout, "data");
  return {
    url: `http://${laptop.station.address}:9000/`,
    messages: (): string => (existsSync(file) ? readFileSync(file, "utf8") : ""),
  };
}

const RELAY = `
const [, path, host, port] = process.argv;
const net = require("net");
net.createServer((inner) => require("stream").pipeline(inner, net.connect(port, host), inner, () => {}))
  .listen(path, () => console.log("listening"));`;

/** Returns a socket's path, whose connections the laptop passes on to the address. */
export async function relayFromLaptop(
  { laptop }: Machines,
  address: string,
  port: number,
): Promise<string> {
  const path = `/root/relay-${port}.sock`;
  const [command, ...args] = [...laptop.enter, "node", "-e", RELAY, path, address, String(port)];
  await once(spawn(command, args).stdout, "data");
  return laptop.file(path);
}
