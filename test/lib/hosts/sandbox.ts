/**
 * A test's folder, network namespaces and processes. A reaper removes them when the test's process
 * ends; the next sandbox removes what a killed reaper left.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statfsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { kill } from "../../../cli/local/processes.ts";
import { findCommand } from "../machine.ts";
import { IMAGE_SUFFIX, thawImage } from "./loop-mount.ts";

const PREFIX = "skep-box-";
const NAMESPACES = "/run/netns";
const CGROUPS = "/sys/fs/cgroup";
const REAPER = fileURLToPath(new URL("./reaper/main.ts", import.meta.url));
/** OVERLAYFS_SUPER_MAGIC */
const OVERLAY = 0x794c7630;
const KILL_ROUNDS = 100;
const KILL_PAUSE_MS = 50;

export class Sandbox {
  readonly folder: string;
  readonly #reaper: ChildProcess;
  readonly #onExit = (): void => sweep(this.folder);

  constructor() {
    sweepTheDead();
    this.folder = mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
    this.#reaper = startReaper(this.folder);
    // Overlays can't be stacked for hosts and images.
    if (statfsSync(this.folder).type === OVERLAY) mountMemory(this.folder);
    process.once("exit", this.#onExit);
  }

  namespace(name: string): string {
    return `${basename(this.folder)}-${name}`;
  }

  /** Never throws, so that teardown continues. */
  remove(): void {
    process.off("exit", this.#onExit);
    sweep(this.folder);
    this.#reaper.stdin?.end("done\n");
  }
}

function mountMemory(folder: string): void {
  const { status, stderr } = spawnSync("mount", ["-t", "tmpfs", "tmpfs", folder]);
  if (status !== 0) throw new Error(`no tmpfs at ${folder}: ${stderr}`);
}

/** Sweeps if its input closes without a word from the owner. */
function startReaper(folder: string): ChildProcess {
  const script = 'read -r word || exec "$0" "$1"';
  const child = spawn("sh", ["-c", script, process.execPath, REAPER], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    // `sweep` kills processes that name the folder on their command line.
    env: { ...process.env, SKEP_SANDBOX: folder },
  });
  child.stdin.on("error", () => {}); // it was killed
  child.unref();
  return child;
}

/** Removes sandboxes whose owner and reaper are dead. */
function sweepTheDead(): void {
  for (const name of readdirSync(tmpdir()).filter((one) => one.startsWith(PREFIX))) {
    const owner = name.slice(PREFIX.length).split("-")[0] ?? "";
    const started = startOf(owner);
    const folder = join(tmpdir(), name);
    // A younger process only reuses the pid.
    if (started === undefined || started > changedAt(folder) + 1000) sweep(folder);
  }
}

function startOf(pid: string): number | undefined {
  try {
    return statSync(`/proc/${pid}`).ctimeMs;
  } catch {
    return undefined;
  }
}

function changedAt(folder: string): number {
  try {
    return statSync(folder).birthtimeMs;
  } catch {
    return Number.POSITIVE_INFINITY; // its reaper was faster
  }
}

/** Safe to repeat. */
export function sweep(folder: string): void {
  thawDisks(folder);
  powerOff(folder, namespacesOf(folder));
  unmount((path) => path === folder);
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

function thawDisks(folder: string): void {
  for (const image of diskImagesOf(folder)) {
    try {
      thawImage(image);
    } catch (error) {
      console.warn(`${image} may still be frozen: ${error}`);
    }
  }
}

/** Includes the sandboxes in the tests' Debian, whose reapers end with that system. */
function diskImagesOf(folder: string): readonly string[] {
  const below = (parent: string): string[] => list(parent).map((name) => join(parent, name));
  const own = below(folder)
    .flatMap(below)
    .filter((path) => path.endsWith(IMAGE_SUFFIX));
  const inner = below(join(folder, "disk", "tmp")).filter((path) =>
    basename(path).startsWith(PREFIX),
  );
  return [...own, ...inner.flatMap(diskImagesOf)];
}

/** Kills processes and removes namespaces, but keeps the disk. */
export function powerOff(folder: string, hosts: readonly string[]): void {
  const inodes = hosts.flatMap((name) => inodeOf(join(NAMESPACES, name)) ?? []);
  const tunnels = inodes.map((inode) => `sk-${inode}`).filter((name) => isNamespace(name));
  const namespaces = [...hosts, ...tunnels];
  const containers = containersBelow(folder);
  for (let round = 0; round < KILL_ROUNDS; round++) {
    const pids = processesOf(folder, containers, namespaces);
    if (pids.length === 0) break;
    for (const pid of pids) kill(pid, "SIGKILL");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, KILL_PAUSE_MS);
  }
  unmountBelow(folder);
  for (const namespace of namespaces) removeNamespace(namespace);
  for (const inode of inodes) forgetTunnels(inode);
  for (const id of containers) removeCgroups(id);
  for (const name of hosts) removeCgroupParent(name);
}

export function unmountBelow(folder: string): void {
  unmount((path) => path.startsWith(`${folder}/`));
}

function unmount(isMeant: (path: string) => boolean): void {
  const lines = readFileSync("/proc/self/mounts", "utf8").split("\n");
  const paths = lines.map((line) => line.split(" ")[1] ?? "").filter(isMeant);
  for (const path of paths.toReversed()) spawnSync("umount", ["-l", path]);
}

function namespacesOf(folder: string): readonly string[] {
  return list(NAMESPACES).filter((name) => name.startsWith(`${basename(folder)}-`));
}

function removeNamespace(name: string): void {
  const { status } = spawnSync(findCommand("ip") ?? "ip", ["netns", "del", name]);
  if (status !== 0) rmSync(join(NAMESPACES, name), { force: true });
}

const isNamespace = (name: string): boolean => inodeOf(join(NAMESPACES, name)) !== undefined;

/** Needed because all hosts share /run. */
function forgetTunnels(inode: number): void {
  rmSync(`/run/skep-network/wireguard-${inode}.json`, { force: true });
  rmSync(`/run/skep-network/host-${inode}.key`, { force: true });
  for (const slot of "ab") rmSync(`/run/wireguard/skw${inode}${slot}.sock`, { force: true });
}

/** Searches command lines, namespaces, and cgroups of containers that outlived their engine. */
function processesOf(
  folder: string,
  containers: readonly string[],
  namespaces: readonly string[],
): readonly number[] {
  const inodes = new Set(namespaces.map((name) => inodeOf(join(NAMESPACES, name))));
  inodes.delete(undefined);
  const own = new Set(ancestors());
  return list("/proc")
    .filter((name) => /^\d+$/.test(name) && !own.has(name))
    .filter((pid) => {
      if (read(`/proc/${pid}/cmdline`).includes(folder)) return true;
      if (inodes.has(inodeOf(`/proc/${pid}/ns/net`))) return true;
      if (containers.length === 0) return false;
      const id = /[0-9a-f]{64}/.exec(read(`/proc/${pid}/cgroup`))?.[0];
      return id !== undefined && containers.includes(id);
    })
    .filter((pid) => !/^State:\s+Z/m.test(read(`/proc/${pid}/status`)))
    .map(Number);
}

function ancestors(): readonly string[] {
  const pids: string[] = [];
  for (let pid = String(process.pid); pid !== "" && pid !== "0";) {
    pids.push(pid);
    pid = /^PPid:\s+(\d+)$/m.exec(read(`/proc/${pid}/status`))?.[1] ?? "";
  }
  return pids;
}

function containersBelow(folder: string): readonly string[] {
  const hosts = [folder, ...list(folder).map((name) => join(folder, name))];
  return hosts
    .map((host) => join(host, "engine"))
    .flatMap((engine) => [
      ...list(join(engine, "data", "containers")), // Docker
      ...list(join(engine, "data", "overlay-containers")), // Podman
      // A data root on a host's own disk is not visible here.
      ...list(join(engine, "exec", "containerd")),
      ...list(join(engine, "exec", "overlay-containers")),
    ])
    .filter((name) => /^[0-9a-f]{64}$/.test(name));
}

/** A killed engine leaves cgroups behind. */
function removeCgroups(id: string): void {
  const paths = [
    `docker/${id}`,
    `system.slice/docker-${id}.scope`,
    `libpod_parent/libpod-${id}`,
    `libpod_parent/libpod-conmon-${id}`,
  ];
  for (const controller of ["", ...list(CGROUPS)]) {
    for (const path of paths) {
      const cgroup = join(CGROUPS, controller, path);
      if (inodeOf(cgroup) !== undefined) spawnSync("rmdir", [cgroup]);
    }
  }
}

/** A host with a memory size has one, with the name of its network namespace. */
function removeCgroupParent(name: string): void {
  const parents = ["", ...list(CGROUPS)].map((controller) => join(CGROUPS, controller, name));
  for (const parent of parents.filter((path) => inodeOf(path) !== undefined))
    spawnSync("find", [parent, "-depth", "-type", "d", "-delete"]);
}

function inodeOf(path: string): number | undefined {
  try {
    return statSync(path).ino;
  } catch {
    return undefined;
  }
}

function list(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // it has ended
  }
}
