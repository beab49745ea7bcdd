/**
 * Makes the socket files that tasks mount, and puts a new socket into a running task.
 *
 * A task's mount holds one inode, and nobody can listen on that inode again. So the task mounts its
 * file as a slave of a shared mount. A later skepd covers the file with a bind mount of its own
 * socket, and the kernel repeats that mount inside the task.
 */
import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import type { Server } from "node:http";
import { join } from "node:path";
import { outputOf } from "../../../shared/node/programs/run.ts";
import { listenOnSocket } from "../../../shared/node/unix-socket.ts";

export interface SocketOwner {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

const COMMAND_BOUND_MS = 30_000;
const MOUNTED = ".sock";
const COVER = ".cover";
const UNFINISHED = ".new";

export class SocketFiles {
  readonly #folder: string;
  readonly #isRoot: boolean = process.getuid?.() === 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The file that the task mounts. */
  pathOf(name: string): string {
    return join(this.#folder, name + MOUNTED);
  }

  names(): readonly string[] {
    const files = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    const mounted = files.filter((file) => file.endsWith(MOUNTED));
    return mounted.map((file) => file.slice(0, -MOUNTED.length));
  }

  /** Only skepd's user may enter the folder, so a socket's own mode matters only in its task. */
  ensureFolder(): void {
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    chmodSync(this.#folder, 0o700);
  }

  /** Makes the folder a shared mount, unless it lies on one, as it does under systemd. */
  async ensureShared(): Promise<void> {
    if (!this.#isRoot) throw new Error("skepd is not root");
    const folder = this.#folder;
    const mounts = await run("findmnt", "--noheadings", "--output", "PROPAGATION", "-T", folder);
    if (mounts.trim().split("\n").at(-1)?.includes("shared")) return;
    await run("mount", "--bind", folder, folder);
    await run("mount", "--make-shared", folder);
  }

  /** For a task that has not mounted its file yet. */
  create(server: Server, name: string, owner: SocketOwner): Promise<void> {
    return this.#listen(server, name, MOUNTED, owner);
  }

  /** For a file of an earlier skepd. The task reaches the server after `cover`. */
  async createCover(server: Server, name: string): Promise<void> {
    await this.uncover(name);
    await this.#listen(server, name, COVER, statSync(this.pathOf(name)));
  }

  async cover(name: string): Promise<void> {
    await run("mount", "--bind", join(this.#folder, name + COVER), this.pathOf(name));
  }

  isCovered(name: string): boolean {
    const [mounted, cover] = [MOUNTED, COVER].map((ending) =>
      statSync(join(this.#folder, name + ending), { throwIfNoEntry: false, bigint: true }),
    );
    return cover !== undefined && mounted?.ino === cover.ino;
  }

  /** The kernel removes the mount from the task too, so restarts don't pile mounts up. */
  async uncover(name: string): Promise<void> {
    if (this.isCovered(name)) await run("umount", "--lazy", this.pathOf(name));
  }

  async remove(name: string): Promise<void> {
    await this.uncover(name);
    for (const ending of [UNFINISHED, COVER, MOUNTED]) {
      rmSync(join(this.#folder, name + ending), { force: true });
    }
  }

  /**
   * Listens under another name first, because Node.js removes that name when the server closes. The
   * folder's descriptor keeps the path below the limit for sockets.
   */
  async #listen(server: Server, name: string, ending: string, owner: SocketOwner): Promise<void> {
    const unfinished = join(this.#folder, name + UNFINISHED);
    rmSync(unfinished, { force: true });
    const folder = openSync(this.#folder, constants.O_DIRECTORY);
    try {
      await listenOnSocket(server, `/proc/self/fd/${folder}/${name}${UNFINISHED}`);
    } finally {
      closeSync(folder);
    }
    if (this.#isRoot) chownSync(unfinished, owner.uid, owner.gid);
    else if (process.getgroups?.().includes(owner.gid)) chownSync(unfinished, -1, owner.gid);
    chmodSync(unfinished, owner.mode & 0o777);
    renameSync(unfinished, join(this.#folder, name + ending));
  }
}

function run(...words: readonly string[]): Promise<string> {
  return outputOf(words, { limitMs: COMMAND_BOUND_MS });
}
