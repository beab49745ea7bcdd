/** Container engines for tests. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  chmodSync,
  closeSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { commandPid } from "./command-pid.ts";
import { dockerd } from "./hosts/engines.ts";
import { unmountBelow } from "./hosts/sandbox.ts";
import { findCommand } from "./machine.ts";

export interface Engine {
  readonly address: string;
  readonly folder: string;
  /** Throws the CLI's output if it fails. */
  docker(...args: readonly string[]): string;
  /** Its containers stop. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

export interface EngineOptions {
  /** The default bridge's address, as `172.30.9.1/24`. */
  readonly bip?: string;
  /** If false, containers reach only the host and published ports. */
  readonly iptables?: boolean;
  /** Its file; the engine then seems to run on another host. */
  readonly networkNamespace?: string;
  readonly args?: readonly string[];
}

export const BUSYBOX_IMAGE = "skep-test/busybox:latest";
/** Port 8080: `/` returns "skep", `/cgi-bin/whoami` the container's name. */
export const WEB_IMAGE = "skep-test/web:latest";

const START_BOUND_MS = 60_000;
const STOP_BOUND_MS = 60_000;

export async function startEngine(options: EngineOptions = {}): Promise<Engine> {
  const folder = mkdtempSync(join(tmpdir(), "skep-engine-"));
  const socket = join(folder, "docker.sock");
  const address = `unix://${socket}`;
  const bridge = addBridge(options);
  let daemon = await launch(folder, socket, bridge, options);
  const docker = (...args: readonly string[]): string => runDocker(address, args);
  return {
    address,
    folder,
    docker,
    async restart() {
      await terminate(daemon);
      // A daemon that ends with a container may forget its mount.
      unmountBelow(folder);
      daemon = await launch(folder, socket, bridge, options);
    },
    async stop() {
      const running = docker("ps", "-aq").split("\n").filter(Boolean);
      // Containers that `rm` can't remove end with the daemon.
      if (running.length > 0) spawnSync("docker", ["-H", address, "rm", "-f", "-v", ...running]);
      await terminate(daemon);
      inNamespace(options, ["ip", "link", "del", bridge]);
      unmountBelow(folder);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

let bridges = 0;

/** Not docker0: engines on one host would share it, and one with `--bridge=none` deletes it. */
function addBridge(options: EngineOptions): string {
  const number = bridges++;
  // Not the pid: a killed run leaves its bridges, and the next sandbox has the same pids.
  const name = `skt${randomBytes(4).toString("hex")}`;
  const address = options.bip ?? `${freeBridgeAddress(process.pid + number)}/24`;
  inNamespace(options, ["ip", "link", "add", name, "type", "bridge"]);
  inNamespace(options, ["ip", "addr", "add", address, "dev", name]);
  inNamespace(options, ["ip", "link", "set", name, "up"]);
  return name;
}

/** Killed tests may have left bridges behind. */
function freeBridgeAddress(from: number): string {
  const used = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  const candidates = Array.from({ length: 250 }, (_, i) => `172.30.${(from + i) % 250}.1`);
  const free = candidates.find((one) => !used.some(({ address }) => address === one));
  if (free === undefined) throw new Error("no address is left for an engine's bridge");
  return free;
}

function inNamespace({ networkNamespace }: EngineOptions, words: readonly string[]): void {
  const enter = networkNamespace === undefined ? [] : ["nsenter", `--net=${networkNamespace}`];
  const [command = "", ...args] = [...enter, ...words];
  const result = spawnSync(command, args, { encoding: "utf8" });
  if (result.status !== 0) throw new Error(`${words.join(" ")}: ${result.stderr}`);
}

async function launch(
  folder: string,
  socket: string,
  bridge: string,
  options: EngineOptions,
): Promise<ChildProcess> {
  const { networkNamespace } = options;
  const [daemon = "", ...flags] = dockerd(folder, socket);
  const command = [
    findCommand(daemon) ?? daemon,
    ...flags,
    `--bridge=${bridge}`,
    ...(options.iptables === true ? [] : ["--iptables=false", "--ip6tables=false"]),
    ...(options.args ?? []),
  ];
  return launchDaemon({
    folder,
    socket,
    // `ip netns exec` would hide the cgroups behind a new /sys.
    enter: networkNamespace === undefined ? [] : ["nsenter", `--net=${networkNamespace}`],
    command,
  });
}

export interface DaemonPlan {
  readonly folder: string;
  readonly socket: string;
  /** A prefix that sets where the command runs. */
  readonly enter: readonly string[];
  readonly command: readonly string[];
}

export async function launchDaemon(plan: DaemonPlan): Promise<ChildProcess> {
  const { folder, socket } = plan;
  const logFile = join(folder, "engine.log");
  const log = openSync(logFile, "a");
  const [command = "", ...args] = [...plan.enter, ...plan.command];
  const daemon = spawn(command, args, { stdio: ["ignore", log, log] });
  closeSync(log);
  const untilMs = Date.now() + START_BOUND_MS;
  while (!(await answersPing(socket))) {
    if (daemon.exitCode !== null || Date.now() > untilMs) {
      const words = readFileSync(logFile, "utf8").slice(-2000);
      daemon.kill("SIGKILL");
      throw new Error(`${plan.command[0]} did not come up:\n${words}`);
    }
    await delay(50);
  }
  return daemon;
}

function answersPing(socketPath: string): Promise<boolean> {
  const engine = new DockerClient({ address: { kind: "unix", path: socketPath } });
  return engine.send({ method: "GET", path: "/_ping", timeoutMs: 5000 }).then(
    (answer) => answer.resume().statusCode === 200,
    () => false,
  );
}

export async function terminate(daemon: ChildProcess): Promise<void> {
  if (daemon.pid === undefined || daemon.exitCode !== null || daemon.signalCode !== null) return;
  const exited = new Promise((resolve) => daemon.once("exit", resolve));
  process.kill(commandPid(daemon.pid), "SIGTERM");
  const kill = setTimeout(() => daemon.kill("SIGKILL"), STOP_BOUND_MS);
  await exited;
  clearTimeout(kill);
}

export function runDocker(address: string, args: readonly string[], input?: Uint8Array): string {
  const result = spawnSync("docker", ["-H", address, ...args], {
    encoding: "buffer",
    timeout: 120_000,
    maxBuffer: 64 * 2 ** 20,
    // Keeps logins out of the user's configuration.
    env: { ...process.env, DOCKER_CONFIG: dirname(address.replace(/^unix:\/\//, "")) },
    ...(input !== undefined && { input }),
  });
  if (result.error) throw result.error;
  if (result.status === 0) return result.stdout.toString("utf8").trim();
  throw new Error(`docker ${args.join(" ")}: ${result.stderr.toString("utf8").trim()}`);
}

let archive: Buffer | undefined;

/** Needs no registry. @param busybox a static build; this machine's by default */
export function buildTestImages(address: string, busybox?: string): void {
  archive ??= busyboxArchive(busybox);
  runDocker(address, ["import", "--change", 'CMD ["sh"]', "-", BUSYBOX_IMAGE], archive);
  const serve = 'CMD ["httpd","-f","-p","8080","-h","/www"]';
  const changes = ["--change", serve, "--change", "EXPOSE 8080"];
  runDocker(address, ["import", ...changes, "-", WEB_IMAGE], archive);
}

/** As a container's first process, busybox's own would ignore SIGTERM. */
const HTTPD = '#!/bin/sh\ntrap exit TERM\nbusybox httpd "$@" &\nwait\n';

function busyboxArchive(busybox: string | undefined): Buffer {
  const folder = mkdtempSync(join(tmpdir(), "skep-image-"));
  try {
    return packed(layOutBusybox(folder, busybox));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** `changes` are Dockerfile instructions. */
export function importRoot(
  root: string,
  engines: readonly string[],
  image: string,
  changes: readonly string[],
): void {
  const tree = packed(root);
  const flags = changes.flatMap((change) => ["--change", change]);
  for (const address of engines) runDocker(address, ["import", ...flags, "-", image], tree);
}

/** Returns the root of a tree with busybox and its applets. */
export function layOutBusybox(
  folder: string,
  busybox: string | undefined = findCommand("busybox"),
): string {
  const root = join(folder, "root");
  for (const path of ["bin", "etc", "tmp", "www/cgi-bin", "run", "var"]) {
    mkdirSync(join(root, path), { recursive: true });
  }
  if (busybox === undefined) throw new Error("busybox is not installed (package busybox-static)");
  copyFileSync(busybox, join(root, "bin/busybox"));
  chmodSync(join(root, "bin/busybox"), 0o755);
  chmodSync(join(root, "tmp"), 0o1777);
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0::/:/bin/sh\nuser:x:1000:1000::/:/bin/sh\n");
  writeFileSync(join(root, "etc/group"), "root:x:0:\nuser:x:1000:\nextra:x:2000:\n");
  writeFileSync(join(root, "www/index.html"), "skep\n");
  const whoami = join(root, "www/cgi-bin/whoami");
  writeFileSync(whoami, '#!/bin/sh\nprintf "Content-Type: text/plain\\r\\n\\r\\n"; hostname\n');
  chmodSync(whoami, 0o755);
  const applets = 'cd "$1" && for a in $(./busybox --list); do ln -sf busybox "$a"; done';
  const linked = spawnSync("sh", ["-c", applets, "sh", join(root, "bin")]);
  if (linked.status !== 0) throw new Error(linked.stderr.toString());
  rmSync(join(root, "bin/httpd"));
  writeFileSync(join(root, "bin/httpd"), HTTPD, { mode: 0o755 });
  return root;
}

function packed(root: string): Buffer {
  const tar = spawnSync("tar", ["-C", root, "-c", "."], { maxBuffer: 512 * 2 ** 20 });
  if (tar.status !== 0) throw new Error(tar.stderr.toString());
  return tar.stdout;
}
