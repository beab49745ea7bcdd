/**
 * Gives this process sockets on port 53 of a network namespace of their own. A socket stays in the
 * namespace that it was opened in, so the process itself can still ask the host's resolvers.
 */
import { Socket } from "node:dgram";
import { once } from "node:events";
import { Server } from "node:net";
import { NEVER } from "../../../shared/node/abort-with.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { busyMsOf, patientClock } from "../../../shared/node/patient-clock.ts";
import { collect } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { cmd } from "../../network/kernel/commands/command-text.ts";
import { NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { namesDevice } from "../../network/kernel/names.ts";

const PROGRAM = packageFile("dist/agent/name-server/sockets/main.js");
const STALL_MS = 20_000;

export interface SocketUsers {
  readonly udp: (socket: Socket) => void;
  readonly tcp: (server: Server) => void;
}

/** Returns the name of the host's end of the link. */
export async function openSockets(users: SocketUsers): Promise<string> {
  const device = namesDevice(process.pid);
  const child = startProgram(["unshare", "--net", "--", process.execPath, PROGRAM, device], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    isOwned: true,
  });
  const complaint = collect(child.stderr);
  child.on("message", (_transport, socket) => {
    if (socket instanceof Socket) users.udp(socket);
    else if (socket instanceof Server) users.tcp(socket);
  });
  const clock = patientClock(systemClock, { busyMs: () => busyMsOf(child.pid) });
  const late = (): Error => new Error("the process that opens the sockets makes no progress");
  const [code] = await bounded(clock, STALL_MS, NEVER, (bound) =>
    untilAborted(once(child, "close"), bound, late),
  ).finally(() => child.kill("SIGKILL"));
  if (code !== 0) throw new Error(complaint().trim() || `unshare: exit status ${code}`);
  await new NetCommands([]).ip([cmd`link set ${device} arp off up`], NEVER);
  return device;
}
