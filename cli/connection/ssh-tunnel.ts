/** Reaches skepd's socket on another machine through one ssh process, which needs nothing there. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { startProgram } from "../../shared/node/programs/start.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";

export interface SshAddress {
  /** HOST or USER@HOST, or a name in ssh's configuration. */
  readonly host: string;
  readonly port: string | undefined;
  /** Of skepd's socket there. */
  readonly socketPath: string;
}

/**
 * A socket's path has at most 104 bytes on macOS, and ssh adds 17 to that of a shared connection.
 */
const MAX_TEMP_PATH = 60;
const OPTIONS = [
  "ExitOnForwardFailure=yes",
  "ConnectTimeout=30",
  "ServerAliveInterval=15",
  "RemoteCommand=none",
];

/**
 * Waits until its input ends, and removes what a tunnel leaves. A shared connection (ControlMaster)
 * keeps a forwarding until somebody cancels it. `-O cancel` would also cancel the forwardings of
 * the user's configuration, so it gets only the connection's path.
 */
const CLEAN_UP = `folder=$1 forwarding=$2; shift 2
read -r _
rm -rf "$folder"
shared=$(ssh -G "$@" | sed -n 's/^controlpath //p')
[ -S "$shared" ] && exec ssh -F /dev/null -S "$shared" -O cancel -L "$forwarding" skepd`;

/** Returns the local socket that leads to skepd. After an `early` call, the process may still end. */
export type Tunnel = (when?: "early") => Promise<string>;

/** Starts ssh at the first call. It ends with this process, however that ends. */
export function tunnelOverSsh(address: SshAddress): Tunnel {
  let tunnel: Promise<string> | undefined;
  const forget = (): void => {
    tunnel = undefined;
  };
  return (when) => {
    tunnel ??= openTunnel(address, forget);
    if (when === "early") return tunnel;
    // Keeps the process alive, which ssh does not.
    const waiting = setTimeout(() => {}, HOUR_MS);
    return tunnel.finally(() => clearTimeout(waiting));
  };
}

export async function connectThrough(tunnel: Tunnel): Promise<Socket> {
  const socket = connect(await tunnel());
  await once(socket, "connect");
  return socket;
}

/** Makes a folder that only the user can open. Its path leaves room for a socket's name. */
export function makeSocketFolder(): string {
  return mkdtempSync(join(tmpdir().length > MAX_TEMP_PATH ? "/tmp" : tmpdir(), "skep-ssh-"));
}

/** @returns the local socket that leads to skepd's */
async function openTunnel(
  { host, port, socketPath }: SshAddress,
  onClosed: () => void,
): Promise<string> {
  const folder = makeSocketFolder();
  const path = join(folder, "api.sock");
  const forwarding = `${path}:${socketPath}`;
  const login = [...(port === undefined ? [] : ["-p", port]), "--", host];
  // Its own session lets it outlive this process, also after Ctrl-C or SIGKILL.
  const cleaner = startProgram(["/bin/sh", "-c", CLEAN_UP, "sh", folder, forwarding, ...login], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    isOwned: true,
  });
  const child = startProgram(
    [
      "ssh",
      ...OPTIONS.flatMap((option) => ["-o", option]),
      ...["-T", "-L", forwarding, ...login],
      // Says when the tunnel is open, and ends with its input, so with this process.
      "echo open; exec cat >/dev/null",
    ],
    { stdio: ["pipe", "pipe", "pipe"], isOwned: true },
  );
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  const end = (): void => {
    removeFolder();
    child.kill();
  };
  process.once("exit", end);
  child.once("close", () => {
    process.off("exit", end);
    removeFolder();
    cleaner.stdin.destroy();
    onClosed();
  });
  const errors = readText(child.stderr);
  const opened = once(child.stdout, "data").then(() => path);
  const failed = once(child, "close").then(async () => {
    throw new Error((await errors).trim() || `ssh: exit ${child.exitCode}`);
  });
  for (const one of [child, cleaner]) one.unref();
  for (const stream of [...child.stdio, cleaner.stdin]) (stream as Socket).unref();
  await Promise.all([once(cleaner, "spawn"), Promise.race([opened, failed])]);
  return path;
}
