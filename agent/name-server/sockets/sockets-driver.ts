/**
 * Gives this process sockets on port 53 of a network namespace of their own. A socket stays in the
 * namespace that it was opened in, so the process itself can still ask the host's resolvers.
 */
import { Socket } from "node:dgram";
import { once } from "node:events";
import { Server } from "node:net";
import { packageFile } from "../../../shared/node/package-file.ts";
import { collect } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { cmd } from "../../network/kernel/commands/command-text.ts";
import { NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { namesDevice } from "../../network/kernel/names.ts";

const PROGRAM = packageFile("dist/agent/name-server/sockets/main.js");

export interface SocketUsers {
  readonly udp: (socket: Socket) => void;
  readonly tcp: (server: Server) => void;
}

/** Returns the name of the host's end of the link. */
export async function openSockets(users: SocketUsers, signal: AbortSignal): Promise<string> {
  const device = namesDevice(process.pid);
  const child = startProgram(["unshare", "--net", "--", process.execPath, PROGRAM, device], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    signal,
  });
  const complaint = collect(child.stderr);
  child.on("message", (_transport, socket) => {
    if (socket instanceof Socket) users.udp(socket);
    else if (socket instanceof Server) users.tcp(socket);
  });
  const [code] = await once(child, "close");
  if (code !== 0) throw new Error(complaint().trim() || `unshare: exit status ${code}`);
  await new NetCommands([]).ip([cmd`link set ${device} arp off up`], signal);
  return device;
}
