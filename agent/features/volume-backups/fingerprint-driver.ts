/**
 * Tells whether a folder has changed, without reading its files or pausing its writers.
 *
 * Every change of a file or a folder sets its `ctime`, which no program can set back. Two things
 * escape that: a second change within the clock's tick, and a write through a memory mapping whose
 * page is dirty already. So a recent change or a mapped file leaves a folder without a fingerprint.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { runProgram } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { COARSE_TIME_MS } from "./changed-files-driver.ts";

/** ext4, XFS and Btrfs set the times at a mapping's first write. tmpfs doesn't, and NFS caches them. */
const TRUSTED_FILE_SYSTEMS = ["ef53", "58465342", "9123683e"];
/** grep exits with 2 if a process ends meanwhile. */
const LIST_SHARED_MAPPINGS = "grep -ahs '^[^ ]* ...s ' /proc/[0-9]*/maps; [ $? -le 2 ]";
const MAPPING = /^\S+ \S+ \S+ (\w+):(\w+) (\d+) +(.*)$/gm;
const ENTRY = /^(\d+) (\d+) (\S+) (.*)$/s;

interface Mapping {
  readonly inode: string;
  readonly device: number;
  readonly name: string;
}

/** Two equal fingerprints mean that nothing was written between them. Returns undefined if in doubt. */
export async function fingerprintOf(
  folder: string,
  now: Instant,
  signal: AbortSignal,
): Promise<string | undefined> {
  const type = await runProgram(["stat", "-f", "-c", "%t", folder], { signal });
  if (!TRUSTED_FILE_SYSTEMS.includes(type.stdout.trim())) return undefined;
  // A mapping that begins after this list sets the times with its first write.
  const maps = await runProgram(["sh", "-c", LIST_SHARED_MAPPINGS], { signal });
  if (maps.code !== 0) return undefined;
  const mappings = Map.groupBy(parseMappings(maps.stdout), ({ inode }) => inode);
  const isDoubtful = (entry: string): boolean => {
    const [, inode = "", device, changed, name] = ENTRY.exec(entry) ?? [];
    // On Btrfs, a mapping names another device than its file does.
    const isIts = (one: Mapping): boolean => one.device === Number(device) || one.name === name;
    const isSettled = Number(changed) * 1000 < now - COARSE_TIME_MS;
    return !isSettled || (mappings.get(inode)?.some(isIts) ?? false);
  };
  const find = startProgram(["find", "-H", folder, "-xdev", "-printf", "%i %D %C@ %f\\0"], {
    signal,
    runsAs: "bulk",
    stdio: ["ignore", "pipe", "ignore"],
  });
  const exit = new Promise((resolve) => find.on("error", resolve).once("close", resolve));
  const hash = createHash("sha256");
  let rest = "";
  for await (const part of find.stdout.setEncoding("utf8")) {
    const entries = `${rest}${part}`.split("\0");
    rest = entries.pop() ?? "";
    // Leaving the loop closes the pipe, which ends find.
    if (entries.some(isDoubtful)) return undefined;
    hash.update(part);
  }
  return (await exit) === 0 ? hash.digest("hex") : undefined;
}

function parseMappings(text: string): readonly Mapping[] {
  return [...text.matchAll(MAPPING)].map(([, major = "", minor = "", inode = "", path = ""]) => {
    const [high, low] = [Number.parseInt(major, 16), Number.parseInt(minor, 16)];
    // As glibc's makedev.
    const device = (low & 0xff) + high * 0x100 + (low & ~0xff) * 0x1000;
    return { inode, device, name: basename(path).replaceAll("\\012", "\n") };
  });
}
