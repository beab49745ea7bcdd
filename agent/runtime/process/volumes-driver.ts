/** Finds, makes and removes the volumes of process tasks, which are plain folders. */
import { existsSync, lstatSync, statSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import {
  createdIdentity,
  MISSING,
  UNMARKED,
} from "../../../shared/domain/volumes/volume-identity.ts";
import { outputOf } from "../../../shared/node/programs/run.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import {
  type NamedVolume,
  NO_SETTINGS,
  type RuntimeVolume,
  type RuntimeVolumes,
  type VolumeUser,
} from "../runtime-volumes.ts";
import { isTaskFolderName } from "./shim/shim-protocol.ts";
import { readDocument, removeTree, WHOLE_TREE } from "./task-folder-driver.ts";

export class ProcessVolumes implements RuntimeVolumes {
  readonly root = "";
  readonly #dataRoot: string;
  readonly #folder: string;
  readonly #isRunning: (taskId: TaskId) => Promise<boolean>;

  constructor(dataRoot: string, isRunning: (taskId: TaskId) => Promise<boolean>) {
    this.#dataRoot = dataRoot;
    this.#folder = join(dataRoot, "process-volumes");
    this.#isRunning = isRunning;
  }

  identity(name: string): string {
    const folder = statSync(join(this.#folder, name), { throwIfNoEntry: false });
    if (folder === undefined) return MISSING;
    // Without birth times, Node.js reports 0 or the time of the last change. The data root has
    // changed since its birth.
    const { birthtimeMs, ctimeMs } = statSync(this.#dataRoot);
    return birthtimeMs > 0 && birthtimeMs !== ctimeMs
      ? createdIdentity(folder.birthtimeMs)
      : UNMARKED;
  }

  async basePath(): Promise<string> {
    return existsSync(this.#folder) ? this.#folder : this.#dataRoot;
  }

  async rootUid(): Promise<number> {
    return 0;
  }

  async find(name: string): Promise<RuntimeVolume | undefined> {
    const identity = this.identity(name);
    if (identity === MISSING) return undefined;
    return { ...NO_SETTINGS, identity, hostPath: join(this.#folder, name) };
  }

  async list(): Promise<readonly NamedVolume[]> {
    const all: NamedVolume[] = [];
    for (const name of existsSync(this.#folder) ? await readdir(this.#folder) : []) {
      const volume = await this.find(name);
      if (volume !== undefined) all.push({ name, ...volume });
    }
    return all;
  }

  async create(name: string): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await mkdir(join(this.#folder, name), { recursive: true, mode: 0o755 });
  }

  async remove(name: string): Promise<boolean> {
    if ((await this.users(name)).length > 0) return false;
    const folder = join(this.#folder, name);
    // Only root may delete files in a folder without the permission to write.
    if (process.getuid?.() !== 0 && lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
      await outputOf(["chmod", "-R", "u+rwX", "--", folder], WHOLE_TREE);
    }
    await removeTree(folder);
    return true;
  }

  async users(name: string): Promise<readonly VolumeUser[]> {
    const tasks = join(this.#dataRoot, "process");
    const inside = `${join(this.#folder, name)}/`;
    const users: VolumeUser[] = [];
    for (const id of existsSync(tasks) ? (await readdir(tasks)).filter(isTaskFolderName) : []) {
      const launch = await readDocument(join(tasks, id), "launch.json");
      const mounts = launch?.mounts.filter(({ source }) => `${source}/`.startsWith(inside)) ?? [];
      if (mounts.length === 0 || !(await this.#isRunning(id as TaskId))) continue;
      const mayWrite = mounts.some(({ options }) => !options.split(",").includes("ro"));
      users.push({ title: `task ${id.slice(0, 12)}`, isTask: true, mayWrite });
    }
    return users;
  }
}
