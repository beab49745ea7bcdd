/**
 * The Disk port on a directory. Every call goes through the thread pool: even a quick disk can
 * pause for a second, and a raft thread that waited for it would cost an election.
 */
import { type FileHandle, mkdir, open, readdir, readFile, rename, unlink } from "node:fs/promises";
import { join } from "node:path";
import { unlessMissing } from "../../../../shared/node/optional-files.ts";
import type { Disk, DiskFile } from "../disk.ts";

class NodeFile implements DiskFile {
  readonly #handle: FileHandle;

  constructor(handle: FileHandle) {
    this.#handle = handle;
  }

  async write(buffers: readonly Uint8Array[], position: number): Promise<void> {
    let rest = [...buffers];
    let at = position;
    while (rest.length > 0) {
      const { bytesWritten } = await this.#handle.writev(rest, at);
      at += bytesWritten;
      rest = afterBytes(rest, bytesWritten);
    }
  }

  sync(): Promise<void> {
    return this.#handle.datasync();
  }

  async truncate(size: number): Promise<void> {
    await this.#handle.truncate(size);
  }

  async read(position: number, length: number): Promise<Uint8Array> {
    const bytes = Buffer.allocUnsafeSlow(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await this.#handle.read(
        bytes,
        filled,
        length - filled,
        position + filled,
      );
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

function afterBytes(buffers: readonly Uint8Array[], count: number): Uint8Array[] {
  const rest: Uint8Array[] = [];
  let skip = count;
  for (const buffer of buffers) {
    if (skip >= buffer.byteLength) {
      skip -= buffer.byteLength;
      continue;
    }
    rest.push(skip === 0 ? buffer : buffer.subarray(skip));
    skip = 0;
  }
  return rest;
}

export class NodeDisk implements Disk {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  async list(dir: string): Promise<readonly string[]> {
    const path = join(this.#root, dir);
    const entries = (await readdir(path, { withFileTypes: true }).catch(unlessMissing)) ?? [];
    const files = entries.filter((entry) => entry.isFile());
    return files.map(({ name }) => name).sort();
  }

  async makeDir(dir: string): Promise<void> {
    await mkdir(join(this.#root, dir), { recursive: true, mode: 0o700 });
  }

  async open(path: string, how: "create" | "existing"): Promise<DiskFile> {
    const flags = how === "create" ? "w+" : "r+";
    return new NodeFile(await open(join(this.#root, path), flags, 0o600));
  }

  async readFile(path: string): Promise<Uint8Array | undefined> {
    return readFile(join(this.#root, path)).catch(unlessMissing);
  }

  rename(from: string, to: string): Promise<void> {
    return rename(join(this.#root, from), join(this.#root, to));
  }

  async remove(path: string): Promise<void> {
    await unlink(join(this.#root, path)).catch(unlessMissing);
  }

  async syncDir(dir: string): Promise<void> {
    await using handle = await open(join(this.#root, dir), "r");
    await handle.sync();
  }
}
