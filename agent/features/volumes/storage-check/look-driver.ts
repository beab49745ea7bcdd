/** Reads the kernel's tables of mounts, and looks at the source of a mount. */
import { lstat, opendir, readdir, readFile, readlink, stat } from "node:fs/promises";
import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import { followLinks, hostRoot } from "../../../../shared/node/host-root.ts";
import { seePath } from "../../../../shared/node/look-at-path.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { type PathJob, pathJob } from "../../../paths/jobs-driver.ts";
import { type Holder, parseUser, type Rights, type User } from "./access.ts";
import type { SeenSource } from "./decisions.ts";

/** The reads that are under way. All mounts of a node ask for the host's table at the same time. */
const reads = new Map<number | undefined, Promise<string>>();

/** Does not hang on a dead mount. Without a process, it returns the host's table. */
export function readMountTable(pid?: number): Promise<string> {
  return cached(reads, pid, () => {
    const file = `/proc/${pid ?? (hostRoot() === "" ? "self" : 1)}/mountinfo`;
    return readFile(file, "utf8").finally(() => reads.delete(pid));
  });
}

/** Needs no path job: the root of a local mount stays in the kernel's memory. */
export function rightsAt(mountPoint: string): Promise<Rights> {
  return stat(mountPoint);
}

/** Returns a process and its descendants, without those that need no rights or end meanwhile. */
export async function holdersOf(pid: number, target: string): Promise<readonly Holder[]> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/${pid}/${name}`, "utf8").catch(() => "");
  const user = parseUser(await read("status"));
  const holders: Holder[] = user === undefined ? [] : [{ ...user, ...(await heldBy(pid, target)) }];
  for (const child of (await read(`task/${pid}/children`)).match(/\d+/g) ?? [])
    holders.push(...(await holdersOf(Number(child), target)));
  return holders;
}

/** The kernel's links have the paths of the process's own namespace. */
async function heldBy(pid: number, target: string): Promise<Omit<Holder, keyof User>> {
  const leadsIn = async (link: string): Promise<boolean> =>
    isAtOrIn(await readlink(`/proc/${pid}/${link}`).catch(() => ""), target);
  const folder = (await leadsIn("cwd")) && (await stat(`/proc/${pid}/cwd`).catch(() => undefined));
  if (folder) return { usesMount: true, folder };
  for (const fd of await readdir(`/proc/${pid}/fd`).catch(() => []))
    if (await leadsIn(`fd/${fd}`)) return { usesMount: true };
  return { usesMount: false };
}

export const lookAtSource: PathJob<string, SeenSource> = pathJob(
  "look at a source",
  async (path: string) => {
    const root = hostRoot();
    // Unlike `realpath`, this also follows a link to a disk that is not mounted.
    const realPath = await followLinks(root || "/", path);
    const { Kind: kind, birth } = await seePath(root, realPath);
    const isEmpty = kind === "missing" || (kind === "folder" && (await isBlank(root + realPath)));
    // The look may have triggered an automount, so the table comes last.
    return { kind, realPath, birth, isEmpty, table: await readMountTable() };
  },
);

export interface ReplacedFile {
  /** The path by which the task still has its file. */
  readonly held: string;
  /** The host's path, which has another file now. */
  readonly path: string;
}

/** A write sets both times of a file, while losing its name sets only the ctime. */
export const isStillWritten: PathJob<ReplacedFile, boolean> = pathJob(
  "look at a replaced file",
  async ({ held, path }: ReplacedFile) => {
    const [old, next] = await Promise.all([lstat(held), lstat(hostRoot() + path)]);
    return old.mtimeMs === old.ctimeMs && old.mtimeMs > next.birthtimeMs;
  },
);

/** A new file system has `lost+found`. A folder that skepd may not read belongs to its user. */
async function isBlank(folder: string): Promise<boolean> {
  try {
    for await (const { name } of await opendir(folder)) if (name !== "lost+found") return false;
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return false;
    throw error;
  }
}
