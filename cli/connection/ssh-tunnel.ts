/** Reaches skepd's socket on another machine through one ssh process, which needs nothing there. */
import { once, setMaxListeners } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { duringAll } from "../../shared/node/abort-with.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";

export interface SshAddress {
  /** HOST or USER@HOST, or a name in ssh's configuration. */
  readonly host: string;
  readonly port: string | undefined;
  /** Of skepd's socket there. */
  readonly socketPath: string;
  /** For a machine that the user has not named: ssh asks nothing, and takes no unknown host key. */
  readonly isUnattended?: boolean;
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
/** ssh takes the first value of an option. */
const UNATTENDED = ["BatchMode=yes", "StrictHostKeyChecking=yes", "ConnectTimeout=8", ...OPTIONS];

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

export interface Tunnel {
  /** Returns the local socket that leads to skepd. After an `early` call, the process may still end. */
  (when?: "early"): Promise<string>;
  /** Ends an ssh that has not logged in yet. */
  cancelLogin(): void;
}

/** Starts ssh at the first call. It ends with this process, however that ends. */
export function tunnelOverSsh(address: SshAddress): Tunnel {
  let tunnel: Promise<string> | undefined;
  const login = new EventTarget();
  const forget = (): void => {
    tunnel = undefined;
  };
  const open = (when?: "early"): Promise<string> => {
    tunnel ??= openTunnel(address, login, forget);
    if (when === "early") return tunnel;
    // Keeps the process alive, which ssh does not.
    const waiting = setTimeout(() => {}, HOUR_MS);
    return tunnel.finally(() => clearTimeout(waiting));
  };
  return Object.assign(open, { cancelLogin: () => void login.dispatchEvent(new Event("cancel")) });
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
  { host, port, socketPath, isUnattended }: SshAddress,
  events: EventTarget,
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
      ...(isUnattended ? UNATTENDED : OPTIONS).flatMap((option) => ["-o", option]),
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
  // A search for another manager opens many tunnels.
  setMaxListeners(0, process);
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
  // A ProxyCommand may keep ssh's pipes open, so a cancelled login does not wait for their end.
  await duringAll([], async (signal) => {
    const cancelled = once(events, "cancel", { signal }).then(() => {
      end();
      throw new Error("no answer");
    });
    await Promise.all([once(cleaner, "spawn"), Promise.race([opened, failed, cancelled])]);
  });
  return path;
}
