/** Answers `POST /containers/NAME/forward?port=N`: the connection then leads to that port. */
import { readlink } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { splitTarget } from "../../../shared/domain/api/docker-api.ts";
import { parsePort } from "../../../shared/domain/network/values.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { collect } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { readUpgradeBody } from "../upgrade-body-driver.ts";
import { join } from "../upgrade-driver.ts";
import { dialHere } from "./dial-driver.ts";

const PROGRAM = packageFile("dist/agent/http/task-port/main.js");
const DIAL_TIMEOUT_MS = 30_000;

/** @param pid a process in the task's network namespace; undefined for this machine's own */
export async function forwardToPort(
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  pid: number | undefined,
): Promise<void> {
  const text = new URLSearchParams(splitTarget(incoming.url ?? "/").query).get("port") ?? "";
  const port = parsePort(Number(text)) ?? refuse("port", `${show(text)}: expected 1 to 65535`);
  await readUpgradeBody(incoming);
  const task = await dialInside(pid, port);
  if (task === undefined) {
    throw new ClusterError("ABORTED", `nothing listens on port ${port} of the task`);
  }
  if (socket.destroyed) return void task.destroy();
  socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
  join(socket, task.setNoDelay(), head);
}

/** Starts a program for each connection to another network namespace. */
export async function dialInside(
  pid: number | undefined,
  port: number,
): Promise<Socket | undefined> {
  return await (pid === undefined || (await sharesNetwork(pid))
    ? dialHere(port)
    : dialIn(pid, port));
}

async function sharesNetwork(pid: number): Promise<boolean> {
  return (await readlink(`/proc/${pid}/ns/net`)) === (await readlink("/proc/self/ns/net"));
}

function dialIn(pid: number, port: number): Promise<Socket | undefined> {
  const command = [`--net=/proc/${pid}/ns/net`, "--", process.execPath, PROGRAM, String(port)];
  const child = startProgram(["nsenter", ...command], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    limitMs: DIAL_TIMEOUT_MS,
  });
  const complaint = collect(child.stderr);
  return new Promise((resolve, reject) => {
    child.once("message", (_word, handle) => {
      const task = handle as Socket | undefined;
      if (task !== undefined) task.allowHalfOpen = true;
      resolve(task);
    });
    child.once("error", reject);
    child.once("close", () => {
      reject(
        new ClusterError("UNAVAILABLE", `cannot enter the task's network: ${complaint().trim()}`),
      );
    });
  });
}
