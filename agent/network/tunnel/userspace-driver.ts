/**
 * Runs wireguard-go: one process per device, controlled through a socket named after the device. It
 * outlives its agent and ends with its device.
 */
import { existsSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { endProcesses } from "../../supervisor/leftovers-driver.ts";
import { USERSPACE } from "./ability-driver.ts";

const SOCKETS = "/var/run/wireguard";
const BOUND_MS = 5_000;
const POLL_MS = 20;

/** Resolves when the process accepts commands. Its UDP socket stays in the namespace of `enter`. */
export async function startUserspace(
  device: string,
  enter: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  await endUserspace(device);
  const child = startProgram([...enter, USERSPACE, "--foreground", device], {
    isOwned: true,
    detached: true,
    stdio: ["ignore", "ignore", "ignore"],
    env: { ...process.env, LOG_LEVEL: "silent", PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` },
  });
  let ended = "";
  child.once("error", (error) => {
    ended = error.message;
  });
  child.once("exit", (code, killed) => {
    ended = `ended (${killed ?? `exit status ${code}`})`;
  });
  child.unref();
  const untilMs = performance.now() + BOUND_MS;
  while (!existsSync(socketOf(device))) {
    signal.throwIfAborted();
    if (ended === "" && performance.now() > untilMs) ended = `no socket within ${BOUND_MS} ms`;
    if (ended !== "") throw new ClusterError("UNAVAILABLE", `${USERSPACE} ${device}: ${ended}`);
    await pause(POLL_MS);
  }
}

/** Also ends processes that hang or lost their device. */
export async function endUserspace(device: string): Promise<void> {
  const servesDevice = (words: readonly string[]): boolean =>
    basename(words[0] ?? "") === USERSPACE && words.includes(device);
  if (!(await endProcesses(servesDevice, [{ signal: "SIGKILL", withinMs: BOUND_MS }]))) {
    throw new ClusterError("UNAVAILABLE", `${USERSPACE} ${device}: does not exit`);
  }
  rmSync(socketOf(device), { force: true });
}

const socketOf = (device: string): string => `${SOCKETS}/${device}.sock`;
