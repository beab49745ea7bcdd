/** Measures a host's daemons from outside, and kills their children. */
import { readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

/**
 * At SIGUSR2, a daemon closes the idle connections of its pools, which would hide a leak or look like
 * one. Then it collects its garbage, and writes down the bytes that are left.
 */
const HOOK = `const { prototype } = require("node:http").Agent;
const { keepSocketAlive } = prototype;
const pools = new Set();
prototype.keepSocketAlive = function (socket) {
  pools.add(this);
  return keepSocketAlive.call(this, socket);
};
if (require("node:worker_threads").isMainThread) process.on("SIGUSR2", async () => {
  for (const pool of pools) for (const idle of Object.values(pool.freeSockets).flat()) idle.destroy();
  pools.clear();
  const session = new (require("node:inspector/promises").Session)();
  session.connect();
  for (let round = 0; round < 2; round++) {
    await session.post("HeapProfiler.collectGarbage");
    await new Promise(setImmediate);
  }
  session.disconnect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  require("node:fs").writeFileSync(__filename + "." + process.pid, String(heapUsed + arrayBuffers));
});`;
const hookOf = (host: Host): string => `${host.folder}-hook.cjs`;

/** Call it before the host starts. */
export function installHook(host: Host): void {
  writeFileSync(hookOf(host), HOOK);
  host.environment = [`NODE_OPTIONS=--require=${hookOf(host)}`];
}

/** Returns the bytes that the daemon still uses. */
export async function tidyUp(host: Host, pid: number): Promise<number> {
  const ownPid = /^NSpid:.*\s(\d+)$/m.exec(textOf(pid, "status"))?.[1];
  const file = `${hookOf(host)}.${ownPid}`;
  rmSync(file, { force: true });
  process.kill(pid, "SIGUSR2");
  const read = () => Number(readFileSync(file, "utf8")) || undefined;
  return eventually(`${host.name} reports its memory`, 10_000, read);
}

/** Returns `gone` if the process, the thread or the descriptor has ended meanwhile. */
function unlessGone<Result>(read: () => Result, gone: Result): Result {
  try {
    return read();
  } catch (error) {
    if (error.code === "ENOENT" || error.code === "ESRCH") return gone;
    throw error;
  }
}

const textOf = (pid: number, file: string): string =>
  unlessGone(() => readFileSync(`/proc/${pid}/${file}`, "utf8"), "");
const listOf = (pid: number, folder: string): string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/${folder}`), []);

export const commandOf = (pid: number): string =>
  textOf(pid, "cmdline").replaceAll("\0", " ").trim() || textOf(pid, "comm").trim();

/** The shim's children are tasks, and not skepd's work. */
export function descendantsOf(pid: number): number[] {
  const children = textOf(pid, `task/${pid}/children`).split(" ").filter(Boolean).map(Number);
  const own = children.filter((child) => !commandOf(child).includes("shim/main"));
  return own.flatMap((child) => [child, ...descendantsOf(child)]);
}

/** Names the sockets of the process's network by their inodes, without the ports that vary. */
function socketsOf(pid: number): Map<string, string> {
  const rowsOf = (table: string): string[][] =>
    textOf(pid, `net/${table}`)
      .trim()
      .split("\n")
      .slice(1)
      .map((row) => row.trim().split(/ +/));
  const portOf = (address: string): number => Number.parseInt(address.split(":")[1], 16);
  const tcp = [...rowsOf("tcp"), ...rowsOf("tcp6")].map((row): [string, string] => {
    const [near, far] = [portOf(row[1]), portOf(row[2])];
    return [row[9], far === 0 || near < far ? `tcp at ${near}` : `tcp to ${far}`];
  });
  const unix = rowsOf("unix").map((row): [string, string] => [
    row[6],
    row[7] === undefined ? "unix" : `unix at ${basename(row[7])}`,
  ]);
  return new Map([...tcp, ...unix]);
}

/** Returns what each descriptor leads to, such as `tcp at 2377` or a file's path. */
export function descriptorsOf(pid: number): string[] {
  const sockets = socketsOf(pid);
  return listOf(pid, "fd")
    .flatMap((fd) => unlessGone(() => [readlinkSync(`/proc/${pid}/fd/${fd}`)], []))
    .map((link) =>
      link.replace(/^(\w+):\[(\d+)\]$/, (_, kind, inode) => sockets.get(inode) ?? kind),
    );
}

const LOOK_MS = 20;
const MAX_LIFE_MS = 600;

/** Kills every second new descendant of the host's skepd at a random age. Returns their commands. */
export async function killChildren(host: Host, rng: Rng, signal: AbortSignal): Promise<string[]> {
  const descendants = (): number[] => (host.pid === undefined ? [] : descendantsOf(host.pid));
  const deadlines = new Map(descendants().map((pid) => [pid, Number.POSITIVE_INFINITY]));
  const killed: string[] = [];
  while (!signal.aborted) {
    for (const pid of descendants()) {
      if (!deadlines.has(pid)) {
        const lifeMs = rng.below(2) === 0 ? rng.below(MAX_LIFE_MS) : Number.POSITIVE_INFINITY;
        deadlines.set(pid, performance.now() + lifeMs);
      }
      if (performance.now() < deadlines.get(pid)) continue;
      deadlines.set(pid, Number.POSITIVE_INFINITY);
      killed.push(commandOf(pid));
      unlessGone(() => process.kill(pid, "SIGKILL"), false);
    }
    await pause(LOOK_MS);
  }
  return killed;
}
