/** Writes tasks' secrets and configs to a tmpfs, which containers mount read-only. */
import {
  chmod,
  chown,
  mkdir,
  readdir,
  readFile,
  realpath,
  rm,
  statfs,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { mountAround } from "../../shared/domain/volumes/mount-table.ts";
import { isFolderMode } from "../../shared/domain/volumes/packed-folders.ts";
import { outputOf } from "../../shared/node/programs/run.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { PlacedFile } from "./docker/file-mounts.ts";
import { unpackFolder } from "./packed-folder-driver.ts";
import type { RunnableFile, RunnableTask } from "./runtime.ts";

const TMPFS_MAGIC = 0x01021994;
const RAMFS_MAGIC = 0x858458f6;
const COMMAND_BOUND_MS = 30_000;
const TMPFS_OPTIONS = "size=512m,mode=0700,nosuid,nodev,noexec";

export class TaskFiles {
  /** No other skepd uses it. */
  readonly folder: string;
  #mounted: Promise<void> | null = null;
  #executable: Promise<void> | null = null;
  readonly #logger: Logger | undefined;

  constructor(runFolder: string, logger?: Logger) {
    this.#logger = logger;
    this.folder = join(runFolder, "files");
  }

  /** Returns the same paths for the same task. */
  async place(task: RunnableTask): Promise<readonly PlacedFile[]> {
    const files = [
      ...task.secrets.map((file) => ({ file, target: targetOf(file, "/run/secrets/") })),
      ...task.configs.map((file) => ({ file, target: targetOf(file, "/") })),
    ];
    if (files.length === 0) return [];
    this.#mounted ??= ensureMemory(this.folder).catch((error: unknown) => {
      this.#mounted = null;
      throw error;
    });
    await this.#mounted;
    if (files.some(({ file }) => (file.mode & 0o111) !== 0)) await this.#allowPrograms();
    const folder = join(this.folder, task.task.id);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    return Promise.all(
      files.map(async ({ file, target }, index) => {
        const hostPath = join(folder, String(index));
        await (isFolderMode(file.mode) ? unpackFolder : writeOwned)(hostPath, file);
        return { hostPath, target };
      }),
    );
  }

  /** A failure rejects no task, because many files have the mode of a program and are only read. */
  #allowPrograms(): Promise<void> {
    this.#executable ??= ensureExecutable(this.folder).catch((error: unknown) => {
      this.#executable = null;
      this.#logger?.warn({ err: messageOf(error) }, "tasks may be unable to execute their configs");
    });
    return this.#executable;
  }

  async remove(taskId: TaskId): Promise<void> {
    await rm(join(this.folder, taskId), { recursive: true, force: true });
  }

  async keepOnly(taskIds: ReadonlySet<string>): Promise<void> {
    const present = await readdir(this.folder).catch(() => []);
    const stale = present.filter((name) => !taskIds.has(name));
    await Promise.all(stale.map((name) => this.remove(name as TaskId)));
  }
}

function targetOf(file: RunnableFile, folder: string): string {
  return file.target.startsWith("/") ? file.target : folder + file.target;
}

/** Restricts the file until it has its owner. */
async function writeOwned(path: string, file: RunnableFile): Promise<void> {
  await rm(path, { force: true });
  await writeFile(path, file.data, { mode: 0o600, flag: "wx" });
  if (process.getuid?.() === 0) await chown(path, file.uid, file.gid);
  await chmod(path, file.mode & 0o7777);
}

/** Podman and older runc pass `noexec` on to a container's mount, and most systems have it on /run. */
async function ensureExecutable(folder: string): Promise<void> {
  const path = await realpath(folder);
  const { point, options } = mountAround(await readFile("/proc/self/mountinfo", "utf8"), path);
  if (!options.includes("noexec")) return;
  if (point !== path) await mount("--bind", path, path);
  await mount("-o", "remount,bind,nosuid,nodev,exec", path);
}

async function mount(...args: readonly string[]): Promise<void> {
  await outputOf(["mount", ...args], { limitMs: COMMAND_BOUND_MS });
}

export async function isMemory(folder: string): Promise<boolean> {
  const type = await statfs(folder).then(
    (stats) => stats.type,
    () => 0,
  );
  return type === TMPFS_MAGIC || type === RAMFS_MAGIC;
}

/** Makes the folder, and mounts a tmpfs there if it lies on a disk. */
export async function ensureMemory(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  if (await isMemory(folder)) return;
  try {
    await mount("-t", "tmpfs", "-o", TMPFS_OPTIONS, "tmpfs", folder);
  } catch (cause) {
    throw new ClusterError(
      "FAILED_PRECONDITION",
      `secrets must stay in memory, but ${folder} is on a disk and a tmpfs could not be mounted there`,
      { cause },
    );
  }
}
