/** Measures a host's daemons from outside, and kills their children. */
import { copyFileSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

const hookOf = (host: Host): string => `${host.folder}-hook.cjs`;

/** Call it before the host starts. */
export function installHook(host: Host): void {
  copyFileSync(new URL("hook.cjs", import.meta.url), hookOf(host));
  host.environment = [`NODE_OPTIONS=--require=${hookOf(host)}`];
}

interface Report {
  /** What the daemon still uses after a garbage collection. */
  readonly bytes: number;
  /** The last call, the peer and the state of its sockets, by their descriptors' numbers. */
  readonly sockets: Readonly<Record<string, string>>;
}

/** Has the daemon close its idle connections and collect its garbage. */
export async function tidyUp(host: Host, pid: number): Promise<Report> {
  const ownPid = /^NSpid:.*\s(\d+)$/m.exec(textOf(pid, "status"))?.[1];
  const file = `${hookOf(host)}.${ownPid}`;
  rmSync(file, { force: true });
  process.kill(pid, "SIGUSR2");
  const read = () => JSON.parse(readFileSync(file, "utf8"));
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

export interface Descriptor {
  readonly number: string;
  /** Tells it from a later descriptor with the same number. */
  readonly link: string;
  /** Such as `tcp at 2377` or a file's path. A socket of another network is just `socket`. */
  readonly kind: string;
}

export function descriptorsOf(pid: number): Descriptor[] {
  const sockets = socketsOf(pid);
  const kindOf = (link: string): string =>
    link.replace(/^(\w+):\[(\d+)\]$/, (_, kind, inode) => sockets.get(inode) ?? kind);
  return listOf(pid, "fd").flatMap((number) => {
    const link = unlessGone(() => readlinkSync(`/proc/${pid}/fd/${number}`), undefined);
    return link === undefined ? [] : { number, link, kind: kindOf(link) };
  });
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
