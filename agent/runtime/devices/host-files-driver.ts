/** Reads the device files and the CDI specs of the engine's machine. */

import type { Dirent } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { isDevicePath } from "../../../shared/domain/devices/device-names.ts";
import { MAX_REPORTED } from "../../../shared/domain/devices/node-devices.ts";
import type { NodeDevices } from "../../../shared/domain/objects.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import { type CdiDevice, parseCdiSpec } from "./cdi-spec.ts";

export type ListedPaths = Pick<NodeDevices, "paths" | "unlistedFolders">;

/** These folders change all the time, hold no devices, or only repeat them by number. */
const NEVER_LISTED = ["block", "char", "cpu", "fd", "hugepages", "mqueue", "pts", "shm"].map(
  (name) => `/dev/${name}`,
);
/** Managers accept 64 KiB for a node's whole report of devices. */
const MAX_PATH_BYTES = 20 * 1024;
const MAX_SPEC_BYTES = 4 * 1024 * 1024;

/** Returns undefined if the engine may run on another machine. */
export function hostFilesOf(engine: string, logger: Logger): HostFiles | undefined {
  if (!engine.startsWith("unix:") || process.platform !== "linux") return undefined;
  return new HostFiles(hostRoot(), logger);
}

export class HostFiles {
  readonly #root: string;
  readonly #logger: Logger;
  /** The specs of the last look, by path, size and time, because parsing YAML is slow. */
  #specs = new Map<string, readonly CdiDevice[]>();

  /** @param root precedes each path of the host */
  constructor(root: string, logger: Logger) {
    this.#root = root;
    this.#logger = logger;
  }

  /** A path counts as present unless the kernel says that it is missing. */
  async has(path: string): Promise<boolean> {
    try {
      await stat(this.#root + plainPath(path));
      return true;
    } catch (error) {
      return !isMissing(error);
    }
  }

  /** Lists /dev from the top. A folder whose names exceed the limits stays unlisted. */
  async listDevices(): Promise<ListedPaths> {
    const paths: string[] = [];
    const unlistedFolders: string[] = [];
    let bytes = 0;
    const folders = ["/dev"];
    for (const folder of folders) {
      const entries = NEVER_LISTED.includes(folder) ? undefined : await this.#entries(folder);
      const found = (entries ?? [])
        .map((entry) => ({ entry, path: `${folder}/${entry.name}` }))
        .filter(({ entry, path }) => !entry.isFile() && !entry.isSocket() && isDevicePath(path));
      const size = found.reduce((sum, { path }) => sum + Buffer.byteLength(path), 0);
      const fits =
        paths.length + found.length <= MAX_REPORTED.paths && bytes + size <= MAX_PATH_BYTES;
      if (entries === undefined || !fits) {
        unlistedFolders.push(folder);
        continue;
      }
      bytes += size;
      for (const { entry, path } of found) {
        paths.push(path);
        if (entry.isDirectory() || NEVER_LISTED.includes(path)) folders.push(path);
      }
    }
    const isTooMany = unlistedFolders.length > MAX_REPORTED.others;
    return { paths: paths.sort(), unlistedFolders: isTooMany ? ["/dev"] : unlistedFolders.sort() };
  }

  /** Returns undefined for a folder that skepd may not read. */
  async #entries(folder: string): Promise<readonly Dirent[] | undefined> {
    try {
      const entries = await readdir(this.#root + plainPath(folder), { withFileTypes: true });
      return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
    } catch (error) {
      return isMissing(error) ? [] : undefined;
    }
  }

  /** Returns the devices by name. As for the engine, a later folder's spec replaces an earlier one. */
  async cdiDevices(folders: readonly string[]): Promise<ReadonlyMap<string, CdiDevice>> {
    const specs = new Map<string, readonly CdiDevice[]>();
    for (const folder of folders) {
      for (const { name } of (await this.#entries(folder)) ?? []) {
        if (!/\.(?:json|yaml)$/.test(name)) continue;
        const path = `${this.#root}${plainPath(folder)}/${name}`;
        // A file that has just been removed names no devices.
        const file = await stat(path).catch(() => undefined);
        if (!file?.isFile()) continue;
        const key = `${path} ${file.size} ${file.ctimeMs}`;
        specs.set(key, this.#specs.get(key) ?? (await this.#readSpec(path, file.size)));
      }
    }
    this.#specs = specs;
    return new Map([...specs.values()].flat().map((device) => [device.name, device]));
  }

  async #readSpec(path: string, bytes: number): Promise<readonly CdiDevice[]> {
    try {
      if (bytes > MAX_SPEC_BYTES) throw new Error(`expected at most ${MAX_SPEC_BYTES} bytes`);
      // Most nodes have no spec, and never load the parser. It also reads JSON.
      const { parse } = await import("yaml");
      return parseCdiSpec(parse(await readFile(path, "utf8"), { logLevel: "error" }));
    } catch (error) {
      this.#logger.warn({ path, err: messageOf(error) }, "cannot read a CDI spec");
      return [];
    }
  }
}

function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOENT" || code === "ENOTDIR";
}
