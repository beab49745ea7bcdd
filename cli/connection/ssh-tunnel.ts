/** Reaches skepd's socket on another machine through one ssh process. */
import { createHash } from "node:crypto";
import { once, setMaxListeners } from "node:events";
import { existsSync, lstatSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { duringAll } from "../../shared/node/abort-with.ts";
import { runProgramSync } from "../../shared/node/programs/run.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";
import { ANSWER_MS, SpareChannels } from "./ssh-channels-driver.ts";
import { relayThrough } from "./ssh-relay-driver.ts";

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
  // A shared connection that refuses the session has made the socket already.
  "StreamLocalBindUnlink=yes",
];
/** `ufw limit` refuses the sixth connection in 30 s, so commands that follow each other share one. */
const SHARING = ["-o", "ControlMaster=auto", "-o", "ControlPersist=15"];
/** By Linux's numbers. */
const SOCKET_ERRORS: Readonly<Record<number, string>> = {
  2: "ENOENT",
  13: "EACCES",
  111: "ECONNREFUSED",
};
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
  readonly spares: SpareChannels;
}

/** What a tunnel keeps from one ssh process to the next. */
interface Owner {
  readonly events: EventTarget;
  readonly spares: SpareChannels;
  readonly onClosed: () => void;
}

/** Starts ssh at the first call. It ends with this process, however that ends. */
export function tunnelOverSsh(address: SshAddress): Tunnel {
  let tunnel: Promise<string> | undefined;
  const events = new EventTarget();
  const spares = new SpareChannels();
  const forget = (): void => {
    tunnel = undefined;
    spares.close();
  };
  const open = (when?: "early"): Promise<string> => {
    tunnel ??= openTunnel(address, { events, spares, onClosed: forget }).catch((error: unknown) => {
      forget();
      throw error;
    });
    if (when === "early") return tunnel;
    // Keeps the process alive, which ssh does not.
    const waiting = setTimeout(() => {}, HOUR_MS);
    return tunnel.finally(() => clearTimeout(waiting));
  };
  return Object.assign(open, {
    spares,
    cancelLogin: () => void events.dispatchEvent(new Event("cancel")),
  });
}

export async function connectThrough(tunnel: Tunnel): Promise<Socket> {
  const path = await tunnel();
  const spare = tunnel.spares.take();
  if (spare !== undefined) return spare;
  const socket = connect(path);
  await once(socket, "connect");
  return socket;
}

/** Makes a folder that only the user can open. Its path leaves room for a socket's name. */
export function makeSocketFolder(): string {
  return mkdtempSync(join(tmpdir().length > MAX_TEMP_PATH ? "/tmp" : tmpdir(), "skep-ssh-"));
}

/** Returns undefined if ssh's configuration has a ControlPath, or if no folder is safe for one. */
function controlPathOf(login: readonly string[]): string | undefined {
  const { code, stdout: settings } = runProgramSync(["ssh", "-G", ...login], {
    limitMs: ANSWER_MS,
  });
  if (code !== 0 || settings === "" || /^controlpath /m.test(settings)) return undefined;
  const folder = `/tmp/skep-logins-${process.getuid?.()}`;
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { uid, mode } = lstatSync(folder);
    if (uid !== process.getuid?.() || (mode & 0o077) !== 0) return undefined;
  } catch {
    return undefined;
  }
  // ssh's own %C may be equal for two machines with one address behind different jump hosts.
  return join(folder, createHash("sha256").update(settings).digest("hex").slice(0, 32));
}

class SilentConnection extends Error {}

/** @returns the local socket that leads to skepd's */
async function openTunnel(address: SshAddress, owner: Owner): Promise<string> {
  const login = [...(address.port === undefined ? [] : ["-p", address.port]), "--", address.host];
  const control = controlPathOf(login);
  if (control === undefined) return startSsh(address, login, owner);
  const start = (limitMs?: number): Promise<string> =>
    startSsh(address, [...SHARING, "-S", control, ...login], owner, limitMs).catch(
      (error: unknown) => {
        // The login works while skepd is away, and `ufw limit` would count a new one for each try.
        const { code } = error as NodeJS.ErrnoException;
        if (code === "ENOENT" || code === "ECONNREFUSED") throw error;
        // The machine may have gone, or the user may have joined the socket's group since that login.
        rmSync(control, { force: true });
        if (error instanceof SilentConnection) return start();
        throw error;
      },
    );
  return start(existsSync(control) ? ANSWER_MS : undefined);
}

async function startSsh(
  { socketPath, isUnattended }: SshAddress,
  login: readonly string[],
  { events, spares, onClosed }: Owner,
  limitMs?: number,
): Promise<string> {
  const folder = makeSocketFolder();
  const path = join(folder, "api.sock");
  const forwarding = `${path}:${socketPath}`;
  const starting = new AbortController();
  const forwards = spares.prepare(path, starting.signal);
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
      "echo open; exec /bin/sh",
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
  });
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    if (limitMs) timer = setTimeout(() => reject(new SilentConnection()), limitMs).unref();
  });
  const errors = readText(child.stderr);
  const opened = once(child.stdout, "data").then(async () => {
    clearTimeout(timer);
    if (await forwards()) return path;
    const relayed = join(folder, "relay.sock");
    await relayThrough(child, socketPath, relayed);
    return relayed;
  });
  const failed = once(child, "close").then(async () => {
    const code = SOCKET_ERRORS[child.exitCode ?? 0];
    throw Object.assign(new Error((await errors).trim() || `ssh: exit ${child.exitCode}`), {
      code,
    });
  });
  for (const one of [child, cleaner]) one.unref();
  for (const stream of [...child.stdio, cleaner.stdin]) (stream as Socket).unref();
  // A ProxyCommand may keep ssh's pipes open, so a cancelled login does not wait for their end.
  const [, local] = await duringAll([], (signal) => {
    const cancelled = once(events, "cancel", { signal }).then(() => {
      throw new Error("no answer");
    });
    return Promise.all([once(cleaner, "spawn"), Promise.race([opened, failed, cancelled, late])]);
  })
    .catch((error: unknown) => {
      end();
      throw error;
    })
    .finally(() => starting.abort());
  child.once("close", onClosed);
  return local;
}
