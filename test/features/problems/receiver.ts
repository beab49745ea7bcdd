/** A webhook's receiver on the hosts' network. The server itself runs in the test's process. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import type { Hosts } from "../../lib/hosts.ts";

const PORT = 8099;
/** Leads the connections to a port of the client's network to a unix socket. */
const FORWARD = `
  const [path, port] = process.argv.slice(1);
  const net = require("net");
  net.createServer((near) => {
    const far = net.connect(path);
    for (const [one, other] of [[near, far], [far, near]]) {
      one.on("error", () => other.destroy()).pipe(other);
    }
  }).listen(Number(port), () => console.log("bound"));
`;

export interface Message {
  readonly started: readonly Problem[];
  readonly improved?: readonly Problem[];
  readonly ended: readonly Problem[];
}

export class Receiver {
  readonly url: string;
  readonly messages: Message[] = [];
  readonly #server: Server;
  #forward: ChildProcess | undefined;

  private constructor(address: string) {
    this.url = `http://${address}:${PORT}/hook`;
    this.#server = createServer(async (request, response) => {
      this.messages.push(JSON.parse(await text(request)).data);
      response.end();
    });
  }

  static async start({ client, folder }: Hosts): Promise<Receiver> {
    const receiver = new Receiver(client.address);
    const path = join(folder, "receiver.sock");
    await once(receiver.#server.listen(path), "listening");
    const [nsenter = "", ...enter] = client.enter;
    const args = [...enter, process.execPath, "-e", FORWARD, path, String(PORT)];
    const forward = spawn(nsenter, args, { stdio: ["ignore", "pipe", "inherit"] });
    receiver.#forward = forward;
    await once(forward.stdout, "data");
    return receiver;
  }

  stop(): void {
    this.#forward?.kill("SIGKILL");
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
