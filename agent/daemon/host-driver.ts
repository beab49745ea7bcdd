/** Holds skepd's calls to its host, and opens the sockets that skepd listens on. */

import { existsSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import { arch, cpus, hostname, machine, networkInterfaces, release, totalmem } from "node:os";
import { dirname } from "node:path";
import { readInputFile } from "../../shared/node/input-file.ts";
import { noteLeftOut } from "../../shared/node/loop-health.ts";
import { readOrEmpty } from "../../shared/node/optional-files.ts";
import { createServer as createTlsServer } from "../../shared/node/owned/https.ts";
import { connect } from "../../shared/node/owned/net.ts";
import { outputOf } from "../../shared/node/programs/run.ts";
import { listenOnSocket } from "../../shared/node/unix-socket.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { socketGroup } from "../config/config-driver.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import { pemOf } from "../config/saved-pem.ts";
import type { HostInfo } from "../engine-proxy/swarm-info.ts";
import { limitConnections } from "../http/connection-limit-driver.ts";
import { listen } from "../http/listen-driver.ts";
import { HTTP_LIMITS } from "../http/messages-driver.ts";
import type { InterfaceAddress } from "../node/addresses.ts";
import { TASKS_SHARE_USER } from "../runtime/choose-driver.ts";

const ROUTE_TIMEOUT_MS = 5_000;
const PROBE_TIMEOUT_MS = 1_000;
const SOCKET_CHECK_MS = 10_000;
const HANDSHAKE_TIMEOUT_MS = 10_000;
const NOTIFY_TIMEOUT_MS = 10_000;
/** One client address may have this many TLS handshakes under way. */
const MAX_HANDSHAKES = 64;

export function hostFacts(config: SkepdConfig): HostInfo {
  return {
    hostname: config.hostname === "" ? hostname() : config.hostname,
    cpus: cpus().length,
    memoryBytes: totalmem(),
    kernel: release(),
    operatingSystem: distribution(),
    architecture: machine() === "" ? arch() : machine(),
    dataRoot: config.dataRoot,
    warnings: process.getuid?.() === 0 ? [] : [`WARNING: ${TASKS_SHARE_USER}`],
  };
}

function distribution(): string {
  // os-release is optional.
  return /^PRETTY_NAME="?([^"\n]+)"?$/m.exec(readOrEmpty("/etc/os-release"))?.[1] ?? "Linux";
}

export function interfaceAddresses(): readonly InterfaceAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? []).map((address) => ({ ...address, interface: name })),
  );
}

/** Finds this machine's address as host:port sees it. */
export function routeTo(host: string, port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, timeout: ROUTE_TIMEOUT_MS });
    socket.once("connect", () => {
      resolve(socket.localAddress ?? "");
      socket.destroy();
    });
    socket.once("timeout", () => socket.destroy(new Error("timed out")));
    socket.once("error", reject);
  });
}

/**
 * Tells systemd that the node is ready. Node.js has no unix datagram sockets, so this runs a
 * command.
 */
export async function notifySystemd(env: NodeJS.ProcessEnv, message: string): Promise<void> {
  if (env["NOTIFY_SOCKET"] === undefined) return;
  await outputOf(["systemd-notify", message], { env, limitMs: NOTIFY_TIMEOUT_MS });
}

/** Writes the file, unless a live process owns it. Returns a function that removes the file. */
export function writePidFile(path: string): () => void {
  if (path === "") return () => {};
  const other = existsSync(path) ? Number(readFileSync(path, "utf8")) : 0;
  if (other > 0 && other !== process.pid && existsSync(`/proc/${other}`)) {
    throw new ClusterError(
      "FAILED_PRECONDITION",
      `pidfile ${path}: process ${other} is still running: expected no other skepd on this file`,
    );
  }
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${process.pid}\n`);
  return () => rmSync(path, { force: true });
}

/** Listens on every address of `-H`. TCP addresses use TLS if that is configured. */
export async function listenAll(
  config: SkepdConfig,
  make: () => Server,
): Promise<readonly Server[]> {
  const servers: Server[] = [];
  for (const host of config.hosts) {
    const unix = /^unix:\/\/(.+)$/.exec(host)?.[1];
    servers.push(
      unix === undefined
        ? await listenTcp(config, host, make())
        : await keepListening(config, unix, make),
    );
  }
  return servers;
}

/** Creates the socket again when a cleanup has deleted it, since no client could connect any more. */
async function keepListening(
  config: SkepdConfig,
  path: string,
  make: () => Server,
): Promise<Server> {
  const server = await listenUnix(config, path, make());
  const timer = setInterval(() => {
    if (!server.listening) return clearInterval(timer);
    if (existsSync(path)) return;
    // The old server stays, because containers that have mounted its socket still reach it.
    clearInterval(timer);
    keepListening(config, path, make).catch((error) =>
      noteLeftOut({ name: `${path} was deleted, and is missing until skepd restarts` }, error),
    );
  }, SOCKET_CHECK_MS).unref();
  return server;
}

async function listenUnix(config: SkepdConfig, path: string, server: Server): Promise<Server> {
  const group = socketGroup(config);
  mkdirSync(dirname(path), { recursive: true });
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found !== undefined) {
    if (!found.isSocket()) {
      throw new ClusterError("FAILED_PRECONDITION", `host: ${path}: expected a socket or nothing`);
    }
    if (await answers(path)) {
      throw new ClusterError("FAILED_PRECONDITION", `host: ${path}: another skepd listens there`);
    }
    rmSync(path);
  }
  await listenOnSocket(server, path, group);
  return server;
}

/** True if a process listens on the socket. A leftover socket file refuses connections. */
function answers(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path, timeout: PROBE_TIMEOUT_MS });
    const end = (used: boolean): void => {
      socket.destroy();
      resolve(used);
    };
    socket.once("connect", () => end(true));
    socket.once("timeout", () => end(true));
    socket.once("error", () => end(false));
  });
}

async function listenTcp(config: SkepdConfig, host: string, server: Server): Promise<Server> {
  const { hostname: name, port } = new URL(host.replace(/^tcp:/, "http:"));
  const address = { host: name.replace(/^\[|\]$/g, ""), port: Number(port || 80) };
  if (!config.tls && !config.tlsVerify) {
    await listen(server, address, host);
    return server;
  }
  const secure = createTlsServer({
    ...HTTP_LIMITS,
    cert: pemOf(readInputFile(config.tlsCert)),
    key: pemOf(readInputFile(config.tlsKey)),
    ...(config.tlsCaCert === "" ? {} : { ca: pemOf(readInputFile(config.tlsCaCert)) }),
    requestCert: config.tlsVerify,
    rejectUnauthorized: config.tlsVerify,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    // `docker run -i` closes its side and continues to read.
    allowHalfOpen: true,
  });
  for (const listener of server.listeners("request")) secure.on("request", listener as () => void);
  for (const listener of server.listeners("upgrade")) secure.on("upgrade", listener as () => void);
  const known = limitConnections(secure, MAX_HANDSHAKES);
  secure.on("secureConnection", known);
  await listen(secure, address, host);
  return secure as unknown as Server;
}
